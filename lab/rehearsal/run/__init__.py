"""The core of a run: its scenario, record, faults, clients, runbook and health. It knows no particular system."""
