"""The sample hospital as the default site."""

from lab.replica.site.site import SitePlugin
from lab.sample.site import SAMPLE

PLUGIN = SitePlugin(SAMPLE)
