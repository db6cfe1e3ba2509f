"""Alarm notices, which are saved in a file and sent with the hospital's notification command."""

from __future__ import annotations

import subprocess
from pathlib import Path

from lab.services.emergency.copies import NightlyCopyAlarm, write_state_file
from lab.services.emergency.settings import EmergencySettings

FILE = "notice.txt"
SEND_TIMEOUT_S = 30.0
TEXT = """Emergency server: the nightly copy has a problem / 应急服务器：夜间拷贝异常
at {at} (UTC), stage {stage}: {why}
The previous copy is still in use; `lab-emergency status` shows its age.
当前仍使用之前的副本，其时间见 lab-emergency status。
"""
WARNING_TITLE = "Emergency server: the new copy has fewer rows / 应急服务器：新副本的行数减少"


def save_and_send_alarm_message(settings: EmergencySettings, alarm: NightlyCopyAlarm) -> None:
    """Save and send an alarm notice. If sending fails, add that to the saved notice instead of raising."""
    _save_and_send(settings, TEXT.format(at=alarm.at, stage=alarm.stage, why=alarm.why))


def save_and_send_warnings(settings: EmergencySettings, warnings: list[str]) -> None:
    """Save and send a notice about tables that have lost rows, in the same way as an alarm."""
    _save_and_send(settings, "\n".join([WARNING_TITLE, *warnings, ""]))


def _save_and_send(settings: EmergencySettings, text: str) -> None:
    write_state_file(settings.state / FILE, text)
    if settings.notice and (failure := _run_notification_command(settings.notice, text)):
        write_state_file(settings.state / FILE, f"{text}NOT SENT by {settings.notice[0]}: {failure}\n")


def read_saved_alarm_message(state_folder: Path) -> str:
    """Return the last alarm notice; empty if there is none."""
    try:
        return (state_folder / FILE).read_text(encoding="utf-8")
    except OSError:
        return ""


def delete_saved_alarm_message(state_folder: Path) -> None:
    """Delete the saved alarm notice."""
    (state_folder / FILE).unlink(missing_ok=True)


def _run_notification_command(command: tuple[str, ...], text: str) -> str:
    """Pipe the text to the notification command. Return the error message, or an empty string on success."""
    try:
        result = subprocess.run(command, input=text, errors="replace", capture_output=True, timeout=SEND_TIMEOUT_S)
    except (OSError, subprocess.TimeoutExpired) as error:
        return str(error)
    return f"exit status {result.returncode}: {result.stderr.strip()[-200:]}" if result.returncode else ""
