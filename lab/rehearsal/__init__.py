"""Run rehearsals as pytest tests: the plugin, the fixtures and a run's life cycle."""
