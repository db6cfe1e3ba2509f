"""Describe the emergency plan as data, and make runbooks and paper forms from it."""
