"""What SET changes and SHOW shows."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

# Taken, and without meaning here: the output has no tabs, trailing blanks or pages on a terminal.
WITHOUT_MEANING = {
    "appinfo", "arraysize", "concat", "copycommit", "errorlogging", "exitcommit", "flush", "history", "newpage",
    "longchunksize", "recsep", "shiftinout", "showmode", "sqlblanklines", "sqlcase", "sqlnumber", "sqlterminator",
    "suffix", "tab", "time", "trimout", "trimspool", "underline", "wrap",
}  # fmt: skip
# The shortest form of each name. Every longer beginning of the name is understood too.
SHORT = {
    "auto": "autocommit", "def": "define", "feed": "feedback", "hea": "heading", "lin": "linesize",
    "numf": "numformat", "num": "numwidth", "pages": "pagesize", "serverout": "serveroutput", "sqlbl": "sqlblanklines",
    "sqlp": "sqlprompt", "term": "termout", "timi": "timing", "ver": "verify", "ti": "time", "trim": "trimout",
    "trims": "trimspool", "arr": "arraysize", "newp": "newpage", "wra": "wrap", "und": "underline", "esc": "escape",
    "longc": "longchunksize",
}  # fmt: skip
NUMBERS = {"linesize": (1, 32767), "long": (1, 2_000_000_000), "numwidth": (1, 50), "pagesize": (0, 50_000)}
SWITCHES = ("autocommit", "echo", "heading", "serveroutput", "termout", "timing", "verify")


@dataclass
class SetOptions:
    """define: the character of substitution variables, empty for none; feedback: rows from which their number is told,
    -1 for never."""

    values: dict[str, int] = field(default_factory=lambda: {"linesize": 80, "long": 80, "numwidth": 10, "pagesize": 14})
    on: dict[str, bool] = field(
        default_factory=lambda: dict.fromkeys(SWITCHES, False) | dict.fromkeys(("heading", "termout", "verify"), True)
    )
    feedback: int = 6
    define: str = "&"
    escape: str = ""
    null: str = ""
    colsep: str = " "
    sqlprompt: str = "SQL> "

    def change(self, text: str) -> str:
        """`SET name value name value …`; the error, or nothing."""
        words = re.findall(r"'[^']*'|\"[^\"]*\"|\S+", text)
        while words:
            name = _whole(words.pop(0).lower())
            value = words.pop(0) if words else ""
            if name in WITHOUT_MEANING:
                continue
            while name == "serveroutput" and words and words[0].lower().startswith(("siz", "for")):
                del words[:2]  # SIZE UNLIMITED, FORMAT WRAPPED
            if problem := self._one(name, value.strip("'\"") if value[:1] in "'\"" else value):
                return problem
        return ""

    def _one(self, name: str, value: str) -> str:
        low = value.lower()
        if name in NUMBERS:
            least, most = NUMBERS[name]
            if not value.isdigit() or not least <= int(value) <= most:
                return f"SP2-0267: {name} option {value} out of range ({least} through {most})"
            self.values[name] = int(value)
        elif name in SWITCHES:
            if low not in ("on", "off", "immediate"):
                return f"SP2-0265: {name} must be set ON or OFF"
            self.on[name] = low != "off"
        elif name == "feedback":
            self.feedback = {"on": 6, "off": -1, "0": -1, "only": 0}.get(low, int(low) if low.isdigit() else 6)
        elif name in ("define", "escape"):
            usual = {"define": "&", "escape": "\\"}[name]
            setattr(self, name, {"on": usual, "off": ""}.get(low, value))
        elif name in ("null", "colsep", "sqlprompt"):
            setattr(self, name, value)
        else:
            return f'SP2-0158: unknown SET option "{name}"'
        return ""

    def shown(self, name: str) -> str:
        """One setting as SHOW has it; empty where there is none of this name."""
        name = _whole(name.lower())
        if name in self.values:
            return f"{name} {self.values[name]}"
        if name in self.on:
            return f"{name} {'ON' if self.on[name] else 'OFF'}"
        if name == "feedback":
            return "feedback OFF" if self.feedback < 0 else f"FEEDBACK ON for {self.feedback} or more rows"
        return f'{name} "{getattr(self, name)}"' if name in ("define", "escape", "null", "colsep", "sqlprompt") else ""


def _whole(name: str) -> str:
    return next((whole for short, whole in SHORT.items() if name.startswith(short) and whole.startswith(name)), name)
