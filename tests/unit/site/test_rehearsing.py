"""Which of the plan's rehearsals a custom site can have, and within which limits."""

from dataclasses import replace

import pytest

from lab.core.errors import BadInput
from lab.core.text import Language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.limits import Limits
from lab.plan.paper.forms import generate_form_serial_numbers
from lab.plan.paper.pack import list_department_duties, read_serial_numbers, render_department_forms_pdf
from lab.rehearsal.suites.session import collect_rehearsals
from lab.sample.operations import PATHS
from lab.site.loader import read_site
from lab.site.scaffold import EXAMPLE
from lab.training.drills.course import supported_drills
from lab.training.drills.drill import get_drill_by_name
from lab.training.drills.session import build_drill_scenario
from tests.sample_site import SAMPLE

SITE = replace(read_site(EXAMPLE), limits={"rto_s": 7.0})


def test_a_rehearsal_has_the_sites_clients_limits_and_checks() -> None:
    limits = SITE.limits_with_site_overrides(Limits())
    assert limits.servers == ("database",)
    assert limits.operations == ("hire", "transfer")
    assert limits.rto_s == 7
    assert SITE.testinfra_folder == SITE.folder / "checks"


def test_the_default_site_is_the_sample() -> None:
    assert read_site(None).package == "lab.sample"
    assert SAMPLE.limits_with_site_overrides(Limits()) == Limits(operations=tuple(PATHS))


def test_manual_recovery_uses_the_plans_time_limit() -> None:
    assert SITE.limits_with_site_overrides(read_emergency_plan().procedure("3.1-both-nodes").limits).rto_s == 300


def test_sample_specific_rehearsals_are_omitted() -> None:
    triggers = {scenario.trigger for scenario in collect_rehearsals(EXAMPLE)}
    assert "failed copies" in triggers
    assert not triggers & {"mishaps", "full escalation", "error-ce00"}
    assert SITE.supports_fault("dump-damaged")
    assert not SITE.supports_fault("schema-changed")


def test_without_an_operation_for_it_there_is_no_day_on_paper() -> None:
    without = replace(SITE, operations=tuple(replace(operation, paper="") for operation in SITE.operations))
    assert SITE.features - without.features == {"paper"}


def test_the_default_suite_has_the_remaining_rehearsals() -> None:
    performed = {clause for scenario in collect_rehearsals(EXAMPLE) if scenario.daily for clause in scenario.clauses}
    clauses = read_emergency_plan(site_plan=EXAMPLE / "plan").clauses.values()
    needs_application = "3.1.2-appservers"
    assert performed == {clause.id for clause in clauses if not clause.struck and clause.procedure != needs_application}


def test_a_drill_is_practised_with_the_sites_clients() -> None:
    scenario = build_drill_scenario(get_drill_by_name("blue-screen"), SITE)
    assert scenario.limits.servers == ("database",)
    assert scenario.limits.rto_s > 3600


def test_drills_about_the_samples_application_are_left_out() -> None:
    offered = {drill.id for drill in supported_drills(SITE)}
    assert (
        {"blue-screen", "both-dark", "red-lamp", "closed-door", "locked-out"}
        <= offered
        < {drill.id for drill in supported_drills(SAMPLE)}
    )
    assert not offered & {"eight-digits", "pen-and-paper", "hotfix", "leaking"}
    with pytest.raises(BadInput, match="sample hospital's departments"):
        build_drill_scenario(get_drill_by_name("eight-digits"), SITE)


def test_the_forms_of_a_role_have_the_binds_of_its_operations() -> None:
    ((role, (form,)),) = SITE.paper_forms_by_role.items()
    assert (role, form.title.en) == ("registration", "hire")
    assert [field.en for field in form.fields] == ["name", "department"]
    plan = read_emergency_plan(site_plan=EXAMPLE / "plan")
    card = [clause.id for clause in list_department_duties(plan, role, SITE.paper_forms_by_role)]
    assert {"3.3.1-B", "3.3.1-H"} <= set(card)
    pack = read_serial_numbers(
        render_department_forms_pdf(plan, role, Language.EN, outage_hours=1, forms=SITE.paper_forms_by_role)
    )
    assert pack == {"A": generate_form_serial_numbers(form, role, 1, forms=SITE.paper_forms_by_role)}
