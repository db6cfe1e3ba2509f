"""The sample hospital's operations."""

from lab.plan.areas import OperationsPlugin
from lab.sample.operations import COMMON_OPERATIONS, PATHS

PLUGIN = OperationsPlugin(paths=PATHS, common=COMMON_OPERATIONS)
