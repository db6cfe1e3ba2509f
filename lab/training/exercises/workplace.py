"""What an exercise needs to know of a department's desk."""

import unicodedata
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from lab.core.errors import BadInput
from lab.core.plugins import Plugin, find_package, load_plugin
from lab.core.settings import selected_site_folder
from lab.core.text import Text, _
from lab.plan.areas import HospitalArea
from lab.site.site import Site

Values = dict[str, Any]
RunOperation = Callable[[str, Values], Awaitable[Values]]  # operation, request -> answer; raises StepFailed


@dataclass(frozen=True)
class WaitingPatient:
    """A simulated patient. `number` is the patient's sequence number at one service desk."""

    number: int
    name: str
    sex: str
    complaint: str


@dataclass(frozen=True)
class PatientTask:
    """The task that a patient brings to a desk.

    Attributes:
        step: The title of the form on the desk's page.
        fields: The form's labels, and the values to enter.
        path: The path of the request that serves the patient.
        body: That request's body; None for a look-up.
        patient_field: The field of the body that says which patient is meant, such as `patient.name`.
    """

    step: str
    fields: Sequence[tuple[str, object]]
    path: str
    body: Values | None
    patient_field: str

    def is_done_by(self, path: str, body: Values) -> bool:
        """Tell whether a request is this task's, and for this patient."""
        if path != self.path or self.body is None:
            return False
        return self._read_patient(body) == self._read_patient(self.body)

    def _read_patient(self, body: Values) -> str:
        value: Any = body
        for name in self.patient_field.split("."):
            value = value.get(name) if isinstance(value, dict) else None
        return normalise_typed_text(str(value))


def normalise_typed_text(text: str) -> str:
    """Return a typed name or number in half-width capitals, and without spaces."""
    return "".join(unicodedata.normalize("NFKC", text).upper().split())


class DepartmentApplicationInterface(Protocol):
    """The interface to one department's web page and operations in the hospital's application."""

    @property
    def page_path(self) -> str:
        """The URL path of the department's web page in the hospital's application."""

    @property
    def area(self) -> HospitalArea:
        """The department's hospital area (outpatient or inpatient), which selects its application server."""

    @property
    def task(self) -> Text:
        """A short description of the service that this department gives to a patient."""

    def is_readable_path(self, path: str) -> bool:
        """Return whether this department's staff are allowed to send an HTTP GET request to this URL path."""

    def operation_for_path(self, path: str) -> str | None:
        """Return the name of the application operation that an HTTP POST to this URL path performs.

        Return None if this department's web page does not post to the path.
        """

    def fetch_reference_data(self, url: str) -> Values:
        """Fetch staff, schedules and catalogues from the application. Raise httpx.HTTPError on failure."""

    async def prepare_patient_task(
        self, patient: WaitingPatient, reference_data: Values, run_operation: RunOperation
    ) -> PatientTask:
        """Simulate the patient's earlier steps, such as registration, and return the task for this desk.

        `reference_data` is the application's reference data, and `run_operation` runs one operation in the application.
        Raise StepFailed if an operation fails.
        """


@dataclass(frozen=True)
class ExercisesPlugin(Plugin):
    """The plugin with which a site supports exercises.

    Attributes:
        workplaces: Each department's page and operations in the hospital's application.
        injects: A map from each prepared surprise task to the department or role that receives it.
        paths: The URL path of each operation.
    """

    module = "exercises"
    workplaces: Mapping[str, DepartmentApplicationInterface] = field(default_factory=dict)
    injects: Mapping[str, str] = field(default_factory=dict)
    paths: Mapping[str, str] = field(default_factory=dict)


def load_injects() -> Mapping[str, str]:
    """Return the `injects` of the selected site."""
    return load_plugin(ExercisesPlugin, find_package(selected_site_folder())).injects


def load_department_app_interfaces(site: Site) -> Mapping[str, DepartmentApplicationInterface]:
    """Map each hospital department to the object that describes its web page and operations in the application.

    Raise BadInput if the hospital's configuration (`site`) does not support exercises.
    """
    desks = site.load_plugin(ExercisesPlugin).workplaces
    if not desks:
        what = _("An exercise needs the sample hospital's desk pages")
        raise BadInput(what, where=str(site.folder), todo=_("Leave out --site"))
    return desks
