"""The whole emergency plan as data, read from the YAML files in and below this folder, and checked.

A site overrides the plan in a folder with the same layout, and excludes clauses in `struck.yml`. The clauses for the
disaster-recovery centre are excluded unless its `site.yml` has `standby: true`.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

from lab.core.digest import short_hash
from lab.core.errors import BadInput, suggest_names
from lab.core.settings import selected_site_folder
from lab.core.suffixes import find_file, list_by_suffix
from lab.core.text import NEWLINE, Text, _
from lab.core.yamlfile import (
    load_yaml_unvalidated,
    read_and_validate_yaml,
    validate_as_type,
)
from lab.plan.clause import STANDBY_SECTION, Clause, Instruction, ManualCommand
from lab.plan.departures import DeparturesFile, read_departures
from lab.plan.files import ClausesFile, ExclusionsFile, ProcedureFile, RolesFile
from lab.plan.guarantees import find_guarantee
from lab.plan.limits import Limits, limits_from_dict
from lab.plan.procedure import EMPTY_TEXT, Procedure
from lab.plan.runbook_words import DESTROYS
from lab.plan.traits import Traits, TraitsFile

PLAN_FOLDER = Path(__file__).parent
NO_STANDBY = _("This hospital has no standby.")


@dataclass(frozen=True)
class EmergencyPlan:
    """The whole emergency plan: all its clauses, procedures and staff roles.

    Attributes:
        hash: A hash of the plan's YAML files, except departures, findings and the lab's traits, which change no rule.
        departures: Where the lab's rehearsals leave the plan's text, by the id of a step or procedure.
        own_departures: The site's entries, which replace those for the same id.
    """

    clauses: dict[str, Clause]
    procedures: dict[str, Procedure]
    roles: dict[str, Text]
    hash: str
    traits_by_pattern: Sequence[tuple[str, Traits]]
    departures: DeparturesFile
    own_departures: DeparturesFile

    def traits(self, name: str) -> Traits:
        """Return the traits of the procedure or clause with this id. For each trait, the last match wins."""
        matches = [traits for pattern, traits in self.traits_by_pattern if fnmatchcase(name, pattern)]
        return Traits(**{key: getattr(traits, key) for traits in matches for key in traits.model_fields_set})

    def clause(self, name: str) -> Clause:
        """Return the clause with this id. Raises BadInput."""
        if name not in self.clauses:
            raise BadInput(_("No clause {!r} in the plan").format(name), todo=_("`lab plan list` names them"))
        return self.clauses[name]

    def clause_texts_by_id(self) -> dict[str, dict[str, str]]:
        """Return each clause's English text (`en`), Chinese text (`zh`) and staff role (`who`), by id.

        The result is stored with a run. Clauses that the hospital has excluded from its plan are omitted.
        """
        return {
            clause.id: {**clause.text.as_dict(), "who": clause.who}
            for clause in self.clauses.values()
            if not clause.struck
        }

    def limits(self, procedure: str, clauses: Iterable[str]) -> Limits:
        """Return the limits, such as the RTO, that a rehearsal of this procedure must meet.

        The default limits are used if the plan has no such procedure. Limits that are defined for one of
        `clauses` override the procedure's limits.
        """
        limits = self.procedures[procedure].limits if procedure in self.procedures else Limits()
        for clause in map(self.clause, clauses):
            if (proof := self.procedures[clause.procedure].proofs.get(clause.id)) and proof.limits:
                limits = limits.with_overrides(proof.limits.model_dump(exclude_unset=True))
        return limits

    def title(self, name: str) -> Text:
        """Return a procedure's title, or the name itself if the plan has no such procedure."""
        return self.procedures[name].title if name in self.procedures else Text(name, name)

    def procedure(self, name: str) -> Procedure:
        """Return the procedure with this id. Raises BadInput."""
        if name not in self.procedures:
            raise BadInput(_("No procedure {!r} in the plan").format(name), todo=suggest_names(name, self.procedures))
        return self.procedures[name]


def read_emergency_plan(source: Path = PLAN_FOLDER, site_plan: Path | None = None) -> EmergencyPlan:
    """Read the base emergency plan from the folder `source`, and apply the hospital's own changes.

    `site_plan` is the folder with these changes. The default is `plan` in the selected hospital's
    configuration folder. Raises BadInput if a file is invalid.
    """
    site = selected_site_folder()
    folder = site_plan or (site / "plan" if site else None)
    return _read_plan_files(
        source, folder if folder and folder.is_dir() else None, not folder or _has_standby(folder.parent)
    )


