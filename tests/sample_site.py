"""The sample hospital and all checkers, for tests that need them when they are collected."""

from lab.results.checkers.judge import load_known_checkers
from lab.site.loader import read_site

SAMPLE = read_site(None)
CHECKERS = load_known_checkers()
