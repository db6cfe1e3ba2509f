r"""The plan's texts as Markdown that shows them as they were typed.

People also read a runbook unrendered, so `C:\backup`, `HIS_PROOF` and `[lab]`, which mean nothing, get no backslash.
"""

from __future__ import annotations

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
        r"^[-+](?=\s|$)|^[-=:](?=[-=:\s]*$)",  # a list, a rule, or the line below a heading
    ]
)
LIST_NUMBER = re.compile(r"^\d+(?=[.)](\s|$))")
CODE_BLOCK = re.compile(r"(^```\w*\n.*?^```$)", re.DOTALL | re.MULTILINE)
BOLD = re.compile(r"\*\*(?!\s)((?:(?!\*\*).)+)(?<!\s)\*\*", re.DOTALL)


def escape_name(name: str) -> Text:
    """Return a name as one line without any markup. It is safe in a table's cell too."""
    return _in_both_languages(lambda text: _escape_line(text, keep_code=False), name)


def escape_sentence(sentence: str) -> Text:
    """Return a text as one line, for a heading or a list. Only `code` is markup."""
    return _in_both_languages(_escape_line, sentence)


def escape_paragraphs(paragraphs: str) -> Text:
    """Return a text with its line breaks. Only `code`, a block of code and a wholly bold paragraph are markup."""
    return _in_both_languages(lambda text: "\n\n".join(map(_escape_block, split_blocks(text))), paragraphs)


def unescape(markdown: str) -> str:
    """Return an escaped text as it was typed."""
    return re.sub(rf"\\({PUNCTUATION})|{CODE}", lambda match: match[1] or match[0], markdown)


def split_blocks(text: str) -> list[str]:
    """Split a text into paragraphs and blocks of code. The latter may contain empty lines."""
    blocks = []
    for part in CODE_BLOCK.split(text):
        blocks += [part] if CODE_BLOCK.fullmatch(part) else re.split(r"\n\s*\n", part)
    return [block.strip() for block in blocks if block.strip()]


def _escape_block(block: str) -> str:
    if CODE_BLOCK.fullmatch(block):
        return block
    if bold := BOLD.fullmatch(block):
        return f"**{_escape_block(bold[1])}**"
    return "  \n".join(map(_escape_line, block.splitlines()))  # the two spaces keep the line break


def _escape_line(text: str, *, keep_code: bool = True) -> str:
    def escape(match: re.Match[str]) -> str:
        return match[0] if len(match[0]) > 1 else "\\" + match[0]

    line = " ".join(part.strip() for part in text.strip().splitlines())
    line = re.sub(f"{CODE}|{MARKUP}" if keep_code else MARKUP, escape, line)
    return LIST_NUMBER.sub(r"\g<0>\\", line)


def _in_both_languages(convert: Callable[[str], str], text: str) -> Text:
    return Text(convert(local(text, Language.EN)), convert(local(text, Language.ZH)))
