"""What a drill teaches, and the questions that are asked afterwards."""

from __future__ import annotations

from functools import cache
from pathlib import Path
from random import Random
from string import ascii_lowercase

from pydantic import Field

from lab.core.text import Text
from lab.core.yamlfile import Bilingual, Model, Words, read_yaml


class Question(Model):
    """A multiple-choice question. why: what is said after the answer."""

    ask: Words
    right: Words
    wrong: list[Words]
    why: Words

    @property
    def choices(self) -> dict[str, Text]:
        """By letter, shuffled the same way every time."""
        choices = [self.right, *self.wrong]
        Random(self.ask.en).shuffle(choices)
        return dict(zip(ascii_lowercase, choices, strict=False))


class Principle(Bilingual):
    """An idea that several drills illustrate."""

    questions: list[Question] = Field(max_length=3)


class Lesson(Model):
    """The explanation. signs: how the cause shows; principle: a key of the lab's principles.yml; notice: what the
    departments were to be told; answer: words beside the commands of the model answer."""

    cause: Words
    signs: Words
    principle: str
    clause: str
    notice: Words
    answer: Words | None = None


@cache
def principles() -> dict[str, Principle]:
    """By name."""
    return read_yaml(Path(__file__).with_name("principles.yml"), dict[str, Principle])
