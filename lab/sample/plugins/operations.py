"""The sample hospital's operations."""

from lab.sample.operations import EVERYBODY, PATHS
from lab.workload.areas import OperationsPlugin

PLUGIN = OperationsPlugin(paths=PATHS, common=EVERYBODY)
