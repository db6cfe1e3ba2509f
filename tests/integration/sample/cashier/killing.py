"""Kill -9 at random moments while charging: `python -m tests.integration.sample.cashier.killing --rounds 200`.

A process charges and prints as fast as it can and says what was acknowledged; it is killed at a random moment; the
next one must find every acknowledged sale under its number, and goes on. A sale whose answer was never heard is asked
for again."""

import json
import random
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

import click

from lab.sample.cashier.desk import CashierApplication
from lab.sample.cashier.print_jobs import SaveToFolderPrinter
from lab.sample.cashier.shifts import require_shift
from tests.unit.sample.cashier.world import LI, PASSWORD, World, sale


@dataclass
class Tally:
    """Acknowledged keys with their invoice numbers, and printed pages."""

    rounds: int = 0
    acknowledged: dict[str, int] = field(default_factory=dict)
    asked_again: int = 0
    problems: list[str] = field(default_factory=list)


def charge_for_ever(directory: Path, first: int) -> None:
    """Charge and print forever in the child process, reporting each acknowledged sale."""
    desk = CashierApplication(directory, SaveToFolderPrinter(directory / "printed"))
    desk.log_on("li", PASSWORD)
    parts, number = desk.get_services_or_raise_if_locked(), first
    desk.preload_pdf_library()  # the moments to be killed in are those of charging and printing, not of loading
    while True:
        wanted = sale(number, require_shift(parts.store, LI).next_no)
        print(f"asking {wanted.key}", flush=True)
        record = parts.sales_service.charge(LI, wanted)
        print(f"charged {wanted.key} {record['invoice_no']}", flush=True)
        parts.printing.print_pending_invoice(record["op_key"])
        number += 1


def kill_rounds(world: World, rounds: int, seed: int) -> Tally:
    """Kill the program repeatedly and collect inconsistencies in `problems`."""
    dice, tally = random.Random(seed), Tally()
    desk = world.ready(5001)
    desk.close()
    waiting = 0
    for _ in range(rounds):
        lines = _one_round(world.directory, waiting, 0.002 + dice.random() * 0.4, tally)
        tally.rounds += 1
        waiting = max(waiting, *(int(line.split()[1].split("-")[1]) for line in lines))
        look_after(world, tally, lines)
    return tally


def _one_round(directory: Path, first: int, seconds: float, tally: Tally) -> list[str]:
    command = [
        sys.executable,
        "-m",
        "tests.integration.sample.cashier.killing",
        "--charge",
        str(directory),
        "--first",
        str(first),
    ]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as child:
        assert child.stdout
        lines = [child.stdout.readline()]
        try:
            child.wait(seconds)
        except subprocess.TimeoutExpired:
            child.kill()
        lines += child.stdout.readlines()
    whole = [line for line in lines if line.endswith("\n")]
    if not whole:
        tally.problems.append("the program did not come back")
    for _, key, number in (line.split() for line in whole if line.startswith("charged")):
        if tally.acknowledged.setdefault(key, int(number)) != int(number):
            tally.problems.append(f"{key} has two numbers")
    return whole or [f"asking key-{first:08d}\n"]


def look_after(world: World, tally: Tally, lines: list[str]) -> None:
    """Compare the store after a kill with the acknowledged sales.

    lines: the last round's; problems go into the tally.
    """
    desk = world.desk()
    desk.log_on("li", PASSWORD)
    store = desk.get_services_or_raise_if_locked().store
    kept = {json.loads(row[0])["op_key"][12:]: row[1] for row in store.rows("SELECT record, invoice_no FROM sale")}
    lost = [key for key, number in tally.acknowledged.items() if kept.get(key) != number]
    tally.problems += [f"{key} was acknowledged and is lost" for key in lost]
    twice = [number for number, times in Counter(kept.values()).items() if times > 1]
    numbers = sorted(kept.values())
    if twice or numbers != list(range(5001, 5001 + len(numbers))):
        tally.problems.append(f"numbers twice {twice}, or not in a row")
    tally.problems += desk.get_services_or_raise_if_locked().audit.find_tampering()
    tally.asked_again += lines[-1].startswith("asking") and lines[-1].split()[1] in kept
    _answer_jobs(desk)
    desk.close()


def _answer_jobs(desk: CashierApplication) -> None:
    """Resolve each interrupted print job as a cashier would, by checking the paper."""
    printing = desk.get_services_or_raise_if_locked().printing
    for job in printing.unprinted_jobs():
        if job.state == "sending":
            printing.resolve_interrupted_job("li", job.id, was_printed=False)


def originals(world: World) -> Counter[str]:
    """Return how often each number came out of the printer as an original."""
    return Counter(path.stem for path in (world.directory / "printed").glob("*.pdf") if "-reprint" not in path.stem)


@click.command()
@click.option("--rounds", default=200)
@click.option("--seed", default=1)
@click.option("--charge", type=click.Path(path_type=Path), help="Be the child that is killed.")
@click.option("--first", default=0)
def main(rounds: int, seed: int, charge: Path | None, first: int) -> None:
    """Run the kill rounds and print the totals."""
    if charge:
        charge_for_ever(charge, first)
    with tempfile.TemporaryDirectory() as directory:
        world = World(Path(directory))
        tally = kill_rounds(world, rounds, seed)
        click.echo(
            f"{tally.rounds} kills, {len(tally.acknowledged)} acknowledged, {tally.asked_again} kept unheard, "
            f"{sum(originals(world).values())} originals, problems: {tally.problems or 'none'}"
        )
    sys.exit(1 if tally.problems else 0)


if __name__ == "__main__":
    main()
