"""The model of traits.yml. Generic code asks for a trait, and never for the id of a procedure or clause."""

from typing import Literal

from pydantic import Field

from lab.core.yamlfile import Count, StrictYamlModel

EngineStep = Literal["export", "import", "standby switchover", "standby failover", "standby reinstate"]
StatedLimit = Literal["", "night_s", "export_s", "copy_s", "import_s"]
AllowedStop = Literal["application", "shutdown", "node-switchover", "site-switchover", "faulty-server-off", "any"]


class Traits(StrictYamlModel):
    """How the lab treats one procedure or clause differently from the others."""

    starts_in_outage: Count = Field(1, description="How often the procedure starts the database in one outage.")
    starts_in_planned_stop: Count = Field(1, description="How often it starts the database in one planned stop.")
    slow_failovers: dict[str, float] = Field({}, description="`rto_s` for these faults, unless the site has its own.")
    application_fails: bool = Field(False, description="The application fails, while the database keeps serving.")
    cluster_reacts: bool = Field(False, description="A drill's self-test waits for the cluster after a wrong action.")
    planned_stops: tuple[AllowedStop, ...] = Field(
        ("application", "node-switchover"), description="The stops in its runbook, which its drills allow by default."
    )
    needs_standby: bool = Field(False, description="Its drills and health checks need the standby.")
    drill_needs: Literal["", "application", "departments", "standby"] = Field("", description="What its drills need.")
    engine_steps: tuple[EngineStep, ...] = Field((), description="It is not rehearsed if one of these has failed.")
    site_script: Literal["", "opening", "merge", "counters"] = Field(
        "", description="The site's script that performs the clause."
    )
    inpatients_wait: Literal["", "emergency", "offline"] = Field("", description="The fallback that they may not use.")
    waits_for_backlog: bool = Field(False, description="Simulated staff confirm it when the clients have caught up.")
    states_limit: StatedLimit = Field("", description="The limit whose default value is in the clause's text.")
    addressed_as: dict[str, str] = Field({}, description="The role under which its clauses also address a department.")
    uses_folder: str = Field("", description="A folder that it depends on, although its playbook does not name it.")
    own_limits: tuple[str, ...] = Field((), description="The time limits that only its own checkers measure.")


TraitsFile = dict[str, Traits]
