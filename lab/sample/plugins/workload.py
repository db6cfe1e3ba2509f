"""The sample hospital's desks in the workload's process."""

from lab.sample.workload.halls import hospital
from lab.workload.hall import WorkloadPlugin

PLUGIN = WorkloadPlugin(hospital)
