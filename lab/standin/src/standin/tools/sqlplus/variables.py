"""Substitution variables: `&name` asks each time, `&&name` once, `&1` is a script's first argument."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field

NAME = r"[\w$#]+"


class NoValue(Exception):
    """The end of the input came where a value was asked for."""


@dataclass
class Variables:
    """What is defined. ask: gets the prompt, and gives what was typed; None at the end of the input."""

    ask: Callable[[str], str | None]
    defined: dict[str, str] = field(default_factory=dict)

    def put_in(self, text: str, character: str, escape: str) -> str:
        """The text with every variable's value. Raises NoValue."""
        if not character or character not in text:
            return text
        sign = re.escape(character)
        escaped = f"{re.escape(escape)}{sign}" if escape else r"(?!)"
        return re.sub(rf"{escaped}|({sign}{{1,2}})({NAME})\.?", self._value, text)

    def _value(self, match: re.Match[str]) -> str:
        if match[2] is None:
            return match[0][-1]
        name = match[2].upper()
        if name in self.defined:
            return self.defined[name]
        typed = self.ask(f"Enter value for {match[2].lower()}: ")
        if typed is None:
            raise NoValue
        if len(match[1]) == 2:
            self.defined[name] = typed
        return typed

    def define(self, text: str) -> str:
        """`name = value`, `name`, or nothing for all of them; what is to be printed."""
        name, equals, value = (part.strip() for part in text.partition("="))
        if equals:
            quoted = len(value) > 1 and value[0] == value[-1] and value[0] in "'\""
            self.defined[name.upper()] = value[1:-1] if quoted else value
            return ""
        shown = [name.upper()] if name else list(self.defined)
        if name and name.upper() not in self.defined:
            return f"SP2-0135: symbol {name} is UNDEFINED"
        return "\n".join(f'DEFINE {one:<15} = "{self.defined[one]}" (CHAR)' for one in shown)
