"""Look up what the sample's clients wrote, and fetch their pages. The answers go into the ledger.

A lookup follows an acknowledged operation, so none begins during an outage. With it, the previous lookup of the same
kind is repeated: that shows what became of the earlier patient, and after a failover what was written before it.
"""

import asyncio
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from html.parser import HTMLParser
from itertools import count
from typing import Any

import httpx

from lab.results.history import READ
from lab.workload.executor import RequestExecutor

INTERVAL_S, PAGE_INTERVAL_S = 3.0, 10.0  # the least time between two lookups of a kind, however many patients come
BUSY_S = 0.5  # while a lookup has taken longer, no other starts: the server has enough to do
LIST_WAIT_S = 0.25  # the longest that a patient waits to be seen on a work list


@dataclass(frozen=True)
class ReadAfterWriteDefinition:
    """One kind of read request that simulated clients send to see the data that they have just written.

    Attributes:
        after: The name of the write operation after which the request is sent.
        path: The request's URL path, with `{}` in place of the value to look up.
        subject: The field of the write's response that has this value. If it is absent, `id` is used.
        work_list: True if the request reads a list of current patients. The client then waits briefly
            for the response, because its next operations would remove the patient from that list.
    """

    after: str
    path: str
    subject: str
    work_list: bool = False


LOOKUPS = {
    "search": ReadAfterWriteDefinition("register", "/api/patients?find={}", "card_no"),
    "worklist": ReadAfterWriteDefinition("register", "/api/doctors/{}/worklist", "doctor_id", work_list=True),
    "examinations": ReadAfterWriteDefinition(
        "request_exam", "/api/departments/{}/examinations", "department_id", work_list=True
    ),
    "record": ReadAfterWriteDefinition("prescribe", "/api/patients/{}/record", "patient_id"),
    "prescription": ReadAfterWriteDefinition("prescribe", "/api/prescriptions/{}", "prescription_id"),
    "inpatients": ReadAfterWriteDefinition("admit", "/api/wards/{}/inpatients", "ward_id", work_list=True),
    "stay": ReadAfterWriteDefinition("deposit", "/api/admissions/{}", "admission_id"),
}
# Operation -> the pages that are fetched after it.
PAGES = {
    "register": ("/desks/registration",),
    "triage": ("/desks/triage", "/desks/records"),
    "prescribe": ("/desks/doctor",),
    "accept_exam": ("/desks/examination",),
    "charge": ("/desks/cashier", "/"),
    "dispense": ("/desks/pharmacy", "/pages/desk.js", "/pages/desk.css"),
    "admit": ("/desks/admission",),
    "order": ("/desks/ward", "/"),
    "settle": ("/desks/inpatient-cashier", "/pages/desk.js", "/pages/desk.css"),
}


@dataclass
class LookupClient:
    """The sender of read requests (lookups) for one pool of simulated clients.

    Attributes:
        name: The application server that the pool normally uses.
        tasks: The task of each running request -> the time at which it started.
    """

    name: str
    tasks: dict[asyncio.Task[None], float] = field(default_factory=dict)
    _run: str = ""
    _due: dict[str, float] = field(default_factory=dict)
    _previous: dict[str, dict[str, Any]] = field(default_factory=dict)
    _numbers: Iterator[int] = field(default_factory=count)

    async def start_due_lookups(
        self, executor: RequestExecutor, run: str, operation: str, answer: Mapping[str, Any]
    ) -> None:
        """Start the read requests that follow a successful write operation, such as a search for the patient.

        A request is skipped if one of its kind was sent recently, or if the server is answering slowly.
        """
        if run != self._run:
            self._run, self._due, self._previous = run, {}, {}
        if any(time.monotonic() - began > BUSY_S for began in self.tasks.values()):
            return
        for view, lookup in LOOKUPS.items():
            if lookup.after == operation and self._check_due_and_schedule_next_lookup(
                view, executor.ledger.elapsed_seconds(), INTERVAL_S
            ):
                subject = answer.get(lookup.subject, answer.get("id"))
                request = {"view": view, "path": lookup.path.format(subject), lookup.subject: subject}
                previous, self._previous[view] = self._previous.get(view), request
                task = self._start_read_request(executor, request)
                if lookup.work_list:
                    await asyncio.wait([task], timeout=LIST_WAIT_S)
                if previous:
                    self._start_read_request(executor, previous)
        for page in PAGES.get(operation, ()):
            if self._check_due_and_schedule_next_lookup(page, executor.ledger.elapsed_seconds(), PAGE_INTERVAL_S):
                chinese = {"view": page, "path": f"{page}?lang=zh"}
                english = {"view": page, "path": f"{page}?lang=en"}
                self._previous[page] = english if self._previous.get(page) == chinese else chinese
                self._start_read_request(executor, self._previous[page])

    def forget_previous_lookups(self) -> None:
        """Do not repeat the earlier read requests, because a failover may have lost the data that they ask for."""
        self._previous.clear()

    def _check_due_and_schedule_next_lookup(self, lookup_name: str, now: float, interval_s: float) -> bool:
        if due := now >= self._due.get(lookup_name, now):
            self._due[lookup_name] = now + interval_s
        return due

    def _start_read_request(self, executor: RequestExecutor, request: dict[str, Any]) -> asyncio.Task[None]:
        key = f"{self._run}-{self.name}-r{next(self._numbers)}"
        task = asyncio.create_task(
            executor.read(f"{self.name} {READ}", key, request, _summarize_response_for_request_log)
        )
        self.tasks[task] = time.monotonic()
        task.add_done_callback(self.tasks.pop)
        return task


def _summarize_response_for_request_log(response: httpx.Response) -> dict[str, Any]:
    """Return the part of an HTTP response to store in the ledger (the log of client requests).

    A JSON body is stored in full. For other bodies, only the type, size, links and forms are stored.
    """
    try:
        return {"json": response.json()}
    except ValueError:
        media_type, page = response.headers.get("content-type", ""), HtmlLinkAndFormCollector()
        if "html" in media_type:
            page.feed(response.text)
        return {"type": media_type, "bytes": len(response.content), "links": page.links, "forms": page.forms}


class HtmlLinkAndFormCollector(HTMLParser):
    """An HTML parser that collects the links and forms of a page.

    Each form becomes a list: its API path, the names of its inputs, and "submit" for its submit button.
    """

    def __init__(self) -> None:
        super().__init__()
        self.links: list[str] = []
        self.forms: list[list[str]] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Record an HTML element if it is a link, a form, or an enabled input or button of a form."""
        values = {name: value or "" for name, value in attrs}
        if link := values.get("src", values.get("href", "")).partition("?")[0]:
            self.links.append(link)
        elif tag == "form":
            self.forms.append([values.get("data-path", "")])
        elif self.forms and tag in ("input", "select", "textarea", "button") and "disabled" not in values:
            self.forms[-1].append(values.get("type", "submit") if tag == "button" else values.get("name", ""))
