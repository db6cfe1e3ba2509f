"""The sample hospital's business on the emergency server."""

from lab.sample.emergency.activation import open_emergency
from lab.sample.emergency.commands import invoice_number, money, pharmacy, unmerge
from lab.sample.emergency.merge import merge
from lab.services.emergency.business import EmergencyPlugin

PLUGIN = EmergencyPlugin(
    open=open_emergency,
    merge=merge,
    commands=(invoice_number, unmerge, money, pharmacy),
    bookkeeping=("MERGED_OPERATIONS",),
)
