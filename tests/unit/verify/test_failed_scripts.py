"""A failed script is shown with its own last lines."""

import pytest

from lab.verify.replica.ansible_events import ansible_task_error_message

CLOSED = "Shared connection to hospital-dbserver-a closed.\r\n"


@pytest.mark.parametrize(
    ("stdout", "stderr", "expected"),
    [
        ("1\r\n2\r\n3\r\n4\r\n\r\n5\r\nno space left\r\n", CLOSED, "2 | 3 | 4 | 5 | no space left"),
        ("", CLOSED, "non-zero return code"),
        ("the wallet is closed\n", "", "the wallet is closed"),
        ("step 1\n", "cp: no such file\ngiving up", "cp: no such file | giving up | step 1"),
        ("no space left\n", "1\n2\n3\n4\n5\n6", "2 | 3 | 4 | 5 | 6 | no space left"),
        ("+ sqlplus his/Winter26\r\nbad number 13812345678\r\n", CLOSED, "+ sqlplus his/*** | bad number ***"),
        ("ALTER USER his IDENTIFIED BY\r\nWinter26;\r\n2\r\n3\r\n4\r\n5\r\n", CLOSED, "***; | 2 | 3 | 4 | 5"),
    ],
    ids=["terminal", "silent", "only-stdout", "both-streams", "many-warnings", "secrets", "secret-at-the-cut"],
)
def test_the_last_lines_are_shown_masked(stdout, stderr, expected):
    result = {"rc": 1, "stdout": stdout, "stderr": stderr, "msg": "non-zero return code"}
    assert ansible_task_error_message({"event": "runner_on_failed", "event_data": {"res": result}}) == expected
