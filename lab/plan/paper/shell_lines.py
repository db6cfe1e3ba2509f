"""Line breaks in shell commands that leave every argument as it is.

A line ends with a backslash, and the next is not indented: inside quotes, an indent would be part of the argument.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass, field

SINGLE_QUOTES = ("'", "$'")  # in these, a backslash does not continue the line
TOKEN = re.compile(r"\\.|\$[('$]|.", re.DOTALL)
TOKEN_IN_QUOTES = {
    "'": re.compile(r".", re.DOTALL),
    "$'": re.compile(r"\\\w{1,9}|\\.|.", re.DOTALL),
    '"': re.compile(r"\\.|\$\(|.", re.DOTALL),
}


@dataclass(frozen=True)
class Token:
    """A character or an escape sequence, and the quote that is open after it, if any."""

    text: str
    quote: str


@dataclass
class ShellCommand:
    """One command, and its comment without the `#`. Either may be empty."""

    tokens: list[Token] = field(default_factory=list)
    comment: str = ""

    def break_lines(self, fits: Callable[[str], bool]) -> list[str]:
        """Return the command as lines for which `fits` is true. A shell reads them as it reads the original."""
        lines = []
        reopened_quote = ""
        tokens = self.tokens
        while tokens:
            count = _count_tokens_of_line(reopened_quote, tokens, fits)
            line = reopened_quote + "".join(token.text for token in tokens[:count])
            quote = tokens[count - 1].quote
            tokens = tokens[count:]
            reopened_quote = ""
            if not tokens or line.endswith("\n"):
                lines.append(line.removesuffix("\n"))
            elif quote in SINGLE_QUOTES:
                lines.append(line + "'\\")
                reopened_quote = quote
            else:
                lines.append(line + "\\")
        return lines


def split_commands(script: str) -> list[ShellCommand]:
    """Split a script at the line ends that are outside quotes. Here-documents are not recognised."""
    commands = []
    while script := script.lstrip():
        command, script = _read_command(script)
        commands.append(command)
    return commands


def _read_command(script: str) -> tuple[ShellCommand, str]:
    """Return the first command of a script, and the rest of the script."""
    tokens: list[Token] = []
    quotes = [""]  # one for each level of parentheses, because quoting begins anew inside $(...)
    while match := TOKEN_IN_QUOTES.get(quotes[-1], TOKEN).match(script):
        comment_start = " +#" if tokens else "#"
        if quotes == [""] and (end := re.match(rf"{comment_start} *(.*)| *\n", script)):
            return ShellCommand(tokens, end[1] or ""), script[end.end() :]
        text = match[0]
        script = script[len(text) :]
        quote = quotes[-1]
        if text == "$(" or (text == "(" and not quote):
            quotes.append("")
        elif text == ")" and not quote and len(quotes) > 1:
            quotes.pop()
        elif text == quote[-1:]:
            quotes[-1] = ""
        elif text in TOKEN_IN_QUOTES and not quote:
            quotes[-1] = text
        elif text == " " and quote and tokens[-1].text[-1].isspace():
            text = f"{quote[-1]}{quote} "  # PDF viewers copy two spaces as one, so put empty quotes between them
        tokens.append(Token(text, quotes[-1]))
    return ShellCommand(tokens), ""


def _count_tokens_of_line(line: str, tokens: list[Token], fits: Callable[[str], bool]) -> int:
    """Return how many tokens to add to `line`. Prefer a break between words, and then one after a comma or slash."""
    breaks = [(False, False, False, 1)]
    for count, token in enumerate(tokens, 1):
        line += token.text
        if not fits(line + "'\\"):
            break
        if count == len(tokens) or line.endswith("\n"):
            return count
        if tokens[count].text not in (" ", "#"):  # at the start of a line, one is not seen and the other not typed
            is_space = token.text == " "
            breaks.append((is_space and token.quote not in SINGLE_QUOTES, is_space, token.text in ",/", count))
    return max(breaks)[-1]
