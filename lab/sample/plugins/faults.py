"""The faults of the sample hospital's programs and tables."""

import lab.faults.sample
from lab.faults.catalogue import FaultsPlugin

PLUGIN = FaultsPlugin(lab.faults.sample)