def read_base_plan() -> EmergencyPlan:
    """Read the plan that comes with the lab, without any site's changes."""
    return _read_plan_files(PLAN_FOLDER, None, True)


def _has_standby(site: Path) -> bool:
    """Return whether a site's site.yml enables the standby database. A plan without that file keeps its standby."""
    site_file = find_file(site / "site.yml")
    return not site_file.is_file() or _read_is_standby_enabled(site_file, site_file.stat().st_mtime_ns)


@cache
def _read_is_standby_enabled(site_file: Path, _mtime_for_cache: int) -> bool:
    try:
        return validate_as_type(bool, load_yaml_unvalidated(site_file, dict[str, str])["standby"])
    except BadInput, KeyError, TypeError:  # the site's loader reports an invalid file
        return False


@cache
def _read_plan_files(source: Path, site_plan: Path | None, has_standby: bool) -> EmergencyPlan:
    sources = [source, site_plan] if site_plan else [source]
    roles = {
        name: value.text
        for path in _find_plan_files(sources, "roles.yml")
        for name, value in read_and_validate_yaml(path, RolesFile).items()
    }
    clauses: dict[str, Clause] = {}
    for folder in sources:
        for name, clause in _read_clauses(folder, roles, is_of_site=folder == site_plan).items():
            clauses[name] = _keep_behaviour(clause, clauses[name]) if name in clauses else clause
    exclusions = _read_clause_exclusion_reasons(site_plan, clauses) if site_plan else {}
    if not has_standby:
        exclusions |= {name: NO_STANDBY for name, clause in clauses.items() if clause.section == STANDBY_SECTION}
    clauses = {name: replace(clause, struck=exclusions.get(name, "")) for name, clause in clauses.items()}
    files = {path.stem: path for path in _find_plan_files(sources, "procedures/*.yml")}
    listed = [_read_procedure(path, clauses, site_plan) for path in files.values()]
    procedures = {procedure.id: procedure for procedure in sorted(listed, key=lambda p: p.order)}
    for clause in clauses.values():
        if clause.procedure not in procedures:
            where = str(site_plan or source)
            raise BadInput(
                _("Clause {} names the missing procedure {!r}").format(clause.id, clause.procedure), where=where
            )
    ordered = {clause.id: clause for procedure in procedures.values() for clause in procedure.clauses}
    traits = [read_and_validate_yaml(path, TraitsFile).items() for path in _find_plan_files(sources, "traits.yml")]
    patterns = [pair for pairs in traits for pair in pairs]
    departures = read_departures(source, {*clauses, *procedures})
    own = read_departures(site_plan, {*clauses, *procedures}) if site_plan else {}
    return EmergencyPlan(ordered, procedures, roles, _hash_plan_files(sources, has_standby), patterns, departures, own)


def _hash_plan_files(sources: Sequence[Path], has_standby: bool) -> str:
    ignored = {sources[0] / "traits.yml", sources[0] / "findings.yml"}
    ignored.update(find_file(folder / "departures.yml") for folder in sources)
    paths = [path for folder in sources for path in _list_all_plan_files(folder) if path not in ignored]
    texts = [path.read_bytes() for path in paths if has_standby or not path.name.startswith(f"{STANDBY_SECTION}-")]
    return short_hash(*texts)


def _list_all_plan_files(folder: Path) -> list[Path]:
    return sorted(path for path in folder.rglob("*") if path.suffix.lower() == ".yml")


def _keep_behaviour(reworded: Clause, original: Clause) -> Clause:
    """Give a site's clause the original's commands and simulated person, where it has none of its own."""
    hand = _add_safeguards(reworded, original) if reworded.has_own_hand else original.hand
    return replace(reworded, hand=hand, person=reworded.person or original.person)


