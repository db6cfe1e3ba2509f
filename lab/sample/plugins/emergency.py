"""The sample hospital's business on the emergency server."""

from lab.emergency.business import EmergencyPlugin
from lab.sample.emergency.commands import invoice_number, money, pharmacy, unmerge
from lab.sample.emergency.merging import merge
from lab.sample.emergency.opening import open_emergency

PLUGIN = EmergencyPlugin(
    open=open_emergency,
    merge=merge,
    commands=(invoice_number, unmerge, money, pharmacy),
    bookkeeping=("MERGED_OPERATIONS",),
)
