"""What the sample hospital has in place of the files of a site's folder."""

from lab.core.text import _
from lab.sample.forms import FORMS
from lab.sample.operations import PATHS
from lab.sample.site import GitCheckoutReleaseFiles, use_inventory_as_it_is
from lab.site.operation import MAX_INTERVAL_S, ClientOperation
from lab.site.site import SitePlugin

PLUGIN = SitePlugin(
    title=_("Sample Hospital"),
    has_schema=True,
    # Its own clients decide when each is sent, and with which body.
    operations=tuple(ClientOperation(name, every=MAX_INTERVAL_S, binds={}) for name in PATHS),
    scripts=("opening", "merge"),
    features=("departments",),
    printed_forms=FORMS,
    releases=GitCheckoutReleaseFiles(),
    configure=use_inventory_as_it_is,
)
