"""The outpatient emergency server's own programs (plan 3.2.1): opening it, and carrying its day into the main database.

A site's tables are known only to its statements (`own.py`) or to its plug-in (`business.py`).
"""
