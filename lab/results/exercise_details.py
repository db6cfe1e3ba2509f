"""The types of `detail` for the timeline entries of an exercise. A participant's entry has the seat as its `name`."""

from dataclasses import dataclass

from lab.results.records import Record


@dataclass(frozen=True, kw_only=True)
class ParticipantDetail(Record):
    """The participant's department; empty for an event that the lab caused."""

    department: str = ""


@dataclass(frozen=True, kw_only=True)
class LevelChangeDetail(ParticipantDetail):
    """An event during a change of the emergency level.

    Attributes:
        change: `3 to 2`, `2 to 1`, a return such as `1 to 3`, `3` for a repair, or empty for a false alarm.
        who: Who proposed or declared the change.
        said: That person's reason.
    """

    change: str
    who: str | None = None
    said: str | None = None


@dataclass(frozen=True, kw_only=True)
class SignInDetail(ParticipantDetail):
    """The name with which a participant signed in. `replaces`: the mistyped name that it corrects, if any."""

    who: str
    replaces: str = ""


@dataclass(frozen=True, kw_only=True)
class PaperFormDetail(ParticipantDetail):
    """The serial number of a paper form. `replaces`: the mistyped number that it corrects, if any."""

    form: str
    replaces: str = ""


@dataclass(frozen=True, kw_only=True)
class FormEntryDetail(PaperFormDetail):
    """The key of the operation that enters a paper form; empty for a lookup."""

    key: str


@dataclass(frozen=True, kw_only=True)
class ChecklistDetail(ParticipantDetail):
    """Whether the department `of` did the duty in the entry's `clause`, according to an observer."""

    of: str
    kept: bool


@dataclass(frozen=True, kw_only=True)
class NoteDetail(ParticipantDetail):
    """The text of an observer's note."""

    said: str


@dataclass(frozen=True, kw_only=True)
class InjectDetail(ParticipantDetail):
    """The text of a surprise task for the department `to`."""

    to: str
    said: str


@dataclass(frozen=True, kw_only=True)
class InjectAnswerDetail(ParticipantDetail):
    """The answer to a surprise task. `number` counts the tasks from 0."""

    number: int
    said: str


@dataclass(frozen=True, kw_only=True)
class FeedbackDetail(ParticipantDetail):
    """What went well, and what to improve."""

    said: tuple[str, str]
