"""Run the `lab` command as `python -m lab.cli`."""

import sys

from lab.cli import main

sys.exit(main())
