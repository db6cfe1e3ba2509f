"""The sample hospital as the default site."""

from lab.sample.site import SAMPLE
from lab.site.site import SitePlugin

PLUGIN = SitePlugin(SAMPLE)
