"""Many desks of an open exercise at once, with the requests that their pages would make."""

import asyncio
import html
import re
import time

import httpx

from lab.core.wait import deliberate_sleep_async
from lab.sample.workplaces import WORKPLACES
from lab.training.exercises.folder import ExerciseFolder
from lab.training.exercises.programme import ParticipantRole

PATIENTS, TYPING = 4, 10.0  # of each desk; seconds for each


async def load(folder: ExerciseFolder) -> dict[str, list[float]]:
    """Return seconds of each request. The desks poll as the page does, and begin within one patient's time."""
    seconds: dict[str, list[float]] = {"page": [], "operation": []}

    async def timed(kind: str, request) -> httpx.Response:
        begin = time.monotonic()
        answer = (await request).raise_for_status()
        seconds[kind].append(time.monotonic() - begin)
        return answer

    async def look(client: httpx.AsyncClient) -> str:
        await deliberate_sleep_async(1.5)
        return (await timed("page", client.get("/as/desk"))).text

    async def desk(place: int, seat) -> None:
        await deliberate_sleep_async(place * TYPING / 60)
        async with httpx.AsyncClient(
            base_url=folder.programme.url, verify=False, trust_env=False, timeout=60
        ) as client:
            await client.get(folder.sign_in_url(seat))
            for number in range(PATIENTS):
                while "<dl" not in (page := await look(client)):
                    pass
                for _ in range(round(TYPING / 1.5)):
                    await look(client)
                path, body = _request(page, WORKPLACES[seat.department].form)
                sent = (
                    client.post(path, json=body, headers={"Idempotency-Key": str(number)}) if body else client.get(path)
                )
                await timed("operation", sent)

    seats = [seat for seat in folder.programme.seats if seat.role is ParticipantRole.DESK]
    await asyncio.wait_for(asyncio.gather(*(desk(*numbered_seat) for numbered_seat in enumerate(seats))), 900)
    return seconds


def _request(page: str, form) -> tuple[str, dict | None]:
    """Return what the hospital's page would send for the values that the patient's box shows."""
    shown = dict(re.findall(r"<dt>(.*?)</dt><dd>(.*?)</dd>", html.unescape(page)))
    body, patient, line = {}, {}, {}
    for field in (field for field in form.fields if field.required):
        value = {words.zh: value for value, words in field.options}.get(shown[field.label.zh], shown[field.label.zh])
        parent, _, name = field.name.rpartition(".")
        place = {"": body, "patient": patient, "lines.0": line}[parent]
        place[name] = int(value) if field.kind == "whole" else value
    body |= ({"patient": patient} if patient else {}) | ({"lines": [line]} if line else {})
    return form.path.format(**body), None if form.reads else body
