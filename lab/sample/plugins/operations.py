"""The sample hospital's operations."""

from lab.plan.areas import OperationsPlugin
from lab.sample.operations import EVERYBODY, PATHS

PLUGIN = OperationsPlugin(paths=PATHS, common=EVERYBODY)
