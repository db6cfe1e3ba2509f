"""`lab verify`."""

from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

import click

from lab.cli.bilingual import echo, option
from lab.cli.options import Options, add_common_options
from lab.cli.output import repeat_first_line_if_scrolled_away, wrap_prose
from lab.cli.progress import progress
from lab.core.errors import BadInput, LabError
from lab.core.installation import require_checkout
from lab.core.ownership import replace_file
from lab.core.settings import (
    PROJECT,
    LabSettings,
    make_settings,
    merge_ansible_group_variables,
    override_settings,
    selected_site_folder,
)
from lab.core.text import COMMA, NEWLINE, _, local
from lab.core.topology import read_topology
from lab.site.loader import read_site
from lab.site.production import apply_production_inventory, production_timeout_variables
from lab.verify.against.checkouts import temporary_lab_at_commit
from lab.verify.against.edits import EditReader, Reach
from lab.verify.against.git import list_differing_files
from lab.verify.against.pull_request import select_for_pull_request
from lab.verify.against.site_versions import (
    describe_site_difference,
    temporarily_select_site,
    temporary_site_at_commit,
)
from lab.verify.against.versions import compare_versions
from lab.verify.answer.decision import GO, NO_GO
from lab.verify.answer.json_report import format_report_as_json
from lab.verify.answer.page import write_decision_html
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.text_report import format_report_for_terminal
from lab.verify.change.planned import PlannedProductionChange, read_planned_change_file
from lab.verify.selection.impact import (
    plan_rehearsals,
    rehearsals_for_untested_procedures,
    with_needed_standby,
)
from lab.verify.selection.impact_table import STANDBY
from lab.verify.selection.programme import RehearsalPlan
from lab.verify.verification import verify_change

HELP = _("""Tell whether a change is safe, and whether it slows failover.

    CHANGE is a file that says what changes (docs/how-to/verify.md). A new replica gets one fault before the
    change, and all that the change can affect with it. The change is applied and rolled back under load.

    Exit status: 0 go, 1 no-go, 2 cannot tell or bad input.""")
NO_EFFECT = _("NOTHING VERIFIED  these files differ, but no server or rehearsal is affected: {}")


@click.command(help=HELP, epilog="Example: lab verify changes/token-6s.yml --rehearse 3.1-one-node")
@click.argument("change", type=click.Path(path_type=Path), required=False)
@option("--against", metavar="COMMIT", help=_("Compare this checkout, or your site, with a commit."))
@option(
    "--changed-since", metavar="BRANCH", help=_("Verify all that a pull request to this branch changes in your site.")
)
@option("--rehearse", "procedures", multiple=True, metavar="PROCEDURE", help=_("Only this procedure; may be repeated."))
@option("--trigger", metavar="FAULT", help=_("Only rehearsals with this fault."))
@option("--all", "everything", is_flag=True, help=_("Also try every other procedure of the plan once."))
@option("--quick-timeouts", is_flag=True, help=_("Use the lab's cluster time-outs, not production's."))
@option("--keep", is_flag=True, help=_("Leave the replica up until the next comparison or `lab down`."))
@option(
    "--undecided",
    type=click.IntRange(0, 125),
    default=2,
    metavar="STATUS",
    help=_("Exit status for CANNOT TELL, so that CI can warn; a change that cannot be made is always 2."),
)
@add_common_options("kind", "inventory", "json")
def command(
    options: Options, change: Path | None, against: str | None, changed_since: str | None, **choices: Any
) -> int:
    """Test whether a planned change is safe, by rehearsing with it and without it.

    Print the decision and write a report. Return the exit status: 0 for safe, 1 for unsafe, 2 if the
    change cannot be applied, and that of `--undecided` if the result is unclear.
    """
    see, verifier = _("See `lab verify --help`"), Verifier(options, **choices)
    if sum(map(bool, (change, against, changed_since))) != 1:
        raise BadInput(_("Give either a change's file or --against COMMIT or --changed-since BRANCH"), todo=see)
    if verifier.everything and (verifier.procedures or verifier.trigger):
        raise BadInput(_("--all excludes --rehearse and --trigger"), todo=see)
    if changed_since:
        if options.json or not (site := selected_site_folder()):
            raise BadInput(_("--changed-since needs --site, and excludes --json"), todo=see)
        return verifier.verify_pull_request(site, changed_since)
    if change:
        return verifier.verify_change(change)
    return (verifier.compare_site if selected_site_folder() else verifier.compare_checkout)(str(against))


