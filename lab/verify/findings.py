"""What a step of `lab verify` reports. `answer/decision.py` makes the answer from these."""

from dataclasses import dataclass
from enum import StrEnum


class Kind(StrEnum):
    """What a finding means for the answer."""

    HARM = "harm"
    DOUBT = "doubt"
    CAVEAT = "caveat"
    NOT_TRIED = "not tried"


@dataclass(frozen=True)
class Finding:
    """One result of a step. Make it with one of the class methods.

    Attributes:
        brief: A few words that stand for the message in the first line of a GO.
        name: The name by which the change's file must accept what was not tried. Empty for a mere remark.
        is_minor: Whether it says what the replica lacks, rather than which part of the change was not tried.
        is_refusal: Whether the change could not be made. The exit status is then never that of `--undecided`.
    """

    kind: Kind
    message: str
    brief: str = ""
    name: str = ""
    is_minor: bool = False
    is_refusal: bool = False

    @classmethod
    def harm(cls, message: str) -> Finding:
        """Report harm that the change does. The answer is NO-GO, and no further step runs."""
        return cls(Kind.HARM, message)

    @classmethod
    def doubt(cls, message: str) -> Finding:
        """Report why no GO is possible. The answer is at best CANNOT TELL, and no further step runs."""
        return cls(Kind.DOUBT, message)

    @classmethod
    def refusal(cls, error: str) -> Finding:
        """Report the doubt that the change cannot be made."""
        return cls(Kind.DOUBT, error, is_refusal=True)

    @classmethod
    def caveat(cls, message: str, brief: str = "") -> Finding:
        """Report what the change board should know. With `brief`, the first line of a GO names it."""
        return cls(Kind.CAVEAT, message, brief)

    @classmethod
    def not_tried(cls, message: str, brief: str = "") -> Finding:
        """Report something that was not tried, and that still allows a GO. `brief` marks it as important."""
        return cls(Kind.NOT_TRIED, message, brief)

    @classmethod
    def limit(cls, message: str) -> Finding:
        """Report something that was not tried because of the replica, such as a fallback system that it lacks."""
        return cls(Kind.NOT_TRIED, message, is_minor=True)

    @classmethod
    def needs_acceptance(cls, message: str, name: str) -> Finding:
        """Report a part of the change that was not tried. It stops no step, but a GO needs `name` to be accepted."""
        return cls(Kind.NOT_TRIED, message, name=name)

    @property
    def ends_trial(self) -> bool:
        """Whether further steps are useless."""
        return self.kind in (Kind.HARM, Kind.DOUBT)
