"""`lab bench commits`: what a pull request's job answers to each of the patches in commits/.

A patch begins with a header like an e-mail's. `Harm` and `Proof` say what it breaks, and which rehearsal has shown
that. The patches were written without a look at how `lab verify` chooses. `Held-back` ones first ran after the repairs.
"""

import email
import json
import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from statistics import median

from lab.core.settings import PROJECT, state_root_folder
from lab.verify.against.git import run_git
from tests.own_servers_site import write_site

FOLDER = Path(__file__).with_name("commits")
ANSWERS = FOLDER / "answers.json"  # for each patch, its first answer and its newest
AUTHOR = ("-c", "user.name=Benchmark", "-c", "user.email=benchmark@example.org")


@dataclass(frozen=True)
class Patch:
    path: Path
    edit: str
    is_of_site: bool
    is_harmful: bool
    is_held_back: bool
    files: list[str]


@dataclass(frozen=True)
class Answer:
    decision: str
    names_file: bool
    minutes: float

    def is_right(self, patch: Patch) -> bool:
        return self.decision == "NO-GO" and self.names_file if patch.is_harmful else self.decision == "GO"

    def describe(self, patch: Patch) -> str:
        text = "NO-GO, without its file" if self.decision == "NO-GO" and not self.names_file else self.decision
        return text if self.is_right(patch) else f"**{text}**"


def read_patches() -> list[Patch]:
    patches = []
    for path in sorted(FOLDER.glob("*.patch")):
        text = path.read_text(encoding="utf-8")
        head = email.message_from_string(text)
        files = re.findall(r"(?m)^\+\+\+ b/(\S+)", text)
        patches.append(
            Patch(path, head["Edit"], head["Repository"] == "site", "Harm" in head, "Held-back" in head, files)
        )
    return patches


def commit_patch(patch: Patch, folder: Path) -> None:
    """Make a repository in `folder` whose last commit is the patch. The lab's is a clone of this one's HEAD."""
    if patch.is_of_site:
        shutil.copytree(FOLDER / "site", write_site(folder), dirs_exist_ok=True)
        run_git(folder, "init", "-q")
        run_git(folder, "add", ".")
        run_git(folder, *AUTHOR, "commit", "-qm", "As in production")
    else:
        run_git(PROJECT, "clone", "-q", "--shared", str(PROJECT), str(folder))
    run_git(folder, "apply", "--index", str(patch.path))
    run_git(folder, *AUTHOR, "commit", "-qm", patch.edit)


def judge(patch: Patch) -> Answer:
    """Commit the patch, and run the command of its pipeline. The runs stay in the state folder."""
    folder, runs = state_root_folder() / "bench-commit", state_root_folder() / "bench-runs" / patch.path.stem
    for place in (folder, runs):
        shutil.rmtree(place, ignore_errors=True)
    commit_patch(patch, folder)
    code = PROJECT if patch.is_of_site else folder
    environment = os.environ | {
        "PYTHONPATH": f"{code}:{code}/lab/standin/src",
        "LAB_STATE": str(state_root_folder()),
        "LAB_RUNS": str(runs),
        "LAB_SITE": str(folder) if patch.is_of_site else "",
        "LAB_NAME": "site-commit" if patch.is_of_site else "lab-commit",
        "LAB_LANG": "en",
    }
    command = [sys.executable, "-P", "-m", "lab.cli", "verify", "--changed-since" if patch.is_of_site else "--against"]
    begin = time.monotonic()
    subprocess.run([*command, "HEAD~"], cwd=folder, env=environment, stdout=sys.stderr, check=False)
    minutes = round((time.monotonic() - begin) / 60, 1)
    shutil.rmtree(folder)
    for file in runs.glob("verify/*/decision.json"):
        values = json.loads(file.read_text())
        return Answer(values["decision"], any(name in " ".join(values["reasons"]) for name in patch.files), minutes)
    return Answer("no answer", False, minutes)


def read_answers() -> dict[str, list[Answer]]:
    stored = json.loads(ANSWERS.read_text()) if ANSWERS.exists() else {}
    return {name: [Answer(**values) for values in answers] for name, answers in stored.items()}


def store_answer(patch: Patch, answer: Answer) -> None:
    answers = read_answers()
    answers[patch.path.stem] = [*answers.get(patch.path.stem, ())[:1], answer]
    plain = {name: [*map(asdict, answers[name])] for name in sorted(answers)}
    ANSWERS.write_text(json.dumps(plain, indent=1) + "\n")


def format_section(patches: Sequence[Patch], answers: dict[str, list[Answer]]) -> str:
    """Return the sums and the table as Markdown. A wrong answer is bold."""
    judged = [(patch, answers[patch.path.stem]) for patch in patches if patch.path.stem in answers]
    harmful = [(patch, its[-1]) for patch, its in judged if patch.is_harmful]
    harmless = [(patch, its[-1]) for patch, its in judged if not patch.is_harmful]
    caught, passed = (sum(answer.is_right(patch) for patch, answer in kind) for kind in (harmful, harmless))
    missed = sum(answer.decision == "GO" for _patch, answer in harmful)
    lines = [
        f"Of {len(harmful)} harmful commits, {caught} got NO-GO with their file named, and {missed} got GO. "
        f"Of {len(harmless)} harmless ones, {passed} got GO.",
        f"The median answer took {median(its[-1].minutes for _patch, its in judged):.1f} minutes."
        + (f" {len(patches) - len(judged)} commits have not run." if len(judged) < len(patches) else ""),
        "",
        "| commit | harmful | first round | answer | minutes |",
        "|---|---|---|---|---|",
    ]
    for patch, its in sorted(judged, key=lambda pair: not pair[0].is_harmful):
        first = its[0].describe(patch) + " (held back)" * patch.is_held_back
        cells = (
            f"{patch.path.stem}: {patch.edit}",
            "yes" if patch.is_harmful else "no",
            first,
            its[-1].describe(patch),
        )
        lines.append(f"| {' | '.join(cells)} | {its[-1].minutes:.1f} |")
    return "\n".join(lines)
