"""The emergency plan, rehearsed: a file for each procedure, a test for each thing that can happen.

The steady state, the workload, healing, the final reads and the checkers surround every test.
See docs/how-to/extending.md.
"""

import pytest

pytest.register_assert_rewrite("tests.rehearsals.support")
