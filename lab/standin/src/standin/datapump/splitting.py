"""Data Pump ignores how the shell has split its arguments: it joins them, and splits at blanks outside of quotes."""

from __future__ import annotations

import re
from collections.abc import Iterable

from standin.datapump.messages import JobFailed

_WORD = re.compile(r"""(?:"[^"]*"|'[^']*'|[^\s"'])+|["']""")
_KEY = re.compile(r"""[^/"'=]*=|-""")
_LISTS = ("schemas=", "tables=", "remap_schema=")  # blanks separate their values as commas do


def split(arguments: Iterable[str]) -> list[str]:
    """KEY=VALUE words; a first word without a key is USERID. Raises JobFailed (LRM-00108, LRM-00111)."""
    words: list[str] = []
    for word in _WORD.findall(" ".join(arguments)):
        if word in ('"', "'"):
            raise JobFailed("LRM-00111: no closing quote for a value")
        if words and (word[0] in "=,)" or (words[-1][-1] in "=,(:" and not _KEY.match(word))):
            words[-1] += word
        else:
            words.append(word)
    return _keyed(words)


def _keyed(words: list[str]) -> list[str]:
    keyed: list[str] = []
    for word in words:
        if _KEY.match(word):
            keyed.append(word)
        elif not keyed:
            keyed.append(f"userid={word}")
        elif keyed[-1].lower().startswith(_LISTS):
            keyed[-1] += f",{word}"
        else:
            raise JobFailed(f"LRM-00108: invalid positional parameter value '{word}'")
    return keyed


def unquoted(value: str) -> str:
    """A value without the quotes, single or double, that enclose all of it."""
    return value[1:-1] if re.fullmatch(r""""[^"]*"|'[^']*'""", value) else value
