"""Make the simulated staff type the page's commands where they would call a program directly."""

import json
import os
import subprocess
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from lab.provision.hospital import SiteReplica
from lab.replica.docker.execution import CompletedCommand
from lab.sample import centre, program
from lab.sample.centre import SimulatedItDepartment
from lab.sample.pc import SimulatedCashierPc
from tests.replica.printed.typist import ENVIRONMENT, Typist

EXEC = SiteReplica.exec
APPROVE = SimulatedItDepartment.approve_reference_data_on_pcs
PHARMACY_LIST = "/run/by-hand.csv"


def give_staff_the_page(typist: Typist, patch: pytest.MonkeyPatch) -> None:
    """Send the staff's commands, on the servers and on the PCs, through the page until `patch` is undone."""
    patch.setattr(SiteReplica, "exec", lambda *arguments, **options: _run_on_server(typist, *arguments, **options))
    patch.setattr(SimulatedItDepartment, "approve_reference_data_on_pcs", lambda it: _approve(typist, patch, it))
    patch.setattr(SimulatedCashierPc, "close_shift_and_export_offline_sales", lambda pc: _collect(typist, patch, pc))


def _run_on_server(
    typist: Typist, lab: SiteReplica, host: str, argv: Sequence[str], **options: Any
) -> CompletedCommand:
    match argv:
        case ["lab-emergency", "invoice-number", "--cashier", cashier, "--number", number]:
            output = typist.type(typist.take_line("invoice-number", CASHIER=cashier, NUMBER=number))
        case ["lab-failover", "invoice-numbers", *triples]:
            for cashier, number in zip(triples[1::3], triples[2::3], strict=True):
                output = typist.type(typist.take_line("invoice-numbers", CASHIER=cashier, NUMBER=number))
        case ["lab-emergency", "reconcile", "--signed-by", name]:
            EXEC(lab, host, ["tee", PHARMACY_LIST], stdin=options["stdin"])
            output = typist.type(typist.take_line("reconcile", NAME=name, FILE=PHARMACY_LIST))
            EXEC(lab, host, ["rm", PHARMACY_LIST])
        case _:
            return EXEC(lab, host, argv, **options)
    return CompletedCommand(0, output, "")


def _make_home(pc: SimulatedCashierPc) -> str:
    """Return a home folder in which the program finds this PC's data without an option."""
    home = pc.directory.with_suffix(".home")
    if not home.exists():
        home.mkdir()
        (home / ".cashier").symlink_to(pc.directory)
    return str(home)


def _restart_program(typist: Typist, patch: pytest.MonkeyPatch, pc: SimulatedCashierPc) -> None:
    def start(_command: object, **options: Any) -> subprocess.Popen[str]:
        environment = os.environ | ENVIRONMENT | {"HOME": _make_home(pc), "BROWSER": "true"}
        return subprocess.Popen(["bash", "-c", f"exec {typist.take_line('serve')}"], env=environment, **options)

    pc.stop_cashier_program()
    patch.setattr(program, "subprocess", SimpleNamespace(Popen=start, PIPE=subprocess.PIPE))
    pc._program = program.CashierProgram(pc.directory).__enter__()
    pc.log_on()


def _approve(typist: Typist, patch: pytest.MonkeyPatch, department: SimulatedItDepartment) -> str:
    callers = iter(department.pcs)

    def read_out_code(_secret: str, version: int, _day: object) -> str:
        line = typist.take_line("code", NUMBER=int(next(callers).name.removeprefix("PC")), VERSION=version)
        return typist.type(line, folder=department.directory).strip()

    for pc in department.pcs:
        _restart_program(typist, patch, pc)
    (department.directory / "pcs.pub").write_text("\n".join(pc.public for pc in department.pcs))
    patch.setattr(centre, "compute_offline_approval_code", read_out_code)
    return APPROVE(department)


def _collect(typist: Typist, patch: pytest.MonkeyPatch, pc: SimulatedCashierPc) -> bytes:
    file = pc.directory.with_suffix(".usb")
    pc.close_shift_and_batch()
    pc.stop_cashier_program()
    typist.type(typist.take_line("collect", FILE=file), stdin=pc._password, HOME=_make_home(pc))
    patch.setattr(centre, "import_transactions", partial(_import, typist, pc, file))
    return file.read_bytes()


def _import(typist: Typist, pc: SimulatedCashierPc, file: Path, *_unused: object) -> SimpleNamespace:
    lab = typist.context.replica
    line = typist.take_line("import", FILE=file, PRICES="base.data", PROOF=pc.reports[-1], DSN=lab.database.dsn)
    copies = " ".join(f"--invoice {number} {code}" for number, code in pc.copies.items())
    line = line.replace("--invoice NUMBER CODE", copies)
    result = json.loads(typist.type(line, folder=file.parent, HIS_PASSWORD=lab.secrets["his_password"]))
    return SimpleNamespace(**result, totals_match_without_conflicts=result["clean"])
