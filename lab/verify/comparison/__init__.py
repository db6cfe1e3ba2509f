"""What the runs show, and how those with the change compare with those without it."""
