"""`lab-standby`: the broker that keeps a standby database and changes the roles of the two sites.

It needs only Python's standard library. docs/contracts.md describes the engines' verbs.
"""
