"""The steps of `lab verify`, one in each module. `trial.py` says what a step is, and runs them."""
