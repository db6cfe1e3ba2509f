"""controls.csv: from each clause of the plan to the items of each standard, and on to the files that bear on them.

The mapping is our own reading. The dossier's cover says what was read of each standard.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from lab.core.text import Text
from lab.plan.catalogue import read_catalogue
from lab.plan.clause import Clause, Kind
from lab.results.verdict import worst
from lab.training.dossier.exercise import Exercise
from lab.training.dossier.form import file_name
from lab.training.dossier.run_summary import Scene
from lab.training.dossier.words import NONE, cells, cited, listed, words

# What the standards ask of an exercise as a whole, and the forms that answer.
WHOLE = {"planning": "01 02 03 04 05", "training": "06 08", "reports": "07", "results": "09 10", "revision": "11 12"}


def control_rows(exercise: Exercise) -> Iterator[Sequence[object]]:
    """Yield the rows of controls.csv: header, general requirements, and every clause, exercised or not."""
    yield cells(
        Text(
            "clause|text|GB/T 22239-2019|GB/T 38645-2020|GB/T 20988-2025|HIPAA 164.308(a)(7)(ii)|ISO "
            "22301:2019|result of the runs|files",
            "预案条款|内容|GB/T 22239-2019|GB/T 38645-2020|GB/T 20988"
            "-2025|HIPAA 164.308(a)(7)(ii)|ISO 22301:2019|所在场次结"
            "论|文件",
        )
    )
    for topic, numbers in WHOLE.items():
        yield NONE, *cells(words(f"control.{topic}")), NONE, "; ".join(map(file_name, numbers.split()))
    for clause in (clause for clause in read_catalogue().clauses.values() if not clause.struck):
        scenes = [scene for scene in exercise.scenes if _performed(scene, clause)]
        result = (
            words(f"outcome.{worst(scene.outcome for scene in scenes)}")
            if scenes
            else Text("not exercised", "本次未演练")
        )
        files = [f"run/{scene.copy.name}/verdict.json" for scene in scenes] + [file_name("08")] * bool(scenes)
        text = listed(scene.text(clause.id) for scene in scenes) or clause.text
        yield cited(clause.id), text, *cells(words(f"control.{_topic(clause)}")), result, "; ".join(files)


def _performed(scene: Scene, clause: Clause) -> bool:
    if scene.record:
        return scene.record["solved"] and clause.id in scene.owed and clause.id not in scene.record["missed"]
    return clause.id in ([mark.clause for mark in scene.steps] if clause.kind is Kind.STEP else scene.clauses)


def _topic(clause: Clause) -> str:
    checkers = read_catalogue().procedures[clause.procedure].checks.get(clause.id, ())
    if {"proved-backup", "nightly-copy"} & set(checkers):
        return "backup"
    return "recovery" if clause.level == 3 else "emergency"
