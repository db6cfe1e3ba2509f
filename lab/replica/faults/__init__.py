"""The faults that can be injected: one file each, with `inject` and `heal`."""
