"""The yearly exercise: a drill in which the departments' own staff work at the desks (docs/how-to/training.md)."""
