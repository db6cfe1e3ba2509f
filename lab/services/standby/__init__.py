"""`lab-standby`: the broker that keeps a standby database and changes the roles of the two sites.

It needs only Python's standard library. docs/design/contracts.md describes its commands and the engines' verbs.
"""
