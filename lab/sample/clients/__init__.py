"""The sample hospital's simulated clients and patients."""
