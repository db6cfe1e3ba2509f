"""A message that limits what a GO means."""

from __future__ import annotations

from lab.core.text import Text


class Caveat(Text):
    """A full message, with a few words (`brief`) that stand for it in the first line of a GO."""

    brief: str

    @classmethod
    def of(cls, brief: str, message: str) -> Caveat:
        """Return the message together with its short form."""
        caveat = cls(message, message)
        caveat.brief = brief
        return caveat