@dataclass(frozen=True)
class Verifier:
    """The options of one `lab verify` command. Each public method prints an answer, and returns its exit status."""

    options: Options
    procedures: tuple[str, ...]
    trigger: str | None
    everything: bool
    quick_timeouts: bool
    keep: bool
    undecided: int

    def verify_pull_request(self, site: Path, target_branch: str) -> int:
        """Compare the site with its base if it differs, and verify each touched change. The worst answer counts."""
        selection = select_for_pull_request(site, target_branch)
        if selection.skipped:
            message = _("NOT VERIFIED  {} is not a valid change, and no change uses it. Correct it, or move it away")
            echo(NEWLINE.join(map(message.format, selection.skipped)))
            return 2
        steps = {str(change): partial(self.verify_change, site / change) for change in selection.changes}
        if selection.site_files:
            steps = {"site": partial(self.compare_site, selection.base), **steps}
        if not steps:
            echo(
                _("NOTHING VERIFIED  the site and its remaining changes are as in {}, apart from documents").format(
                    target_branch
                )
            )
        statuses = []
        for name, step in steps.items():
            if len(steps) > 1:
                click.echo(f"== {name}")
            try:
                statuses.append(step())
            except LabError as error:
                echo(_("NOT VERIFIED  {}").format(error.format_one_line()))
                statuses.append(error.exit_status)
        return next((status for status in (1, 2, self.undecided) if status in statuses), 0)

    def verify_change(self, path: Path) -> int:
        """Apply the change in this file to a new replica, measure its effect, and roll it back."""
        change = read_planned_change_file(path, read_site(selected_site_folder()))
        plan, settings = self._plan_rehearsals(change, self._make_settings(selected_site_folder()))
        with progress(quiet=self.options.json) as say:
            report = verify_change(change, plan, settings, say, keep_replicas=self.keep)
        return self._print_answer(report)

    def compare_checkout(self, commit: str) -> int:
        """Compare this checkout of the lab with one of its commits."""
        require_checkout("--against")
        settings = self._make_settings(None)
        with temporary_lab_at_commit(settings, commit) as base:
            change = PlannedProductionChange(_("this checkout instead of {}").format(commit))
            return self._compare(commit, base, change, settings, settings)

    def compare_site(self, commit: str) -> int:
        """Compare the selected site with its version in a commit of the site's repository."""
        new = self._make_settings(selected_site_folder())
        with temporary_site_at_commit(new, commit) as base:
            try:
                old = self._make_settings(base)
            except BadInput as error:  # this pull request may be the one that adds or repairs the site
                message = _("NOTHING VERIFIED  {} has no valid site to compare with: {}").format(commit, error.what)
                click.echo(local(message), err=self.options.json)
                return self.undecided
            return self._compare(commit, base, describe_site_difference(commit, old, new), old, new)

    def _compare(
        self, commit: str, base: Path, change: PlannedProductionChange, old: LabSettings, new: LabSettings
    ) -> int:
        """Compare two versions of a site or of the lab. `base` is the folder of the older one."""
        paths = list_differing_files(Path(new.site or PROJECT), commit)
        plan, new = self._plan_rehearsals(change, new)
        old = with_needed_standby(old, change, plan.rehearsals)
        if not new.site and any(path.parts[0] == "ansible" and STANDBY in str(path) for path in paths):
            old = new = replace(new, standby=True, keep_standby=True)  # a site's own file says whether it has one
        site = read_site(new.site) if new.site else None
        edits = EditReader(site, base, plan.offered, read_topology(new)).read(paths)
        if edits and not (plan.has_options or self.options.json) and all(item.reach is Reach.NOTHING for item in edits):
            echo(NO_EFFECT.format(COMMA.join(map(str, paths))))
            return 0
        report = ChangeVerificationReport(change, new, plan)
        with progress(quiet=self.options.json) as say:
            compare_versions(report, PROJECT if new.site else base, old, edits, say, keep_replicas=self.keep)
        return self._print_answer(report)

    def _make_settings(self, site: Path | None) -> LabSettings:
        """Return the settings for a replica of this site, with the time-outs of its real servers."""
        options = self.options
        defaults = make_settings(options.load_saved_lab_settings().name, engine=options.engine, size=options.size)
        with temporarily_select_site(site):
            settings = read_site(site).apply_to_settings(defaults)
            timeouts = {} if self.quick_timeouts else production_timeout_variables(options.inventory)
            described = apply_production_inventory(settings, options.inventory)
        variables = merge_ansible_group_variables(settings.variables, timeouts)
        return replace(override_settings(described, engine=options.engine), variables=variables)

    def _plan_rehearsals(
        self, change: PlannedProductionChange, settings: LabSettings
    ) -> tuple[RehearsalPlan, LabSettings]:
        """Return the rehearsals for a change, and the settings with the second site if they need it."""
        plan = plan_rehearsals(change, self.procedures, self.trigger, standby=settings.keep_standby)
        if self.everything:
            plan = replace(plan, once=rehearsals_for_untested_procedures([*plan.fallbacks, *plan.scenarios]))
        return plan, with_needed_standby(settings, change, plan.rehearsals)

    def _print_answer(self, report: ChangeVerificationReport) -> int:
        decision, figures = report.decision, format_report_as_json(report)
        page = write_decision_html(report, read_site(selected_site_folder()).title)
        replace_file(page.with_suffix(".json"), figures + "\n")
        lines = list(format_report_for_terminal(report))
        lines += repeat_first_line_if_scrolled_away(lines)
        lines.append(local(_("{}  for the change board: {}").format(decision.answer, page)))
        click.echo(figures if self.options.json else wrap_prose("\n".join(lines)))
        return {GO: 0, NO_GO: 1}.get(decision.answer, 2 if decision.is_refused else self.undecided)
