"""Simulated staff, who perform a playbook's manual steps, and write their operations to the ledger."""

import json
import threading
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from types import TracebackType
from typing import Any

import httpx

from lab.core.errors import StepFailed
from lab.core.interruption import cancel_other_threads
from lab.core.ownership import replace_file
from lab.core.text import Language, Text, _, local
from lab.core.wait import wait_until
from lab.results.details import ReplyCode
from lab.results.history import ClientRequestState, LedgerFileWriter, LedgerRecord
from lab.workload.outcome import RequestOutcome, post_and_classify

StepHandler = Callable[[dict[str, Any]], str]
RETRY_TIMEOUT_S = 60.0  # seconds for which one operation is tried with the same key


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
    request to the function `work`, and writes that function's reply to `<clause>.done.json`. If that function
    raises an error, `describe_error` makes the reply.
    """

    desk: Path
    work: StepHandler
    describe_error: Callable[[Exception], str] = str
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
            reply = {"status": "failed", "said": self.describe_error(error)}
        reply["answered_by"] = _("simulated {}").format(request.get("who", "person"))
        self.answers[str(request.get("clause", request_file.name))] = reply
        replace_file(reply_file, json.dumps(reply, ensure_ascii=False) + "\n")


@dataclass
class StaffLedger:
    """A recorder that writes each attempt at an operation by simulated staff to the ledger.

    The ledger is the log of all requests and responses. `now` returns the seconds since the run began.
    """

    history: LedgerFileWriter
    now: Callable[[], float]

    def retry_until_outcome_known(
        self,
        client_name: str,
        operation: str,
        key: str,
        server: str,
        body: dict[str, Any],
        send_once: Callable[[], RequestOutcome],
        timeout_s: float = RETRY_TIMEOUT_S,
    ) -> dict[str, Any]:
        """Retry an operation with the same key until its outcome is known, and return the response.

        Raises StepFailed if it is refused, and TimedOut if the outcome stays unknown.
        """
        attempt = 0

        def attempted() -> RequestOutcome | None:
            nonlocal attempt
            attempt += 1
            self._append_ledger_record(
                ClientRequestState.INVOKE, client_name, operation, key, attempt, server, request=body
            )
            answer = send_once()
            fields = {"response": answer.response, "error": answer.error}
            self._append_ledger_record(answer.phase, client_name, operation, key, attempt, server, **fields)
            return None if answer.should_retry else answer

        outcome = wait_until(
            attempted, timeout_s, _("{} at {}", context="rehearsal").format(operation, client_name), interval=0.2
        )
        if outcome is None or outcome.response is None:
            raise StepFailed(
                _("{} at {} was refused").format(operation, client_name), where=outcome.error or "" if outcome else ""
            )
        return outcome.response

    def post_operation_with_retries(
        self, url: str, client_name: str, operation: str, key: str, server: str, body: dict[str, Any]
    ) -> dict[str, Any]:
        """Send a staff member's operation as an HTTP POST request, and return the response.

        The request is repeated with the same idempotency `key` until it clearly succeeds or is refused.
        Every attempt is logged. Raises StepFailed if it is refused, and TimedOut if there is no clear result.
        """
        ask = partial(post_and_classify, partial(httpx.post, timeout=10, trust_env=False), url, key, body)
        return self.retry_until_outcome_known(client_name, operation, key, server, body, ask)

    def _append_ledger_record(
        self,
        phase: ClientRequestState,
        client_name: str,
        operation: str,
        key: str,
        attempt: int,
        server: str,
        **more: Any,
    ) -> None:
        record = LedgerRecord(round(self.now(), 6), phase, client_name, operation, key, attempt, server, **more)
        self.history.append(record)
