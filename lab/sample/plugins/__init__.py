"""What the sample hospital adds to each part of the lab; see `lab.core.plugins`."""
