"""The sample hospital's patients are invented."""

from lab.core.plugins import PrivacyPlugin

PLUGIN = PrivacyPlugin(real_data=False)
