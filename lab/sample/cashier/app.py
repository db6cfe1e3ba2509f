"""The cashier's web application, reachable only from the PC itself."""

from __future__ import annotations

import threading
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from pathlib import Path

from fastapi import FastAPI, Request, Response
from fastapi.exceptions import RequestValidationError
from fastapi.responses import FileResponse, JSONResponse
from fastapi.staticfiles import StaticFiles
from starlette.middleware.trustedhost import TrustedHostMiddleware

from lab.core.errors import LabError, wrap_unexpected_error
from lab.core.text import _
from lab.sample.cashier.api import router
from lab.sample.cashier.desk import CashierApplication
from lab.sample.cashier.refusal import BusinessRuleError, NotLoggedOn
from lab.sample.cashier.request_bodies import describe_invalid_field
from lab.sample.cashier.sessions import WebLogonSessions
from lab.sample.cashier.words import SCRIPT

PAGE = Path(__file__).with_name("page")
CONTENT_SECURITY_POLICY = "default-src 'self'; frame-ancestors 'none'"


def make_app(application: CashierApplication) -> FastAPI:
    """Create the application. It accepts only local host names, to prevent DNS rebinding."""

    @asynccontextmanager
    async def lifespan(_: FastAPI) -> AsyncIterator[None]:
        threading.Thread(target=application.preload_pdf_library, name="warm", daemon=True).start()
        yield
        application.close()

    app = FastAPI(title="cashier", lifespan=lifespan, docs_url=None, redoc_url=None, openapi_url=None)
    app.state.desk, app.state.sessions = application, WebLogonSessions()
    app.include_router(router)
    app.add_api_route("/", lambda: FileResponse(PAGE / "index.html"), include_in_schema=False)
    app.add_api_route("/words.js", lambda: Response(SCRIPT, media_type="text/javascript"), include_in_schema=False)
    app.mount("/page", StaticFiles(directory=PAGE))
    app.add_middleware(TrustedHostMiddleware, allowed_hosts=["127.0.0.1", "localhost"])
    _add_origin_check_and_security_headers(app)
    _add_error_handlers(app)
    return app


def _add_origin_check_and_security_headers(app: FastAPI) -> None:
    @app.middleware("http")
    async def guard(request: Request, call_next: Callable[[Request], Awaitable[Response]]) -> Response:
        origin = request.headers.get("origin")
        if origin and origin.split("://", 1)[-1] != request.headers.get("host"):
            return JSONResponse({"error": {"code": "origin", **_("Request from another origin").as_dict()}}, 403)
        response = await call_next(request)
        response.headers.update({"Content-Security-Policy": CONTENT_SECURITY_POLICY, "Cache-Control": "no-store"})
        return response


def _add_error_handlers(app: FastAPI) -> None:
    @app.exception_handler(BusinessRuleError)
    async def refused(_: Request, error: BusinessRuleError) -> JSONResponse:
        status = 401 if isinstance(error, NotLoggedOn) or error.code == "wrong_password" else 409
        return JSONResponse({"error": error.as_dict()}, status)

    @app.exception_handler(LabError)
    async def broken(_: Request, error: LabError) -> JSONResponse:
        return JSONResponse({"error": {"code": "failed", **error.format_one_line().as_dict()}}, 500)

    @app.exception_handler(Exception)
    async def unexpected(request: Request, error: Exception) -> JSONResponse:
        return await broken(request, wrap_unexpected_error(error))

    @app.exception_handler(RequestValidationError)
    async def invalid(_: Request, error: RequestValidationError) -> JSONResponse:
        text = describe_invalid_field(error.errors()[0])
        return JSONResponse({"error": {"code": "bad_request", **text.as_dict()}}, 422)
