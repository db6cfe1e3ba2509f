"""The watchdog detects a nightly copy that never started, and sends every alarm."""

import json
from dataclasses import asdict, replace
from datetime import timedelta
from pathlib import Path

import pytest
from click.testing import CliRunner

from lab.services.emergency import declaration
from lab.services.emergency.__main__ import cli
from lab.services.emergency.copies import (
    DatabaseCopyCatalog,
    NightlyCopyAlarm,
    read_database_copy_catalog,
    utc_now,
    write_database_copy_catalog,
)
from lab.services.emergency.notification import FILE, read_saved_alarm_message, save_and_send_alarm_message
from lab.services.emergency.settings import EmergencySettings
from lab.services.emergency.watchdog import alarm_if_nightly_copy_missing
from tests.integration.services.emergency.test_nightly import format_settings

from .test_nightly import YESTERDAY, settings_in

ALARM = NightlyCopyAlarm("2026-11-23T03:00:00+00:00", "copy", "The dump did not arrive")


@pytest.fixture
def settings(tmp_path: Path) -> EmergencySettings:
    """Provide settings that write notices to the file `sent`."""
    made = settings_in(tmp_path, notice=("tee", str(tmp_path / "sent")))
    write_database_copy_catalog(made.state, DatabaseCopyCatalog(YESTERDAY))
    return made


def test_a_night_that_never_began_raises_an_alarm_when_its_copy_is_due(
    settings: EmergencySettings, tmp_path: Path
) -> None:
    assert "hours old" in alarm_if_nightly_copy_missing(settings, utc_now())
    copies = read_database_copy_catalog(settings.state)
    assert copies.current == YESTERDAY
    assert copies.alarm is not None
    assert copies.alarm.stage == "watch"
    assert "hours old" in (tmp_path / "sent").read_text()
    assert read_saved_alarm_message(settings.state)


def test_without_any_copy_the_alarm_says_so(settings: EmergencySettings) -> None:
    write_database_copy_catalog(settings.state, DatabaseCopyCatalog())
    assert alarm_if_nightly_copy_missing(settings, utc_now()) == "there is no copy, although one should be ready by now"


def test_a_copy_of_this_night_needs_no_alarm(settings: EmergencySettings, tmp_path: Path) -> None:
    write_database_copy_catalog(
        settings.state, DatabaseCopyCatalog(replace(YESTERDAY, moment=(utc_now() - timedelta(hours=5.9)).isoformat()))
    )
    assert alarm_if_nightly_copy_missing(settings, utc_now()) == ""
    assert read_database_copy_catalog(settings.state).alarm is None
    assert not (tmp_path / "sent").exists()


def test_while_the_emergency_system_is_in_use_no_night_is_missed(settings: EmergencySettings) -> None:
    opening = declaration.EmergencyActivationRecord("COPY1", YESTERDAY.moment, "Zhao", utc_now().isoformat())
    (settings.state / declaration.FILE).write_text(json.dumps(asdict(opening)))
    assert alarm_if_nightly_copy_missing(settings, utc_now()) == ""
    assert read_database_copy_catalog(settings.state).alarm is None


def test_the_alarm_of_a_failed_night_is_kept(settings: EmergencySettings, tmp_path: Path) -> None:
    alarm = replace(ALARM, at=(utc_now() - timedelta(hours=5.9)).isoformat())
    write_database_copy_catalog(settings.state, DatabaseCopyCatalog(YESTERDAY, alarm=alarm))
    assert alarm_if_nightly_copy_missing(settings, utc_now())
    assert read_database_copy_catalog(settings.state).alarm == alarm
    assert not (tmp_path / "sent").exists()


def test_a_night_that_never_began_after_one_that_failed_is_told_too(settings: EmergencySettings) -> None:
    alarm = replace(ALARM, at=(utc_now() - timedelta(hours=24)).isoformat())
    write_database_copy_catalog(settings.state, DatabaseCopyCatalog(YESTERDAY, alarm=alarm))
    alarm_if_nightly_copy_missing(settings, utc_now())
    message = read_database_copy_catalog(settings.state).alarm
    assert message is not None
    assert message.stage == "watch"


@pytest.mark.parametrize("command", [("false",), ("no-such-program",)])
def test_an_undeliverable_notice_is_reported_and_kept(settings: EmergencySettings, command: tuple[str, ...]) -> None:
    save_and_send_alarm_message(replace(settings, notice=command), ALARM)
    assert "The dump did not arrive" in read_saved_alarm_message(settings.state)
    assert f"NOT SENT by {command[0]}" in read_saved_alarm_message(settings.state)
    assert (settings.state / FILE).stat().st_mode & 0o077 == 0


def test_the_command_answers_by_its_exit_status(settings: EmergencySettings, tmp_path: Path) -> None:
    path = tmp_path / "emergency.json"
    path.write_text(format_settings(settings))
    done = CliRunner().invoke(cli, ["--settings", str(path), "watch"])
    assert done.exit_code == 1
    assert "hours old" in json.loads(done.stdout)["missed"]
    shown = CliRunner().invoke(cli, ["--settings", str(path), "status"])
    assert shown.exit_code == 1
    assert "hours old" in json.loads(shown.stdout)["notice"]
