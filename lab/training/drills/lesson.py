"""What a drill teaches, and the questions that are asked afterwards."""

from functools import cache
from pathlib import Path
from random import Random
from string import ascii_lowercase

from pydantic import Field

from lab.core.text import Text
from lab.core.yamlfile import BilingualText, BilingualTextEntry, StrictYamlModel, read_and_validate_yaml


class QuizQuestion(StrictYamlModel):
    """A multiple-choice question. `why` explains the right answer."""

    ask: BilingualText
    right: BilingualText
    wrong: list[BilingualText]
    why: BilingualText

    @property
    def choices(self) -> dict[str, Text]:
        """A map from a letter (a, b, ...) to each possible answer to the quiz question.

        The answers are shuffled, but the same question always gets the same order.
        """
        choices = [self.right, *self.wrong]
        Random(self.ask.en).shuffle(choices)
        return dict(zip(ascii_lowercase, choices, strict=False))


class TeachingPrinciple(BilingualTextEntry):
    """A general rule that several drills teach, with up to three quiz questions about the rule."""

    questions: list[QuizQuestion] = Field(max_length=3)


class PostDrillExplanation(StrictYamlModel):
    """The explanation shown after a drill.

    Attributes:
        signs: The symptoms.
        principle: A key of the lab's principles.yml.
        notice: What to tell the departments.
        answer: Text added to the commands of the model answer.
    """

    cause: BilingualText
    signs: BilingualText
    principle: str
    clause: str
    notice: BilingualText
    answer: BilingualText | None = None


@cache
def load_teaching_principles() -> dict[str, TeachingPrinciple]:
    """Load the general rules that the drills teach from principles.yml, and return them by name."""
    return read_and_validate_yaml(Path(__file__).with_name("principles.yml"), dict[str, TeachingPrinciple])
