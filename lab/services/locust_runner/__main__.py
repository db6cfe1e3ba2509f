"""Run the users of `locustfile.py` until standard input is closed.

The arguments are the number of application servers, and the number of users for each of them.
"""

from __future__ import annotations

import locust  # isort: skip  # it must be first, because it patches the standard library for gevent

import logging
import os
import sys
import traceback
from contextlib import suppress
from pathlib import Path
from typing import Any

import gevent
from gevent.monkey import get_original
from locust.argument_parser import get_parser
from locust.env import Environment
from locust.exception import StopUser
from locust.util.load_locustfile import load_locustfile

from .recording import record_all_requests, send_to_lab

# Between two tasks. A longer pause would hide an outage; without a pause, the users would take all CPUs.
MIN_WAIT_S, MAX_WAIT_S = 0.2, 1.0
_next_cookies: dict[int, str] = {}  # by user number: HAProxy's cookie with which the next such user begins


def main(server_count: int, users_per_server: int) -> None:
    """Load the locustfile and run its users. User number N belongs to server number N modulo `server_count`."""
    get_original("_thread", "start_new_thread")(_exit_when_input_ends, ())
    logging.disable()  # Locust's messages quote answers
    record_all_requests(locust.events)
    locust.TaskSet._sleep = lambda tasks, seconds: _finish_task(tasks.user.lab_number, seconds)
    locust.events.user_error.add_listener(_report_task_error)
    try:
        classes = list(load_locustfile(str(Path("locustfile.py").resolve()))[0].values())
    except Exception as error:
        sys.exit(_describe_error(error))
    if not classes:
        sys.exit("locustfile.py has no subclass of HttpUser or FastHttpUser")
    environment = Environment(user_classes=classes, events=locust.events, parsed_options=get_parser([]).parse_args([]))
    environment.events.init.fire(environment=environment, runner=environment.create_local_runner(), web_ui=None)
    environment.events.test_start.fire(environment=environment)
    users = [kind for kind in _choose_user_classes(classes, users_per_server) for _server in range(server_count)]
    send_to_lab(kind="started", users=len(users)).close()
    gevent.joinall([gevent.spawn(_run_user, environment, *user) for user in enumerate(users)], raise_error=True)


def _exit_when_input_ends() -> None:
    os.read(0, 1)
    os._exit(0)


def _choose_user_classes(classes: list[Any], count: int) -> list[Any]:
    """Return a class for each user of one server: every class at least once, and the others by their weights."""
    chosen = [kind for kind in classes for _user in range(kind.fixed_count or bool(kind.weight))]
    weighted = [kind for kind in classes if kind.weight and not kind.fixed_count]
    while weighted and len(chosen) < count:
        chosen.append(min(weighted, key=lambda kind: chosen.count(kind) / kind.weight))
    return chosen


def _run_user(environment: Any, number: int, user_class: Any) -> None:
    """Run one user. If that user stops, for example because the login failed, start a new one."""
    user_class.host = user_class.host or "http://localhost"
    gevent.sleep(number * 0.13 % MAX_WAIT_S)  # so that the users do not all send at the same moment
    while True:
        user = user_class(environment)
        user.lab_number = number
        user.lab_cookie = _next_cookies.pop(number, "")
        with suppress(Exception):  # the event `user_error` has reported it
            user.run()
        with suppress(StopUser):
            _finish_task(number, MIN_WAIT_S)


def _finish_task(user: int, wait_s: float) -> None:
    """Report the task, and wait. Raises StopUser if the lab wants a new user, at another program."""
    with send_to_lab(kind="task", user=user) as channel:
        cookie = channel.recv(1024).decode()
    gevent.sleep(min(max(wait_s, MIN_WAIT_S), MAX_WAIT_S))
    if cookie:
        _next_cookies[user] = cookie
        raise StopUser


def _report_task_error(user_instance: Any, exception: Exception, **_others: Any) -> None:
    user = getattr(user_instance, "user", None) if isinstance(user_instance, locust.TaskSet) else user_instance
    send_to_lab(kind="error", user=getattr(user, "lab_number", 0), error=_describe_error(exception)).close()


def _describe_error(error: Exception) -> str:
    """Return the error's class and its line in the site's files. The message is added only if it quotes no data."""
    frames = [
        frame for frame in traceback.extract_tb(error.__traceback__) if Path.cwd() in Path(frame.filename).parents
    ]
    place = f"{Path(frames[-1].filename).name}:{frames[-1].lineno}: " if frames else ""
    harmless = isinstance(error, ImportError | NameError | AttributeError | FileNotFoundError | SyntaxError)
    return place + type(error).__name__ + (f": {error}" if harmless else "")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
