"""The singular for a count of one. The checkers' messages are written in the plural, which Chinese does not have."""

import re

from lab.core.text import Text

NOUNS = (
    "answer|attempt|block|byte|charge|commit|difference|form|logon|lookup|mishap|number|one|operation|phase|piece|"
    "problem|request|roll|row|rule|sample|sequence|server|statement|table|transaction"
)
VERBS = {" are": " is", " were": " was", " have": " has", " differ": " differs"}
ONE = re.compile(rf"(?<![\w.,-])(1 (?:harmless |lost |slow )?(?:{NOUNS}))s\b((?:{'|'.join(VERBS)})\b)?")


def with_singulars(message: str) -> str:
    """Turn `1 rows are missing` into `1 row is missing`. A plain string is not the lab's own, and stays as it is."""
    if not isinstance(message, Text):
        return message
    return Text(ONE.sub(lambda match: match[1] + VERBS.get(match[2], ""), message.en), message.zh)
