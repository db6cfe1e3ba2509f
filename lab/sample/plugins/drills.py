"""The sample hospital's departments in drills."""

from lab.sample.drills import departments
from lab.training.drills.fallback import DrillsPlugin

PLUGIN = DrillsPlugin(departments)
