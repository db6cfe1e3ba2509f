"""A redundant disk array in userland (plan 3.1.1): mirrored disks, two controllers, multipath on each database server.

Read it bottom-up: `wire`, `block_store` and `disk`, `metadata` and `mirror`, `controller`, `paths` and `export`. It is
installed alone on its servers and imports nothing else from `lab`.
"""
