"""Training: a hospital that is really down, and a trainee who puts it right; `lab drill`."""
