"""The sample hospital's departments in drills."""

from lab.sample.drills import prepare_fallback
from lab.training.drills.fallback import DrillsPlugin

PLUGIN = DrillsPlugin(prepare_fallback)
