"""The programs of the outpatient emergency server (plan 3.2.1): nightly copy, activation and merge.

Only a site's SQL statements (`own.py`) or its plug-in (`business.py`) know its tables.
"""
