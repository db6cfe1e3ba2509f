"""The console's web server: status screen, instructor's page, trends and reports."""

import secrets
import time
import zlib
from dataclasses import dataclass, field
from http import HTTPStatus
from pathlib import Path
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, FastAPI, Request
from fastapi.responses import FileResponse, HTMLResponse, JSONResponse, RedirectResponse, Response
from jinja2 import Environment, FileSystemLoader, StrictUndefined
from pydantic import ValidationError
from starlette.exceptions import HTTPException
from starlette.middleware.trustedhost import TrustedHostMiddleware

from lab.core.errors import LabError
from lab.core.ownership import resolve_folder
from lab.core.settings import runs_root_folder
from lab.core.text import Text, _, local, use_language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import Language
from lab.replica.faults.catalogue import fault_title
from lab.results.report.page import render_stored_report
from lab.results.report.trend import build_outage_trend_chart, compare_outage_with_previous_run, trends_by_rehearsal
from lab.results.store import StoredRun, server_time_zone, start_time, stored_runs
from lab.training.console.classroom import InstructorAction, TraineeLabCollection
from lab.training.console.view import CachedLabStatusView
from lab.training.console.words import WORDS
from lab.training.drills.words import format_minutes_seconds

routes = APIRouter()
HERE = Path(__file__).parent
REPORT = HERE.parents[1] / "results" / "report"  # the trends page reuses its charts and styles
MAX_RECENT_RUNS = 12  # listed beside the trends
SECURITY_HEADERS = {
    "Content-Security-Policy": "default-src 'self'; frame-ancestors 'none'; form-action 'self'; base-uri 'none'",
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "no-referrer",
    "Cache-Control": "no-store",
}
# A stored report may come from another machine. It brings its own styles, and may run and load nothing.
REPORT_HEADERS = SECURITY_HEADERS | {
    "Content-Security-Policy": "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'; "
    "form-action 'none'; base-uri 'none'"
}


@dataclass
class ConsoleAccessTokens:
    """The access tokens of the viewer and the instructor."""

    viewer: str = field(default_factory=lambda: secrets.token_urlsafe(12))
    instructor: str = field(default_factory=lambda: secrets.token_urlsafe(12))

    @property
    def cookie_name(self) -> str:
        """The name of the browser cookie that stores the access token.

        Each web console uses a different name, because browsers share cookies between the ports of one host.
        """
        return f"lab-{zlib.crc32(self.viewer.encode())}"

    def role_for_token(self, token: str) -> str:
        """Return the token's role: `viewer`, `instructor`, or an empty string."""
        for name in ("instructor", "viewer"):
            if secrets.compare_digest(token.encode(), getattr(self, name).encode()):
                return name
        return ""


@dataclass
class WebConsoleSharedObjects:
    """The objects shared by all pages of the web console: labs, access tokens and HTML templates."""

    classroom: TraineeLabCollection
    tokens: ConsoleAccessTokens
    pages: Environment


def make_app(view: CachedLabStatusView, tokens: ConsoleAccessTokens, allowed_hosts: list[str]) -> FastAPI:
    """Create a lab's console application. `allowed_hosts` lists the accepted Host headers."""
    app = FastAPI(docs_url=None, redoc_url=None, openapi_url=None)
    app.add_middleware(TrustedHostMiddleware, allowed_hosts=allowed_hosts)
    pages = Environment(
        loader=FileSystemLoader([HERE, REPORT]), autoescape=True, undefined=StrictUndefined, finalize=local
    )
    pages.filters["duration"] = format_minutes_seconds
    pages.filters["local"] = local
    pages.globals["_"] = _  # for the report's charts
    app.state.console = WebConsoleSharedObjects(TraineeLabCollection(view), tokens, pages)
    app.add_exception_handler(LabError, _error_response)
    app.add_exception_handler(HTTPException, _error_response)
    app.include_router(routes)
    return app


def _get_shared_objects(request: Request) -> WebConsoleSharedObjects:
    console: WebConsoleSharedObjects = request.app.state.console
    return console


ConsoleDependency = Annotated[WebConsoleSharedObjects, Depends(_get_shared_objects)]


def _authenticate_and_get_role(request: Request, console: ConsoleDependency) -> str:
    role = console.tokens.role_for_token(request.cookies.get(console.tokens.cookie_name, ""))
    if not role:
        raise HTTPException(403, WORDS["no_token"])
    return role


Role = Annotated[str, Depends(_authenticate_and_get_role)]


def _require_instructor(request: Request, role: Role) -> None:
    """Reject the request with HTTP status 403 unless the user is the instructor.

    A POST request must also have the header `x-lab: console`, to prevent cross-site request forgery.
    """
    if role != "instructor" or (request.method == "POST" and request.headers.get("x-lab") != "console"):
        raise HTTPException(403, WORDS["not_yours"])


@routes.get("/")
def get_system_status_page(request: Request, console: ConsoleDependency, token: str = "", lab: str = "") -> Response:
    """Serve the web page that shows the current status of the hospital's systems.

    If the URL has a valid access `token`, store it in a cookie and redirect to the user's start page.
    """
    if role := console.tokens.role_for_token(token):
        answer = RedirectResponse(f"/{'desk' if role == 'instructor' else ''}?lang={_choose_language(request)}", 303)
        # never downgrade
        if console.tokens.role_for_token(request.cookies.get(console.tokens.cookie_name, "")) != "instructor":
            has_tls = request.url.scheme == "https"
            answer.set_cookie(console.tokens.cookie_name, token, httponly=True, samesite="strict", secure=has_tls)
        return answer
    _authenticate_and_get_role(request, console)
    return _render_page(request, "screen.html.j2", screen=console.classroom.get_trainee_lab(lab).view.look(), lab=lab)


