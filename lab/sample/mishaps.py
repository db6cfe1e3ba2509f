"""Plan 3.2.1 with forbidden commands, a killed activation and merge, and a database failure during the merge."""

import json
import signal
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Thread
from typing import Any

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.core.wait import wait_until
from lab.plan.catalogue import read_emergency_plan
from lab.provision.connections import connect_as_schema_owner
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.health import wait_for_database
from lab.rehearsal.run.people import ManualStepResponder
from lab.rehearsal.run.runbook import Step, Steps
from lab.rehearsal.run.targets import FaultAndTarget, Target
from lab.rehearsal.systems.copies.nightly import ActivatedCopySummary, connect_to_emergency_schema, read_copy_summary
from lab.rehearsal.systems.emergency.day import BATCH, DECLARER, PROCEDURE
from lab.replica.docker.execution import CompletedCommand
from lab.replica.faults.processes import (
    cpu_time_ns,
    list_server_pids,
    read_process_command_line,
    send_signal_to_processes,
)
from lab.replica.playbook import run_playbook
from lab.results.checkers.procedure import AGAIN, BROKEN_OFF, LISTED, REFUSED
from lab.results.details import AttemptDetail
from lab.results.timeline import Kind
from lab.sample.emergency_day import OutpatientSimulation
from lab.services.emergency.business import CALL_TIMEOUT_S

STALE, POWER = FaultAndTarget("stale-copy", Target.EMERGENCY), FaultAndTarget("power-loss", Target.ACTIVE)
IN_THE_MIDDLE = "the merge broken off in the middle"
KILLS = 3
SPLIT = "split"  # the batch of the work on both systems at once
PLACE = "emergency system beside the main one"  # another place in the ledger than that of the day
MERGE = ("merge", "--batch", f"{BATCH}-broken-off", "--group", "3")
HOLD_ROLLS = "SELECT id FROM invoice_rolls FOR UPDATE"  # every charge that is merged moves its roll
# One of those that are still to be raised: they are noted one by one, in the order of their names.
HOLD_SEQUENCE = """
SELECT sequence_name FROM emergency_sequences
WHERE sequence_name = (
    SELECT MIN(sequence_name) FROM emergency_sequences WHERE done = 'N' AND sequence_name > (
        SELECT MIN(sequence_name) FROM emergency_sequences WHERE done = 'N'))
FOR UPDATE"""
HAND_OUT = "SELECT pharmacy_id, drug_id, on_hand FROM stock ORDER BY pharmacy_id, drug_id"
EMPTY_SHELVES = "UPDATE stock SET on_hand = 0"
ARRIVED = "SELECT COUNT(*) FROM merged_operations WHERE batch = :batch"
FILL_SHELF = "UPDATE stock SET on_hand = on_hand + :on_hand WHERE pharmacy_id = :pharmacy AND drug_id = :drug"


@contextmanager
def day_of_mishaps(context: RunContext) -> Iterator[Steps]:
    """Make the mistakes that come before the outage, and yield the steps of 3.2.1 with the other mishaps."""
    with OutpatientSimulation(context) as day:
        wrong, steps = Mishaps(context, day), day.staff_actions_by_clause()
        wrong.while_the_main_system_is_up()
        yield {
            **steps,
            "3.2.1-F": lambda: wrong.declare_and_break_off(steps["3.2.1-F"]),
            "3.2.1-J": lambda: wrong.open_again(steps["3.2.1-J"]),
            "repair": lambda: wrong.merge_in_vain(steps["repair"]),
        }


