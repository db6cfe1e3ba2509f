"""Drills (`lab drill`): a trainee recovers the replica from a simulated outage."""
