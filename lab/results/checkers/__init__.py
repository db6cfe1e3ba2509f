"""The checkers, pure functions of a stored run grouped under six headings, and the judge that runs them."""
