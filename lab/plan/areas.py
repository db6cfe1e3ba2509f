"""The plan's two areas, each with its application server, and the requests that their clients send."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from lab.core.plugins import Plugin

PROBE_PATH = "/health"  # commits one small write
PROBE_INTERVAL_S = 0.08
READ_ATTEMPTS = 3  # of one lookup


class HospitalArea(StrEnum):
    """The part of the hospital that an application server serves."""

    OUTPATIENT = "outpatient"
    INPATIENT = "inpatient"


@dataclass(frozen=True)
class BusinessOperationsPlugin(Plugin):
    """The plug-in that lists the sample hospital's business operations, such as registering a patient.

    Attributes:
        paths: For each operation, the URL path to which clients send the POST request.
        common: For each area (outpatient or inpatient), the operations that run for every patient.
    """

    module = "operations"
    paths: Mapping[str, str]
    common: Mapping[HospitalArea, tuple[str, ...]]
