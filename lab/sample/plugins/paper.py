"""The departments that the sample hospital's plan addresses together."""

from lab.plan.paper.pack import PaperPlugin

PLUGIN = PaperPlugin(dict.fromkeys(("laboratory", "imaging", "function-examination"), "departments"))
