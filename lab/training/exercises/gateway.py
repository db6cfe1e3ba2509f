"""The web server of the room. A card's code opens one seat, and a desk's seat one page of the hospital's application.

Each role has a cookie of its own, so that one laptop can show the instructor's page and the big screen.
"""

import json
import secrets
from collections.abc import Mapping
from dataclasses import dataclass, field

import httpx
from fastapi import FastAPI, Request
from fastapi.responses import FileResponse, HTMLResponse, JSONResponse, PlainTextResponse, RedirectResponse, Response
from pydantic import ValidationError
from starlette.requests import ClientDisconnect

from lab.core.errors import BadInput, LabError
from lab.core.text import _, local
from lab.rehearsal.runner import RunResult
from lab.training.console.app import SECURITY_HEADERS
from lab.training.exercises.coordinator import ExerciseCoordinator, SubmittedParticipantAction
from lab.training.exercises.desk import ParticipantServiceDesk
from lab.training.exercises.programme import ParticipantPosition, ParticipantRole
from lab.training.exercises.views import FOLDER, PageRenderer
from lab.training.exercises.words import format_message
from lab.training.exercises.workplace import Values

MAX_BODY_BYTES = 16_384  # of a request
MAX_JSON_CONTAINERS = 100  # lists and objects in it; this bounds the recursion of the ledger's readers
COOKIE_SECONDS = 24 * 3600  # so that it outlives a closed browser; it is worthless once the exercise is over
LOOKALIKES = str.maketrans("01", "ol")  # a code has neither digit
FILES = ("exercise.css", "exercise.js")
FRAME_HEADERS = SECURITY_HEADERS | {
    "Content-Security-Policy": "default-src 'self'; frame-ancestors 'self'; form-action 'self'; base-uri 'none'"
}


class Forbidden(Exception):
    """The request lacks a valid access code or cookie."""


