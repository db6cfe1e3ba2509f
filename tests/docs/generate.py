"""Renew every generated file that needs neither a replica nor a network: `make generate`.

Tests with the mark `style`, which `make lint` runs, fail while one of these files is out of date.
"""

import os
import runpy

from lab.cli import main
from lab.core.settings import PROJECT
from lab.plan.catalogue import read_emergency_plan
from tests.docs.messages import update
from tests.docs.reference import renew_page

if __name__ == "__main__":
    os.environ["LAB_LANG"] = "en"  # the reference is in English, and shows nothing of a selected site
    os.environ.pop("LAB_SITE", None)
    for module in ("test_schemas", "test_findings"):
        runpy.run_module(f"tests.docs.{module}", run_name="__main__")
    for page in PROJECT.glob("docs/**/reference/*.md"):
        page.write_text(renew_page(page.read_text(encoding="utf-8")), encoding="utf-8")
    for procedure in read_emergency_plan().procedures:
        if status := main(["plan", "runbook", procedure, "--write"]):
            raise SystemExit(status)
    raise SystemExit("\n".join(update()) or 0)
