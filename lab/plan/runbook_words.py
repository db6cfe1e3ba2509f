"""The fixed texts of a runbook, in both languages."""

from lab.core.text import _
from lab.plan.clause import Condition, Language
from lab.plan.engine_note import CLIENT_PHRASES, NO_RAC, NOTES, SIMULATED

HEADINGS = (_("Trigger"), _("Who"), _("Steps"), _("Check"), _("Back-out"))
MEASURED_TIMES = _("Measured times")
HEAD = _("- Version: {version} · Date: {date} · Approved by: {approved_by}\n- Call: {call}")
DRAFT = _("- This page is a draft until the hospital's DBA has approved it. Signature, date: {}")
STEP = _("### {}: {} ({})")
NO_TRIGGER = _("The plan names no trigger for this procedure: earlier procedures escalate to it.")
UNATTENDED = _("It runs unattended.")
RUN_PLAYBOOK_NOTE = _(
    "To run the whole procedure, type this in the project's directory. It changes nothing until its checks pass, "
    "waits for `done` where a person must act, and says how to continue if it stops half-way."
)
TARGET_NOTES = {
    "servers": _(
        "The commands are for the servers of `{inventory}`. Type each command alone: ssh and curl would read the rest "
        "of a pasted block as their input. "
        "To practise: `lab plan runbook PROCEDURE --on replica`."
    ),
    "replica": _(
        "The commands are for the replica. Its BMCs' passwords are `bmc_passwords` in `.lab/{lab}/secrets.yml`."
    ),
    "drill": _(
        "In a drill, only the steps that your ticket names count. Before you paste a command, see which server it "
        "names. Repairs: `lab drill call SERVER PART`. Departments: `lab drill tell SERVER OTHER`. "
        "The disk array: `lab drill power array off`, and `on`. Backups work on the server that has the database."
    ),
}
CALL = _("lab drill call SERVER PART")
EXAMPLES = _("The values after `-e` are examples: write those of your case.")
ADDED = _("[lab]")
LEGEND = _(
    "{} means: added by the lab, not in the hospital's plan. If a command fails, stop and read Back-out."
).format(ADDED)
NOT_REHEARSED = _("not rehearsed")
REHEARSED = _('Commands without the mark "not rehearsed" were rehearsed only on the replica of the sample hospital.')
EXPECTED = {"retry": _("repeat until it succeeds"), "any": _("only read the answer")}
INSTRUCTIONS = {
    "check": _("Check first: {}"),
    "by_hand": _("By hand: {}"),
    "guarantee": _("Your command must guarantee: {}"),
}
MAY_FAIL = _("go on if it fails")
OTHERWISE = _("{} Otherwise: {}")
READ_BACK_OUT = _("stop, and read Back-out.")
CUTS_POWER = _("**DANGER: what follows cuts the power at once. Check the server's name.**")
DESTROYS = _("**DANGER: what follows deletes data, or cannot be undone. Check the server's name.**")
PLANNED_STOP = {
    "begin": _("Tell the departments that the planned stop begins."),
    "end": _("When the application works again, tell the departments that the planned stop is over."),
}
# With {host}, each server gets a block of its own, so that pasting a block never reaches the wrong server.
CONDITIONS = {
    Condition.FAILED: _("Only if {host} failed:"),
    Condition.SURVIVOR: _("Only if {host} did not fail:"),
    Condition.ACTIVE: _("Only if the database is open on {host}:"),
    Condition.PASSIVE: _("Only if the database is not open on {host}:"),
    Condition.REACHABLE: _("On each server that answers:"),
    Condition.TO_DR: _("Only on the way to the disaster-recovery centre:"),
    Condition.TO_MAIN: _("Only on the way back to the main site:"),
}
IN_EVERY_CASE = _("In every case:")
NO_SERVER = _("no server is described for {}; if you have one, do this there: {}")
NO_COMMAND = _("use your own means in place of the replica's `{}`")
NO_HAND = _("The playbook performs this step, but the plan has no command for it. Write one under `hand`.")
POWER = {"On": _("switch it on by hand"), "Off": _("switch it off by hand")}
SHUT_DOWN = _("shut its operating system down")
AT_CONSOLE = _("at the server's own console")
BMC = _(
    "Each BMC asks for its own password. If curl does not trust its certificate, name your hospital's authority with "
    "`--cacert`; never switch the check off, or an impostor could get the password. A BMC may refuse the "
    "state that a server already has (400 or 409): see the power state on its web page, and go on."
)
OR_PLAYBOOK = _("Or the whole step, with Ansible:")
WHERE = {
    "pc": _("on the PC concerned"),
    "centre": _("at the information centre, where the secret stays"),
    "main": _("on a server that reaches the main database"),
}
EXCLUDED_NOTE = _("Not in this hospital's plan: {why}")
CONFIRM = _("Confirm that the departments can work and that their last entries are there. Note the time of each step.")
NO_BACK_OUT = _("The plan does not describe one yet.")
# What lab/results/report/measurements.py writes; the longest first, since the shorter ones are parts of them.
MEASURED = (
    SIMULATED,
    NO_RAC,
    *NOTES.values(),
    *CLIENT_PHRASES,
    _("operations lost | operations done | date"),
    _("| outage / limit, s |"),
    _("| longest planned stop / limit, s |"),
    _("| both nodes down | fall back to paper |"),
    _("| switchover and back |"),
    _("| full escalation |"),
    _("median, s | longest, s | runs"),
    _("| trigger | target |"),
    _("| none "),
    _("| active |"),
    _("| passive |"),
    _("| pair |"),
    _("| everything |"),
    _("| clause |"),
    _("depends on people"),
    _(" then "),
)


def translate_measured_times_section(measured_times: str, language: Language) -> str:
    """Translate a runbook's "Measured times" section, which is given in English."""
    for phrase in MEASURED:
        measured_times = measured_times.replace(phrase.en, phrase.in_(language))
    return measured_times
