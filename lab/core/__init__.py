"""Provide what every package needs: errors, messages, settings, topology, waiting and YAML."""
