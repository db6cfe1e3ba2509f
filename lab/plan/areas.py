"""The plan's two areas, each with its application server, and the probes of their clients."""

from enum import StrEnum

PROBE_PATH = "/health"  # commits one small write
PROBE_INTERVAL_S = 0.08
READ_ATTEMPTS = 3  # of one lookup


class HospitalArea(StrEnum):
    """The part of the hospital that an application server serves."""

    OUTPATIENT = "outpatient"
    INPATIENT = "inpatient"
