"""The sample hospital's staff while the main system is down."""

from lab.rehearsal.hospital import RehearsalPlugin
from lab.sample.desktop_day import DesktopDay
from lab.sample.emergency_day import OutpatientsDay

PLUGIN = RehearsalPlugin(emergency_day=OutpatientsDay, offline_day=DesktopDay)
