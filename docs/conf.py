"""The configuration of the documentation site, which `make docs` builds.

The source folder is the whole checkout, so that a relative link means the same here and on GitHub.
"""

import sys
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT))

project = "Failover lab"
release = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]["version"]
extensions = [
    "myst_parser",
    "docs.extensions.chinese",
]

root_doc = "docs/index"
include_patterns = ["docs/**.md", "lab/*/README.md", "lab/standin/docs/*.md", ".github/*.md", "CHANGELOG.md"]
# Without this, Sphinx would list every file of .venv/ and runs/.
exclude_patterns = [
    path.name for path in ROOT.glob("*/") if path.name not in ("docs", "lab", ".github") and path.is_dir()
]

myst_heading_anchors = 6
smartquotes = False  # it would turn the two hyphens of an option into a dash
highlight_language = "none"

html_theme = "furo"
html_title = f"{project} {release}"
html_static_path = ["static"]
html_css_files = ["lab.css"]
templates_path = ["templates"]
html_additional_pages = {"index": "redirect.html"}
html_copy_source = html_show_copyright = html_use_index = html_domain_indices = False
html_show_search_summary = False  # a browser does not let a local page read other pages
