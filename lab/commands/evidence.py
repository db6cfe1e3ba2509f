"""`lab evidence`."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path

import click

from lab.commands.bilingual import echo, option
from lab.commands.check import TRUST
from lab.commands.lab_options import Options, lab_options
from lab.commands.progress import progress
from lab.dossier import choosing, writing
from lab.dossier.due import Freshness
from lab.dossier.verifying import Verification, verify
from lab.dossier.words import LINES, words
from lab.errors import BadInput
from lab.report.table import print_verdicts
from lab.seal.runs import LIMITS_OF_A_SEAL
from lab.seal.signature import own_fingerprint
from lab.settings import PROJECT, chosen_site, replaced
from lab.text import Text, escaped

FOLDER = click.Path(file_okay=False, path_type=Path)
EXISTING = click.Path(file_okay=False, exists=True, path_type=Path)


class WritesByDefault(click.Group):
    """`lab evidence RUN` is `lab evidence write RUN`."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        chosen = {*self.commands, *ctx.help_option_names} & set(args)
        return super().parse_args(ctx, args if chosen else ["write", *args])


@click.group(cls=WritesByDefault, help=words("help.evidence"), epilog="Example: lab evidence --day --lang zh")
def command() -> None:
    pass


@command.command(help=words("help.write"), epilog="Example: lab evidence 3.1-one-node --out dossier")
@click.argument("runs", metavar="[RUN]...", nargs=-1)
@option("--day", is_flag=True, help=Text("All runs of the last day that has any.", "最近一天的全部演练。"))
@option("--date", type=click.DateTime(["%Y-%m-%d"]), help=Text("All runs of this day.", "这一天的全部演练。"))
@option(
    "--out", type=FOLDER, help=Text("A new folder. [default: in runs/evidence]", "新目录。[默认：runs/evidence 下]")
)
@option(
    "--forms",
    type=EXISTING,
    help=Text("Your details and letterhead. [default: forms]", "贵院的信息和信头。[默认：forms]"),
)
@TRUST
@lab_options("json")
def write(
    options: Options,
    runs: tuple[str, ...],
    day: bool,
    date: datetime | None,
    out: Path | None,
    forms: Path | None,
) -> int:
    if runs and (day or date):
        raise BadInput(
            Text("Name runs or a day, not both", "演练和日期只能指定其一"),
            todo=Text("For an earlier day, use --date", "较早的某一天请用 --date"),
        )
    with file_errors(), progress(quiet=options.json) as say:
        chosen = choosing.of_a_day(date.date() if date else None) if day or date else choosing.named(runs)
        fresh = Freshness(replaced(options.new_settings(), engine=chosen[-1].run["engine"]))
        out = out or writing.free_folder(chosen)
        made = writing.write_dossier(chosen, out, forms or own_forms(), fresh, say)
    answer = {"folder": str(out), "pdf": str(out / writing.PDF), "fingerprint": made.signer, "digest": made.digest}
    witness = words("witness", made.signer, made.digest)
    options.show(answer, LINES.join([made.result, witness, LIMITS_OF_A_SEAL, words("written", out, out / writing.PDF)]))
    return 0


@command.command(
    "verify", help=words("help.verify"), epilog="Example: lab evidence verify dossier --fingerprint SHA256:…"
)
@click.argument("folder", type=EXISTING)
@option("--fingerprint", "--digest", "witnessed", multiple=True, help=words("help.witnessed"))
@option("--json", "as_json", is_flag=True, help=Text("Print the answer as JSON.", "以 JSON 输出。"))
def verify_command(folder: Path, witnessed: tuple[str, ...], as_json: bool) -> int:
    with file_errors():
        found = verify(folder.resolve(), witnessed)
    known = bool(witnessed) or found.signer == own_fingerprint()
    if as_json:
        answer = {"intact": not found.problems, "origin_confirmed": known and not found.problems, **vars(found)}
        answer["verdicts"] = [one.as_dict() for one in found.verdicts]
        echo(json.dumps(answer, ensure_ascii=False, indent=1, default=sorted))
    elif found.problems:
        echo(LINES.join([*found.problems, words("verify.failed")]))
    else:
        print_verdicts(found.verdicts)
        echo(LINES.join([*_particulars(found), words("verify.ok" if known else "verify.compare")]))
    return 1 if found.problems else 0


@command.command(help=words("help.init"), epilog="Example: lab evidence init")
@click.argument("folder", type=FOLDER, required=False)
def init(folder: Path | None) -> int:
    with file_errors():
        for path, new in writing.start_forms(folder or own_forms()).items():
            echo((Text("written: ", "已生成：") if new else Text("kept as it is: ", "已存在，未改动：")) + str(path))
    return 0


@contextmanager
def file_errors() -> Iterator[None]:
    """A file that cannot be read or written is bad input."""
    try:
        yield
    except OSError as error:
        todo = Text("Check the path, its permissions and the free space", "请检查路径、权限和剩余空间")
        raise BadInput(Text("A file cannot be read or written", "无法读写文件"), where=str(error), todo=todo) from None


def own_forms() -> Path:
    """Where the hospital keeps its details and its letterhead."""
    return (chosen_site() or PROJECT) / "forms"


def _particulars(found: Verification) -> Iterator[str]:
    for one in found.drills:
        yield words(
            "verify.drill",
            *(escaped(str(one[key])) for key in ("who", "points")),
            words("outcome.pass" if one["passed"] else "outcome.fail"),
        )
    yield words("witness", found.signer, found.digest)
    yield from (words("verify.first", key) for key in sorted(found.first_signers - {found.signer}))
    yield LIMITS_OF_A_SEAL
