"""A mark carries only the options that its test gives, so that it does not override those of the file."""

from lab import case, rehearses

OPTIONS = {
    "rto": 5,
    "daily": False,
    "label": "cable",
    "needs": "standby",
    "recovers": True,
    "idle": 0,
    "timing": "rac",
    "purpose": "soak",
    "failed_attempts": None,  # for a limit, None is a value
}


def test_a_mark_without_options_has_none() -> None:
    assert rehearses("3.1-one-node").kwargs == {}


def test_each_option_reaches_the_mark_under_its_name() -> None:
    assert rehearses(**OPTIONS).kwargs == OPTIONS
    assert case("freeze", "active", **OPTIONS).marks[0].kwargs == OPTIONS
