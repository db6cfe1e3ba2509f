"""The installer's last step: `python -m lab.bundle.loader ARCHIVE TAG...` loads the bundle's images."""

import subprocess
import sys

from lab.core.errors import LabError
from lab.replica.docker.engine import connect
from lab.replica.docker.labels import BUNDLED_REPOSITORY


def load_images(archive: str, *tags: str) -> None:
    """Start Docker if necessary, load the images, and give each a second tag that protects it from clean-ups."""
    client = connect()
    if status := subprocess.run(["docker", "load", "--quiet", "--input", archive]).returncode:
        sys.exit(status)
    for image in map(client.images.get, tags):
        image.tag(BUNDLED_REPOSITORY, image.short_id.removeprefix("sha256:"))


if __name__ == "__main__":
    try:
        load_images(*sys.argv[1:])
    except LabError as error:
        sys.exit(error.format_one_line())
