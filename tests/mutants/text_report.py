"""The text output of `lab bench mutants`."""

import shlex
from collections.abc import Iterator, Sequence

from lab.core.settings import selected_site_folder
from lab.plan.catalogue import EmergencyPlan
from tests.mutants.mutant import Mutant
from tests.mutants.stored_runner import Result


def lines(results: Sequence[Result], catalogue: EmergencyPlan) -> Iterator[str]:
    """Yield the number of detected mutants, the survivors, and the rehearsals that the others need first."""
    planted = [result for result in results if result.run]
    yield f"{sum(result.killed for result in planted)} of {len(planted)} planted breakages were found"
    for result in planted:
        if not result.killed:
            noticed = f"; failed: {', '.join(result.red)}" if result.red else ""
            mutant = result.mutant
            yield f"survived: {mutant.name}: {mutant.what} {mutant.checker} did not report it{noticed} ({result.run})"
    if missing := [result for result in results if not result.run]:
        first = dict.fromkeys(_rehearsal(result, catalogue) for result in missing)
        yield f"{len(missing)} more need a passed run; first run: {'; '.join(first)}"


def _rehearsal(result: Result, catalogue: EmergencyPlan) -> str:
    """Return the command that rehearses the mutant's procedure."""
    if isinstance(result.mutant, Mutant) and result.mutant.exercise:
        return "lab exercise open FOLDER"
    procedure = catalogue.procedure(result.mutant.procedure)
    site = ["--site", str(selected_site_folder())] if selected_site_folder() else []
    return shlex.join(["lab", *site, "rehearse", procedure.id])