@dataclass
class Mishaps:
    """Operator errors and failures to inject into the emergency procedure."""

    context: RunContext
    day: OutpatientSimulation
    _last_activity: list[tuple[int, int]] = field(default_factory=list)

    def while_the_main_system_is_up(self) -> None:
        """Try the commands that must be refused while the main system is up, then work on both systems at once."""
        self._attempt("declared while the main system is up", REFUSED, "declare", "--by", DECLARER)
        self._attempt("opened before the declaration", REFUSED, "open")
        self._attempt("closed before the declaration", REFUSED, "close")
        self._split_business()

    def _split_business(self) -> None:
        """Work on both systems, merge, and make a new nightly copy to replace the used one."""
        cards = self._work_on_both_systems()
        result = self._run("merge", "--batch", SPLIT)
        self._record_attempt("split business merged", LISTED, result)
        self.context.record.say(self._check_conflicts(result, cards))
        self.day.server.command("merge", "--batch", f"{SPLIT}-settled", "--settled")
        self.day.record_earlier_emergency_ops()
        if failed := self.day.server.run_nightly_copy("after the split business")["failed"]:
            raise StepFailed(_("The nightly copy after the split business failed"), where=failed)

    def _work_on_both_systems(self) -> list[str]:
        """Serve one new and one known patient on both systems. Return the new cards: [emergency, main]."""
        server, people = self.day.server, self.day.people
        server.command("declare", "--by", DECLARER, "--main-is-up")
        for step in ("empty", "raise-sequences", "open"):
            server.command(step)
        server.start_application()
        emergency, main = (PLACE, server.url), people.main
        number = f"{uuid.uuid4().int % 10**18:018d}"
        person = {"name": "赵同一", "sex": "F", "born_on": "1990-01-01", "id_number": number}
        cards = [str(people.register_patient_on_system(side, patient=person)["card_no"]) for side in (emergency, main)]
        for side in (emergency, main):
            people.register_patient_on_system(side, patient_id=people.desks["patients"][0])
        server.stop_application()
        server.command("close")
        return cards

    def _check_conflicts(self, result: CompletedCommand, cards: list[str]) -> str:
        """Check that the merge reports the duplicate patient and the double payment, and return its messages."""
        merge: dict[str, Any] = json.loads(result.stdout.splitlines()[-1]) if result.stdout.strip() else {}
        conflicts = [
            conflict
            for conflict in merge.get("conflicts", ())
            if conflict["op_key"] == cards[0] and cards[1] in conflict["why"]
        ]
        if not conflicts or not merge.get("noted") or merge.get("new") != 2:
            output = str(merge or result.stderr.strip())[:300]
            raise StepFailed(_("The merge does not list what was done on both systems"), where=output)
        return f"{conflicts[0]['why']}; {merge['noted'][0]['why']}"

    # ---- the opening

    def declare_and_break_off(self, decide: Step) -> str:
        """Check that a stale copy is refused, then declare the emergency and kill the activation several times."""
        server = self.day.server
        self.context.faults.inject(*STALE, kind="loss")
        self._attempt("declared with a stale copy", REFUSED, "declare", "--by", DECLARER)
        self.context.faults.heal(STALE.fault)
        reply = decide()
        server.command("declare", "--by", DECLARER)
        self._attempt("declared twice", AGAIN, "declare", "--by", "somebody else")
        if (who := server.status()["opening"]["who"]) != DECLARER:
            raise StepFailed(_("A second declaration replaced the first"), where=who)
        server.command("empty")
        for number in range(1, KILLS + 1):
            self._kill_while_raising(number, server.status()["opening"]["schema"])
        return reply

    def _kill_while_raising(self, number: int, schema: str) -> None:
        """Kill `raise-sequences` after it has advanced a sequence, but before it records that."""
        name = f"the raising of the sequences killed, {number}"
        with self._blocked_command(
            connect_to_emergency_schema(self.context.replica, schema), HOLD_SEQUENCE, name, "raise-sequences"
        ):
            self._kill("raise-sequences")

    def open_again(self, register: Step) -> str:
        """Perform step J, then try what must be refused while the emergency system is in use."""
        reply = register()
        self._play_again()
        self._attempt("opened twice", REFUSED, "open")
        self._attempt("sequences raised again", REFUSED, "raise-sequences")
        self._attempt("tables emptied again", REFUSED, "empty")
        self._attempt("a night while it is in use", REFUSED, "nightly")
        self._attempt("merged before it is closed", REFUSED, "merge", "--batch", "too-early")
        return reply

    def _play_again(self) -> None:
        """Run the playbook again, as after a crash, and check that it reaches step J without changing anything."""

        def work(request: dict[str, Any]) -> str:
            if request["clause"] == "3.2.1-F":
                return "already declared"
            raise StepFailed(_("Stopped on purpose: the repeated run need go no further"))

        before = self._opened()
        with TemporaryDirectory(prefix="desk-") as folder, ManualStepResponder(Path(folder), work):
            extra = {"human_step_desk": folder, **self.context.runbook.variables}
            log = f"{self.context.record.folder.path.name}-again"
            playbook = read_emergency_plan().procedure(PROCEDURE).playbook
            result = run_playbook(self.context.replica.settings, playbook, extra, check=False, log_name=log)
        stopped_at_j = [task for task in result.failed if task.play.startswith("3.2.1-J ")]
        if not stopped_at_j or self._opened() != before:
            raise StepFailed(_("The playbook cannot be repeated"), where=f"see {result.log}")
        self.context.record.say(_("the playbook was repeated, and opened nothing twice"))

    def _opened(self) -> tuple[dict[str, Any], ActivatedCopySummary]:
        """Return the activation's record, and the copy's sequences and row count."""
        opening = self.day.server.status()["opening"]
        return opening, read_copy_summary(self.context.replica, opening["schema"])

    # ---- the merge

    def merge_in_vain(self, repair: Step) -> str:
        """Interrupt the merge by a kill, a database failure and missing stock; the procedure merges the rest."""
        reply = repair()
        self.day.server.stop_application()
        self.day.server.command("close")
        main = connect_as_schema_owner(self.context.replica)
        with self._blocked_command(main, HOLD_ROLLS, IN_THE_MIDDLE, *MERGE, begun=self._something_arrived):
            self._kill("merge")
        self._fail_main_during_merge()
        self._merge_with_empty_shelves()
        return reply

    @contextmanager
    def _blocked_command(
        self, holder: oracledb.Connection, lock: str, name: str, *args: str, begun: Callable[[], bool] = lambda: True
    ) -> Iterator[None]:
        """Run a `lab-emergency` command until it blocks on the holder's row lock; record it as interrupted."""

        def work() -> None:
            self._record_attempt(name, BROKEN_OFF, self._run(*args, timeout=2 * CALL_TIMEOUT_S))

        working = Thread(target=work, daemon=True)
        try:
            holder.cursor().execute(lock)
            working.start()
            what = _("lab-emergency {} to wait for a row").format(args[0])
            wait_until(lambda: begun() and self._is_blocked(args[0]), 60, what, interval=0.5)
            yield
        finally:
            with suppress(oracledb.Error):  # the database may have failed since
                holder.close()
        working.join(2 * CALL_TIMEOUT_S)
        if working.is_alive():
            raise StepFailed(_("lab-emergency {} neither failed nor finished").format(args[0]))

    def _something_arrived(self) -> bool:
        """Return whether the interrupted merge has written anything to the main database."""
        with connect_as_schema_owner(self.context.replica) as connection, connection.cursor() as cursor:
            cursor.execute(ARRIVED, batch=MERGE[2])
            (count,) = cursor.fetchone() or (0,)
        return bool(count)

    def _is_blocked(self, command: str) -> bool:
        """Return whether the command is running but has done no work since the last call."""
        before, self._last_activity = self._last_activity, [(pid, cpu_time_ns(pid)) for pid in self._processes(command)]
        return bool(before) and before == self._last_activity

    def _processes(self, command: str) -> list[int]:
        pids = list_server_pids(self.context.replica, self.day.server.name)
        return [pid for pid in pids if f"-m lab.services.emergency {command}" in read_process_command_line(pid)]

    def _kill(self, command: str) -> None:
        send_signal_to_processes(self._processes(command), signal.SIGKILL)

    def _fail_main_during_merge(self) -> None:
        (active,) = self.context.faults.resolve(Target.ACTIVE)
        main = connect_as_schema_owner(self.context.replica)
        with self._blocked_command(main, HOLD_ROLLS, IN_THE_MIDDLE, *MERGE, begun=self._something_arrived):
            self.context.faults.inject(*POWER, [active], kind="loss")
        self._reopen_during_merge()
        self.context.faults.heal()
        self.context.replica.container(active).start()  # the application servers stay off until the day is merged
        wait_for_database(self.context.replica)

    def _reopen_during_merge(self) -> None:
        """Reopen the half-merged emergency system, register a patient, and close it again."""
        self._attempt("the day gone on with", AGAIN, "reopen")
        self.day.server.start_application()
        self.day.people.register_patients_on_emergency_system()
        self.day.server.stop_application()
        self.day.server.command("close")

    def _merge_with_empty_shelves(self) -> None:
        """Merge with zero stock, which must report conflicts for a person to resolve."""
        with connect_as_schema_owner(self.context.replica) as connection, connection.cursor() as cursor:
            shelves = cursor.execute(HAND_OUT).fetchall()
            cursor.execute(EMPTY_SHELVES)
            connection.commit()
            result = self._run("merge", "--batch", f"{BATCH}-conflicting")
            self._record_attempt("merged with empty shelves", LISTED, result)
            if result.stdout and not json.loads(result.stdout.splitlines()[-1])["already"]:
                raise StepFailed(
                    _("The merge was interrupted before anything had arrived"), where=_("it must be half-way")
                )
            stock = [{"pharmacy": pharmacy, "drug": drug, "on_hand": number} for pharmacy, drug, number in shelves]
            cursor.executemany(FILL_SHELF, stock)
            connection.commit()

    # ---- attempts

    def _attempt(self, name: str, wanted: str, *args: str) -> None:
        self._record_attempt(name, wanted, self._run(*args))

    def _run(self, *args: str, timeout: float = 60.0) -> CompletedCommand:
        return self.context.replica.exec(self.day.server.name, ["lab-emergency", *args], check=False, timeout=timeout)

    def _record_attempt(self, name: str, wanted: str, result: CompletedCommand) -> None:
        lines = (result.stderr.strip() or result.stdout.strip()).splitlines()
        last = (lines or [""])[-1][:400]
        detail = AttemptDetail(wanted=wanted, status=result.status, said=last)
        self.context.record.add_timeline_entry(Kind.ATTEMPT, self.context.record.now(), detail, name=name)
        self.context.record.say(f"{name}: {last[:150]}")