@routes.get("/desk", dependencies=[Depends(_require_instructor)])
def get_instructor_page(request: Request, console: ConsoleDependency, live: bool = False) -> Response:
    """Serve the web page on which the instructor controls the trainees' drills.

    If `live` is true, return only the parts of the page that the browser refreshes automatically.
    """
    return _render_page(request, "desk.html.j2", classroom=console.classroom, live=live, lab="")


async def _parse_instructor_action(request: Request) -> InstructorAction:
    """Parse the HTTP request body as an instructor's action. Respond with status 422 if it is invalid.

    A normal body parameter is not used, because FastAPI would read it before the access token is checked.
    """
    try:
        return InstructorAction.model_validate_json(await request.body())
    except ValidationError:
        raise HTTPException(422) from None


@routes.post("/desk", dependencies=[Depends(_require_instructor)])
def post_instructor_action(
    request: Request, wanted: Annotated[InstructorAction, Depends(_parse_instructor_action)], console: ConsoleDependency
) -> dict[str, str]:
    """Perform the action that the instructor chose on the web page, such as starting a drill.

    Return the reply message under the key `said`.
    """
    if wanted.action == "seat":
        console.classroom.add_trainee_lab(wanted.lab)
    language = _choose_language(request)
    if wanted.action == "remove":
        return {"said": local(console.classroom.remove_trainee_lab(wanted, language), language)}
    return {"said": local(console.classroom.get_trainee_lab(wanted.lab).perform_action(wanted, language), language)}


def _error_response(request: Request, error: Exception) -> Response:
    """Answer with the reason: as JSON to a form, and as a page to a browser."""
    status, reason = 400, str(error)
    if isinstance(error, HTTPException):
        status = error.status_code
        reason = WORDS["no_page"] if status == HTTPStatus.NOT_FOUND else error.detail
    if request.method == "POST":
        return JSONResponse({"said": local(reason, _choose_language(request))}, status, headers=SECURITY_HEADERS)
    return _render_page(request, "refusal.html.j2", status, reason=reason)


def _choose_language(request: Request) -> Language:
    """Return the language of the `lang` parameter, or else the browser's."""
    wanted = request.query_params.get("lang") or request.headers.get("accept-language", "")
    return Language.ZH if wanted.lower().startswith("zh") else Language.EN


def _render_page(request: Request, template: str, status: int = 200, **values: Any) -> HTMLResponse:
    page = _get_shared_objects(request).pages.get_template(template)
    language = _choose_language(request)
    with use_language(language):
        html = page.render(words=WORDS, language=language, now=time.time(), **values)
    return HTMLResponse(html, status, headers=SECURITY_HEADERS)


@routes.get("/trends", dependencies=[Depends(_authenticate_and_get_role)])
def get_outage_trends_page(request: Request, lab: str = "") -> Response:
    """Serve the page of recent rehearsals and outage trends. It links back to the screen of `lab`."""
    runs = [run for run in stored_runs() if run.verdict]
    return _render_page(
        request,
        "trends.html.j2",
        rehearsals=_build_trend_charts(runs, _choose_language(request)),
        runs=runs[: -MAX_RECENT_RUNS - 1 : -1],
        name=_format_chart_title,
        started=lambda run: f"{start_time(run).astimezone(server_time_zone(run)):%Y-%m-%d %H:%M %Z}",
        lab=lab,
    )


def _format_chart_title(procedure: str, trigger: str, target: str, engine: str) -> Text:
    return _("{}: {}, {} ({})").format(read_emergency_plan().title(procedure), fault_title(trigger), target, engine)


def _build_trend_charts(runs: list[StoredRun], language: Language) -> list[dict[str, Any]]:
    return [
        {
            "name": _format_chart_title(procedure, trigger, target, engine),
            "compared": local(compare_outage_with_previous_run(points), language),
            "report": f"{procedure}/{points[-1].path.name}",
            "picture": drawn,
        }
        for (procedure, trigger, target, engine), points in trends_by_rehearsal(runs, with_milestones=False).items()
        if (drawn := build_outage_trend_chart(points))
    ]


@routes.get("/files/{name}")
async def get_script_or_stylesheet(name: Literal["console.js", "console.css", "page.css"]) -> FileResponse:
    """Serve a script or style sheet."""
    return FileResponse((REPORT if name == "page.css" else HERE) / name, headers=SECURITY_HEADERS)


@routes.get("/favicon.ico", status_code=204)
async def get_empty_favicon() -> None:
    """Answer the browser's favicon request with no content."""


@routes.get("/reports/{procedure}/{run}", dependencies=[Depends(_authenticate_and_get_role)])
def get_run_report_page(request: Request, procedure: str, run: str) -> HTMLResponse:
    """Serve the report of a stored run in the page's language, and write nothing.

    The saved report is not signed and could have been edited, so the page is built from the signed files.
    """
    path = (runs_root_folder() / procedure / run / "run.json").resolve()
    if not path.is_file() or not path.is_relative_to(resolve_folder(runs_root_folder())):
        raise HTTPException(404)
    with use_language(_choose_language(request)):
        return HTMLResponse(render_stored_report(path.parent), headers=REPORT_HEADERS)
