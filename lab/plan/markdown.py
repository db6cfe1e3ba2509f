r"""The plan's texts as Markdown that shows them as they were typed.

People also read a runbook unrendered, so `C:\backup`, `HIS_PROOF` and `[lab]`, which mean nothing, get no backslash.
"""

import re
import string
from collections.abc import Callable

from lab.core.text import Language, Text, local

CODE = r"(?<!`)`[^`\n]+`(?!`)"
PUNCTUATION = f"[{re.escape(string.punctuation)}]"
# Each match is one character that CommonMark, GitHub or GitLab could take for markup.
MARKUP = "|".join(
    [
        r"[*`|~$]",
        r"(?<![^\W_])_|_(?![^\W_])",  # not inside a word
        rf"\\(?={PUNCTUATION}|$)",
        r"<(?! )",
        r"&(?=#?\w+;)",
        r"\](?=[(:])",
        r"^[#>]|(?<= )#(?=#*$)",
        r"^[-+](?=\s|$)|^-(?=[-\s]*$)",  # a list or a rule
    ]
)
LIST_NUMBER = re.compile(r"^\d+(?=[.)](\s|$))")
BOLD = re.compile(r"\*\*(?!\s)((?:(?!\*\*).)+)(?<!\s)\*\*", re.DOTALL)


def escape_name(name: str) -> Text:
    """Return a name as one line without any markup. It is safe in a table's cell too."""
    return _in_both_languages(lambda text: _escape_line(text, keep_code=False), name)


def escape_sentence(sentence: str) -> Text:
    """Return a text as one line, for a heading or a list. Only `code` is markup."""
    return _in_both_languages(_escape_line, sentence)


def escape_paragraphs(paragraphs: str) -> Text:
    """Return a text as paragraphs. Only `code` and a paragraph that is bold as a whole are markup."""
    return _in_both_languages(lambda text: "\n\n".join(map(_escape_paragraph, text.split("\n\n"))), paragraphs)


def unescape(markdown: str) -> str:
    """Return an escaped text as it was typed."""
    return re.sub(rf"\\({PUNCTUATION})|{CODE}", lambda match: match[1] or match[0], markdown)


def _escape_paragraph(paragraph: str) -> str:
    bold = BOLD.fullmatch(paragraph)
    return f"**{_escape_line(bold[1])}**" if bold else _escape_line(paragraph)


def _escape_line(text: str, *, keep_code: bool = True) -> str:
    def escape(match: re.Match[str]) -> str:
        return match[0] if len(match[0]) > 1 else "\\" + match[0]

    line = " ".join(part.strip() for part in text.strip().splitlines())
    line = re.sub(f"{CODE}|{MARKUP}" if keep_code else MARKUP, escape, line)
    return LIST_NUMBER.sub(r"\g<0>\\", line)


def _in_both_languages(convert: Callable[[str], str], text: str) -> Text:
    return Text(convert(local(text, Language.EN)), convert(local(text, Language.ZH)))
