"""What the checkers, the reports and the drills all compute from a run: attempts, outages and their phases."""