def _add_safeguards(reworded: Clause, original: Clause) -> tuple[ManualCommand | Instruction, ...]:
    """Return a site's own commands for a step, with the check, guarantees and warning of those that they replace."""
    hand: list[ManualCommand | Instruction] = []
    if not reworded.checks:
        hand += original.checks[:1]  # a later check is about the result of the original's commands
    replaced = original.list_commands("servers")
    own = reworded.list_commands("servers")
    printed = {find_guarantee(command.run) for command in own}
    for guarantee in dict.fromkeys(find_guarantee(command.run) for command in replaced):
        if guarantee and guarantee not in printed:
            hand.append(Instruction("guarantee", guarantee, page="servers"))
    if any(command.destructive for command in replaced) and not any(command.destructive for command in own):
        hand.append(Instruction("note", DESTROYS))
    return (*hand, *reworded.hand)


def _find_plan_files(sources: Sequence[Path], pattern: str) -> list[Path]:
    """List the files that match `pattern` in all folders of `sources`.

    The first folder holds the base emergency plan. Raises BadInput if no file in that folder matches.
    """
    files = []
    for source in sources:
        paths = list_by_suffix((source / pattern).parent, ".yml")
        files.append([path for path in paths if path.with_suffix(".yml").match(pattern)])
    if not files[0]:
        raise BadInput(_("The plan catalogue has no files"), where=str(sources[0] / pattern))
    return [path for paths in files for path in paths]


def _read_clauses(source: Path, roles: dict[str, Text], *, is_of_site: bool) -> dict[str, Clause]:
    clauses: dict[str, Clause] = {}
    references: list[tuple[Path, str, str]] = []
    for path in list_by_suffix(source / "clauses", ".yml"):
        file = read_and_validate_yaml(path, ClausesFile, roles)
        references += [(path, entry.id, entry.same_hand_as) for entry in file.clauses if entry.same_hand_as]
        for clause in file.as_clauses(is_of_site=is_of_site):
            if clause.id in clauses:
                raise BadInput(_("Clause {} occurs twice").format(clause.id), where=str(path))
            clauses[clause.id] = clause
    hands = {name: clause.hand for name, clause in clauses.items() if clause.hand}
    for path, name, other in references:
        if other not in hands:
            what = _("`same_hand_as` of {} must name a clause with `hand` in this folder").format(name)
            raise BadInput(what, where=str(path))
        clauses[name] = replace(clauses[name], hand=hands[other], has_own_hand=is_of_site)
    return clauses


def _read_clause_exclusion_reasons(site_plan: Path, clauses: Mapping[str, Clause]) -> dict[str, str]:
    """Read which clauses the hospital excludes from its emergency plan, from the file `struck.yml`.

    Return the reason for each clause id. If the file names a procedure, all its clauses are excluded.
    """
    path = find_file(site_plan / "struck.yml")
    if not path.is_file():
        return {}
    exclusions: dict[str, str] = {}
    for name, reason in read_and_validate_yaml(path, ExclusionsFile).items():
        clause_ids = [clause.id for clause in clauses.values() if name in (clause.id, clause.procedure)]
        if not clause_ids:
            raise BadInput(
                _("{!r} is neither a clause nor a procedure").format(name),
                where=str(path),
                todo=_("`lab plan list` names them"),
            )
        exclusions |= dict.fromkeys(clause_ids, reason)
    return exclusions


def _read_procedure(path: Path, clauses: dict[str, Clause], site_plan: Path | None) -> Procedure:
    file = read_and_validate_yaml(path, ProcedureFile)
    procedure_clauses = tuple(clause for clause in clauses.values() if clause.procedure == file.id)
    if not procedure_clauses:
        raise BadInput(
            _("No clause belongs to the procedure {}").format(file.id), where=str(path), todo=_("Correct its id")
        )
    for name in {*file.checks, *file.proofs} - {clause.id for clause in procedure_clauses}:
        raise BadInput(
            _("`checks` or `proofs` names {!r}, which is not a clause of this procedure").format(name), where=str(path)
        )
    first = file.first if isinstance(file.first, list) else [file.first]
    return Procedure(
        id=file.id,
        order=file.order,
        title=file.title.text,
        first=(NEWLINE + NEWLINE).join(paragraph.text for paragraph in first if paragraph),
        occasion=file.occasion.text if file.occasion else EMPTY_TEXT,
        back_out=file.back_out.text if file.back_out else EMPTY_TEXT,
        clauses=procedure_clauses,
        checks=file.checks,
        proofs=file.proofs,
        limits=limits_from_dict(dict(file.limits or {})),
        own=site_plan,
    )
