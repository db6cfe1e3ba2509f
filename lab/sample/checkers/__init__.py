"""The checkers that know the sample hospital's tables, and their reference model."""
