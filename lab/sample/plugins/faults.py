"""The faults of the sample hospital's programs and tables."""

import lab.sample.faults
from lab.replica.faults.catalogue import FaultsPlugin

PLUGIN = FaultsPlugin(lab.sample.faults)
