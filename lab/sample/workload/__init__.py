"""The sample hospital's simulated desks and patients."""