@dataclass
class ExerciseWebGateway:
    """The web application that signs participants in, serves their pages and forwards their requests.

    Attributes:
        codes: Each participant's access code, which is printed on their role card.
        tokens: Each participant's session cookie value. New values are generated at each start.
        result: The judged run. Once it is set, every page shows it, and nothing else is served.
        informed: The seats that have been sent the result.
    """

    coordinator: ExerciseCoordinator
    codes: Mapping[ParticipantPosition, str]
    tokens: dict[ParticipantPosition, str] = field(init=False)
    views: PageRenderer = field(init=False)
    result: RunResult | None = None
    informed: set[ParticipantPosition] = field(default_factory=set)

    def __post_init__(self) -> None:
        self.tokens, self.views = (
            {seat: secrets.token_urlsafe(24) for seat in self.codes},
            PageRenderer(self.coordinator),
        )

    def create_web_app(self) -> FastAPI:
        """Create the FastAPI application that serves the exercise's sign-in and participant pages.

        Permitted requests for other URL paths are forwarded to the hospital's application.
        """
        app = FastAPI(docs_url=None, redoc_url=None, openapi_url=None, redirect_slashes=False)
        app.add_route("/c/{code}", self._sign_in_with_access_code)
        app.add_route("/", self._redirect_to_role_page)
        app.add_route("/files/{name}", self._serve_static_file)
        app.add_route("/as/{role}", self._serve_role_page, ["GET", "POST"])
        app.add_route("/{path:path}", self._relay_to_application, ["GET", "POST"])
        for error in (Forbidden, 404, 405):
            app.add_exception_handler(error, self._respond_forbidden)
        app.add_exception_handler(LabError, self._respond_with_json_error)
        return app

    async def _sign_in_with_access_code(self, request: Request) -> Response:
        if not (
            seat := _find_participant_by_secret(self.codes, request.path_params["code"].lower().translate(LOOKALIKES))
        ):
            raise Forbidden
        if not self.result:
            self.coordinator.record_participant_joined(seat)
        answer = RedirectResponse(f"/as/{seat.role}", 303, SECURITY_HEADERS)
        answer.set_cookie(_cookie_name(seat.role), self.tokens[seat], COOKIE_SECONDS, secure=True, httponly=True)
        return answer

    async def _redirect_to_role_page(self, request: Request) -> Response:
        return RedirectResponse(
            f"/as/{self._authenticate_participant(request, *ParticipantRole).role}", 303, SECURITY_HEADERS
        )

    async def _serve_static_file(self, request: Request) -> Response:
        self._authenticate_participant(request, *ParticipantRole)
        if (name := request.path_params["name"]) not in FILES:
            raise Forbidden
        return FileResponse(FOLDER / name, headers=SECURITY_HEADERS)

    async def _serve_role_page(self, request: Request) -> Response:
        seat = self._authenticate_participant(request, request.path_params["role"])
        if self.result and request.method == "POST":
            raise BadInput(_("The exercise is closed"))
        if self.result:
            self.informed.add(seat)
            return HTMLResponse(self.views.render_result_page(seat, self.result), headers=SECURITY_HEADERS)
        if request.method != "POST":
            return HTMLResponse(self.views.render_participant_page(seat), headers=SECURITY_HEADERS)
        try:
            await self.coordinator.perform_action(
                seat, SubmittedParticipantAction.model_validate(await _read_json_body(request))
            )
        except ValidationError:
            raise BadInput(format_message("refused.request")) from None
        return Response(status_code=204, headers=SECURITY_HEADERS)

    async def _relay_to_application(self, request: Request) -> Response:
        desk, path = (
            self.coordinator.desks[self._authenticate_participant(request, ParticipantRole.DESK)],
            request.scope["path"],
        )
        if self.result:
            raise Forbidden
        if request.method == "GET" and desk.workplace.is_readable_path(path):
            return self._build_relayed_response(desk, path, await desk.relay_get_request(path, request.url.query))
        if request.method != "POST" or not (operation := desk.workplace.operation_for_path(path)):
            raise Forbidden
        if not (key := request.headers.get("idempotency-key")):
            raise BadInput(format_message("refused.request"))
        return self._build_relayed_response(
            desk, path, await desk.forward_and_log_post_request(operation, path, key, await _read_json_body(request))
        )

    def _build_relayed_response(
        self, desk: ParticipantServiceDesk, path: str, response: httpx.Response | None
    ) -> Response:
        if path == desk.workplace.page_path and not (response and response.is_success):
            return HTMLResponse(self.views.render_no_response_page(), 504, FRAME_HEADERS | {"Refresh": "5"})
        if response is None:
            return JSONResponse({"error": {"code": "outcome_unknown", "message": ""}}, 504, FRAME_HEADERS)
        content = response.content + ((FOLDER / "framed.css").read_bytes() if path.endswith(".css") else b"")
        return Response(content, response.status_code, FRAME_HEADERS, response.headers.get("content-type"))

    def _authenticate_participant(self, request: Request, *roles: str) -> ParticipantPosition:
        for role in roles:
            if (
                seat := _find_participant_by_secret(self.tokens, request.cookies.get(_cookie_name(role), ""))
            ) and seat.role == role:
                return seat
        raise Forbidden

    async def _respond_forbidden(self, request: Request, error: Exception) -> Response:
        return PlainTextResponse(
            local(_("Please scan the code on your role card."), self.coordinator.programme.language),
            403,
            SECURITY_HEADERS,
        )

    async def _respond_with_json_error(self, request: Request, error: Exception) -> Response:
        message = local(str(error), self.coordinator.programme.language)
        return JSONResponse({"error": {"code": "exercise", "message": message}}, 409, SECURITY_HEADERS)


def _cookie_name(role: str) -> str:
    return f"__Host-{role}"


def _find_participant_by_secret(
    secret_by_participant: Mapping[ParticipantPosition, str], browser_key: str
) -> ParticipantPosition | None:
    return next(
        (
            seat
            for seat, secret in secret_by_participant.items()
            if secrets.compare_digest(secret.encode(), browser_key.encode())
        ),
        None,
    )


async def _read_json_body(request: Request) -> Values:
    """Read the body of an HTTP request, and return it as a dict.

    Raise Forbidden if the content type is not JSON; this prevents cross-site request forgery. Raise
    BadInput if the body is too large or invalid.
    """
    if request.headers.get("content-type", "").partition(";")[0] != "application/json":
        raise Forbidden
    content = b""
    try:
        async for chunk in request.stream():
            if len(content := content + chunk) > MAX_BODY_BYTES:
                raise ValueError
        if content.count(b"[") + content.count(b"{") > MAX_JSON_CONTAINERS:
            raise ValueError
        values = dict(**json.loads(content))
        json.dumps(values, ensure_ascii=False, allow_nan=False).encode()  # the ledger must be able to hold it
    except ValueError, TypeError, RecursionError, ClientDisconnect:
        raise BadInput(format_message("refused.request")) from None
    return values
