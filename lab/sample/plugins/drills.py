"""The sample hospital's departments in drills."""

from lab.drills.elsewhere import DrillsPlugin
from lab.sample.drills import departments

PLUGIN = DrillsPlugin(departments)
