"""What the cashier's program refuses, in both languages."""

from __future__ import annotations

from lab.core.errors import LabError
from lab.core.text import Text, _


class BusinessRuleError(LabError):
    """A request broke a business rule; nothing was changed. Correct it and try again."""

    def __init__(self, code: str, text: Text) -> None:
        self.code, self.text = code, text
        super().__init__(text)

    def as_dict(self) -> dict[str, str]:
        """Return the code and the message in both languages, for the JSON response."""
        return {"code": self.code, **self.text.as_dict()}


class NotLoggedOn(BusinessRuleError):
    """The session has ended, or the program was restarted. Log on again."""

    def __init__(self) -> None:
        super().__init__("locked", _("Log on first"))


class NeedsConfirmation(BusinessRuleError):
    """A request is allowed, but is probably a mistake; nothing was changed. Send it again with `confirmed`."""

    def __init__(self, text: Text) -> None:
        super().__init__("confirm", text)
