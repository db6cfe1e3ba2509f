"""Simulated staff, who perform a playbook's manual steps and answer its requests."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass, field
from pathlib import Path
from types import TracebackType
from typing import Any

from lab.core.errors import StepFailed
from lab.core.interruption import cancel_other_threads
from lab.core.text import Language, Text, _, local
from lab.results.details import ReplyCode
from lab.results.store import write_atomically

StepHandler = Callable[[dict[str, Any]], str]


class CodedReply(Text):
    """A reply to a manual step that means more than "done"."""

    code: ReplyCode


def make_reply(code: ReplyCode, text: str) -> CodedReply:
    """Return the text, with the code that checkers and reports read."""
    reply = CodedReply(text, local(text, Language.ZH))
    reply.code = code
    return reply


REPAIRED = make_reply(ReplyCode.REPAIRED, "repaired")
NO_DEPARTMENTS = make_reply(ReplyCode.NOT_PERFORMED, _("not simulated: the lab does not know your departments"))
NO_INVOICES = make_reply(ReplyCode.NOT_PERFORMED, _("no invoice numbers are simulated"))
SEQUENCES_NOT_RAISED = make_reply(ReplyCode.NOT_PERFORMED, _("the listed sequences were not raised"))


@dataclass
class ManualStepResponder:
    """A thread that simulates the person who performs the manual steps of a playbook.

    The playbook writes a request file `<clause>.ask.json` into the folder `desk`. The thread passes the
    request to the function `work`, and writes that function's reply to `<clause>.done.json`.
    """

    desk: Path
    work: StepHandler
    answers: dict[str, dict[str, Any]] = field(default_factory=dict)
    _asserted: AssertionError | None = None
    _stop: threading.Event = field(default_factory=threading.Event)
    _thread: threading.Thread | None = None

    def __enter__(self) -> ManualStepResponder:
        self.desk.mkdir(parents=True, exist_ok=True)
        self._thread = threading.Thread(target=self._poll_for_step_requests, daemon=True, name="people")
        self._thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._stop.set()
        if self._thread:
            with cancel_other_threads() if isinstance(error, KeyboardInterrupt) else nullcontext():
                self._thread.join(timeout=30)
        if self._asserted and isinstance(error, StepFailed):  # the playbook only knows that the step failed
            raise self._asserted from None

    def _poll_for_step_requests(self) -> None:
        while not self._stop.wait(0.02):
            for path in sorted(self.desk.glob("*.ask.json")):
                answer = path.with_name(path.name.replace(".ask.", ".done."))
                if not answer.exists():
                    self._answer_step_request(path, answer)

    def _answer_step_request(self, request_file: Path, reply_file: Path) -> None:
        try:
            request = json.loads(request_file.read_text(encoding="utf-8"))
        except ValueError:
            return  # still being written
        try:
            reply: dict[str, Any] = {"status": "ok", "said": self.work(request)}
        except Exception as error:
            self._asserted = error if isinstance(error, AssertionError) else self._asserted
            reply = {"status": "failed", "said": str(error)}
        reply["answered_by"] = _("simulated {}").format(request.get("who", "person"))
        self.answers[str(request.get("clause", request_file.name))] = reply
        write_atomically(reply_file, json.dumps(reply, ensure_ascii=False) + "\n")
