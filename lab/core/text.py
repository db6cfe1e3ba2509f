"""Texts in English and Chinese, and the reader's language. See docs/contracts.md.

This module is shipped into containers, and so imports the standard library only.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from enum import StrEnum
from functools import cache
from pathlib import Path
from typing import Any

VARIABLE = "LAB_LANG"
LOCALE = ("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")  # in the order of GNU gettext
CATALOGUE = Path(__file__).with_name("zh_CN.po")
PO_ENTRY = re.compile(r'\n(#,.*fuzzy.*\n(?:#.*\n)*)?(?:msgctxt "(.*)"\n)?msgid "(.+)"\nmsgstr "(.+)"')

Say = Callable[[str], None]
"""A callback that receives the progress messages of a long operation, each a `Text`."""
SCALARS = frozenset((int, float, bool, type(None)))


class Language(StrEnum):
    """A language of the lab's messages."""

    EN = "en"
    ZH = "zh"


class Text(str):
    """An English string that also stores its Chinese translation.

    Comparisons, printing and JSON use the English string. `format`, `join`, `+` and `str()` keep both
    languages. An f-string and all other string methods return a plain English string.
    """

    en: str
    zh: str

    def __new__(cls, en: str, zh: str) -> Text:
        """Create a text from its English and Chinese versions."""
        text = super().__new__(cls, en)
        text.en = en.en if isinstance(en, Text) else en
        text.zh = zh.zh if isinstance(zh, Text) else zh
        return text

    def __reduce__(self) -> tuple[type[Text], tuple[str, str]]:
        return Text, (self.en, self.zh)

    def __str__(self) -> str:
        return self

    def __add__(self, other: str) -> Text:
        return Text("{}{}", "{}{}").format(self, other)

    def __radd__(self, other: str) -> Text:
        return Text("{}{}", "{}{}").format(other, self)

    def format(self, *args: object, **named: object) -> Text:
        """Fill the placeholders in both the English and the Chinese version of this text.

        An argument that is a `Text`, or an exception with a `Text` message, is inserted in the same language.
        """
        chinese = self.zh.format(*map(_chinese, args), **{name: _chinese(value) for name, value in named.items()})
        return Text(self.en.format(*args, **named), chinese)

    def join(self, texts: Iterable[str], /) -> Text:
        """Join the texts in both languages, with this text as the separator."""
        parts = list(texts)
        return Text(self.en.join(parts), self.zh.join(local(part, Language.ZH) for part in parts))

    def in_(self, language: Language) -> str:
        """Return the plain string in one language."""
        return self.zh if language == Language.ZH else self.en

    def as_dict(self) -> dict[str, str]:
        """Return both languages as a dictionary for JSON."""
        return {"en": self.en, "zh": self.zh}


def _(message: str, context: str = "") -> Text:
    """Return an English message together with its Chinese translation from the gettext catalogue.

    If there is no translation, the English message is used for both languages.

    Args:
        message: The English message, as a string literal. Fill its placeholders later, with `format`.
        context: A string literal that selects the translation if the message has more than one.
    """
    return Text(message, read_po(CATALOGUE).get((context, message), message))


@cache
def read_po(path: Path) -> dict[tuple[str, str], str]:
    """Read a gettext `.po` file, and return its translations by (context, English message).

    Entries that are empty or marked "fuzzy" (not reviewed) are skipped. No compiled `.mo` file is needed.
    """

    def unescape(text: str) -> str:
        return str(json.loads(f'"{text}"', strict=False)) if "\\" in text else text

    entries = PO_ENTRY.findall(path.read_text(encoding="utf-8").replace('"\n"', ""))
    return {(unescape(context), unescape(en)): unescape(zh) for fuzzy, context, en, zh in entries if not fuzzy}


_request_language: ContextVar[Language | None] = ContextVar("request_language", default=None)


@contextmanager
def use_language(language: Language) -> Iterator[None]:
    """Set the reader's language for the block, in this thread only. A web server uses it for one request."""
    token = _request_language.set(language)
    try:
        yield
    finally:
        _request_language.reset(token)


def reader_language() -> Language:
    """Return the user's language: from `use_language`, from $LAB_LANG, which `--lang` sets, or from the locale."""
    if language := _request_language.get():
        return language
    name = next(filter(None, map(os.environ.get, (VARIABLE, *LOCALE))), "")
    return Language.ZH if name.lower().startswith("zh") else Language.EN


def local(text: str, language: Language | None = None) -> str:
    """Return a text in the given language, by default the user's. A plain string is returned unchanged."""
    return text.in_(language or reader_language()) if isinstance(text, Text) else text


def labelled(label: object, text: object) -> Text:
    """Format `label: text` in both languages."""
    return _("{}: {}").format(label, text)


def escaped(text: str) -> Text:
    """Replace the control characters in a text with visible escape sequences, so it is safe to print."""

    def plain(string: str) -> str:
        if string.isprintable():
            return string
        return "".join(char if char.isprintable() or char == "\u3000" else ascii(char)[1:-1] for char in string)

    return Text(*(plain(local(text, language)) for language in Language))


def translations(value: object) -> dict[str, str]:
    """Return an English-to-Chinese dictionary of every `Text` inside nested dictionaries and lists.

    The translations must be stored separately, because a `Text` is written to JSON only in English.
    """
    if isinstance(value, Text):
        return {value.en: value.zh}
    parts = value.values() if isinstance(value, Mapping) else value if isinstance(value, list | tuple) else ()
    return {en: zh for part in parts for en, zh in translations(part).items()}


def restored(value: Any, chinese: Mapping[str, str]) -> Any:
    """Return a copy of the JSON data `value` with the Chinese translations added to its strings.

    `chinese` maps English strings to Chinese. Each string found there becomes a bilingual `Text`.
    """
    if isinstance(value, str):
        return Text(value, chinese[value]) if value in chinese else value
    if isinstance(value, (dict, Mapping)):
        return {name: part if type(part) in SCALARS else restored(part, chinese) for name, part in value.items()}
    if isinstance(value, (list, tuple)):
        return type(value)([part if type(part) in SCALARS else restored(part, chinese) for part in value])
    return value


def _chinese(value: object) -> object:
    text = str(value) if isinstance(value, BaseException) else value
    return text.zh if isinstance(text, Text) else value


COMMA, SEMICOLON, COLON = _(", "), _("; "), _(": ")
NEWLINE = Text("\n", "\n")
