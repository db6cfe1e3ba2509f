"""The exercise's listening socket, and the thread that runs its event loop."""

import asyncio
import socket
import threading
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress

import uvicorn

from lab.core.errors import MachineNotReady, TimedOut
from lab.core.settings import listen_address
from lab.core.text import _
from lab.core.wait import deliberate_sleep_async, wait_until
from lab.rehearsal.runner import RunResult
from lab.results.timeline import Kind
from lab.training.exercises.coordinator import ExerciseCoordinator
from lab.training.exercises.folder import FILE, ExerciseFolder
from lab.training.exercises.gateway import ExerciseWebGateway
from lab.training.exercises.listener import ConnectionLimitingSocket
from lab.training.exercises.programme import ParticipantRole

Work = Callable[[threading.Event], Awaitable[object]]  # lasts until the event is set
RESULT_S = 12  # longer than a page waits for an answer before it asks again
SHUTDOWN_GRACE_S = 8  # seconds for requests that are under way at the end


def bind_web_server_socket(folder: ExerciseFolder) -> ConnectionLimitingSocket:
    """Return a socket that is bound to the IP address and port of the exercise's web server.

    The socket is not listening yet. Raise MachineNotReady if the address or port cannot be used.
    """
    programme, listener = folder.programme, ConnectionLimitingSocket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    try:
        listener.bind((listen_address(programme.address), programme.port))
    except OSError as error:
        listener.close()
        todo = _("Change `address` or `port` in {}, and run `lab exercise print`")
        what = _("The exercise cannot be served at {}").format(programme.url)
        raise MachineNotReady(what, where=str(error.strerror), todo=todo.format(folder.path / FILE)) from None
    return listener


@contextmanager
def serve_exercise_pages(coordinator: ExerciseCoordinator, folder: ExerciseFolder) -> Iterator[ExerciseWebGateway]:
    """Run the exercise's HTTPS server in a background thread while the `with` block runs."""
    codes = {seat: folder.participant_sign_in_code(seat) for seat in folder.programme.seats}
    gateway = ExerciseWebGateway(coordinator, codes)
    with _serve(gateway, folder, coordinator):
        yield gateway


def show_result(gateway: ExerciseWebGateway, folder: ExerciseFolder, result: RunResult) -> None:
    """Serve once more, until the big screens and the instructor have the result, or for RESULT_S.

    Their pages still ask for news. The result is stored already, so a port that was taken meanwhile is no error.
    """
    gateway.result, exercise = result, gateway.coordinator.exercise
    seats = (seat for seat in gateway.codes if seat.role in (ParticipantRole.SCREEN, ParticipantRole.INSTRUCTOR))
    waiting = {seat for seat in seats if exercise.has_timeline_mark(Kind.JOINED, seat)}
    with suppress(MachineNotReady, TimedOut), _serve(gateway, folder, None):
        wait_until(lambda: waiting <= gateway.informed, RESULT_S, _("the big screen to show the result"))


@contextmanager
def _serve(
    gateway: ExerciseWebGateway, folder: ExerciseFolder, coordinator: ExerciseCoordinator | None
) -> Iterator[None]:
    app = gateway.create_web_app()
    certificate, bound = folder.certificate(), bind_web_server_socket(folder)
    server = uvicorn.Server(
        uvicorn.Config(
            bound.wrap_app_to_extend_connection_timeout(app),
            ssl_certfile=certificate,
            log_level="error",
            access_log=False,  # it would hold the codes
            server_header=False,
            proxy_headers=False,
            ws="none",
            timeout_graceful_shutdown=SHUTDOWN_GRACE_S,
        )
    )

    async def serve(stop_event: threading.Event) -> None:
        task = asyncio.create_task(server.serve([bound]))
        while not stop_event.is_set() and not task.done():
            bound.close_expired_connections()
            await deliberate_sleep_async(0.1)
        server.should_exit = True
        await task

    with bound, run_in_background_event_loop(coordinator, serve):
        wait_until(lambda: server.started, 60, _("the exercise's web server to start"))
        yield


@contextmanager
def run_in_background_event_loop(coordinator: ExerciseCoordinator | None, work: Work) -> Iterator[None]:
    """Run the async function `work` in a background thread while the `with` block runs.

    Afterwards, tell `work` to stop, shut down the coordinator if there is one, and re-raise any error from `work`.
    """
    over = threading.Event()

    async def main() -> None:
        try:
            await work(over)
        finally:
            if coordinator:
                coordinator.close()
                await coordinator.shut_down()

    with ThreadPoolExecutor(1, "hall") as pool:
        ended = pool.submit(asyncio.run, main())
        try:
            yield
        finally:
            over.set()
            ended.result()
