"""`python -m tests.oracle_double [NAME=VALUE …]`: build the double with these build arguments, and print its name."""

import sys

from lab.replica.docker.engine import connect
from tests.oracle_double import build_double

print(
    build_double(
        connect(lambda text: print(text, file=sys.stderr)), **dict(word.split("=", 1) for word in sys.argv[1:])
    )
)
