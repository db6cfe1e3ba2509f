"""Ctrl-C while playbooks run, one of them inside a step of another."""

import signal
from threading import Thread

import pytest

from lab.core.interruption import cancel_other_threads, defer_keyboard_interrupt, handle_termination_as_ctrl_c


def test_ctrl_c_stops_processes_of_other_threads_and_is_reraised() -> None:
    ended: list[bool] = []

    def inside() -> None:
        with defer_keyboard_interrupt() as stop:
            ended.append(stop())

    def ask() -> None:
        thread = Thread(target=inside)
        thread.start()
        thread.join()

    with pytest.raises(KeyboardInterrupt), defer_keyboard_interrupt() as stop:
        ask()
        signal.raise_signal(signal.SIGINT)
        assert stop()
    with cancel_other_threads():
        ask()
    assert ended == [False, True]


def test_an_interrupt_does_not_affect_the_next_playbook() -> None:
    with pytest.raises(KeyboardInterrupt), defer_keyboard_interrupt():
        signal.raise_signal(signal.SIGINT)
    with defer_keyboard_interrupt() as stop:
        assert not stop()


@pytest.mark.parametrize("ctrl_c", [signal.default_int_handler, signal.SIG_IGN], ids=["terminal", "background"])
def test_termination_is_handled_like_ctrl_c(ctrl_c: signal.Handlers) -> None:
    before = {number: signal.getsignal(number) for number in (signal.SIGTERM, signal.SIGINT)}
    try:
        signal.signal(signal.SIGINT, ctrl_c)
        handle_termination_as_ctrl_c()
        with pytest.raises(KeyboardInterrupt):
            signal.raise_signal(signal.SIGTERM)
        with pytest.raises(KeyboardInterrupt), defer_keyboard_interrupt() as stop:
            signal.raise_signal(signal.SIGTERM)
            assert stop()
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)
