"""`lab -v`: the log of what the lab is doing, without secrets."""

import logging
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path

import yaml

from lab.core.privacy import SECRET_NAME, list_secret_values, mask_data_in_error, mask_secrets
from lab.core.settings import state_root_folder


class MaskingFormatter(logging.Formatter):
    """A formatter that hides all labs' secrets, those in the environment, and whatever looks like one."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the record as one masked line."""
        secrets = [value for name, value in os.environ.items() if _is_secret_variable(name, value)]
        for path in state_root_folder().glob("*/secrets.yml"):  # `lab up` makes it while we log
            with suppress(OSError, ValueError, yaml.YAMLError):
                secrets += _read_secret_values(path, path.stat().st_mtime_ns)
        return " ".join(mask_data_in_error(mask_secrets(super().format(record), secrets)).split())


def _is_secret_variable(name: str, value: str) -> bool:
    is_switch = value.lower() in ("0", "1", "true", "false", "yes", "no")
    return not is_switch and name not in ("PWD", "OLDPWD") and bool(re.search(SECRET_NAME, name.lower()))


@cache
def _read_secret_values(path: Path, _changed_ns: int) -> list[str]:
    return list_secret_values(yaml.safe_load(path.read_text()))


@contextmanager
def log_to_standard_error() -> Iterator[None]:
    """Print the records of all the lab's loggers during the block."""
    handler = logging.StreamHandler()
    handler.setFormatter(MaskingFormatter("%(asctime)s.%(msecs)03d %(module)s: %(message)s", "%H:%M:%S"))
    logger = logging.getLogger("lab")
    logger.addHandler(handler)
    logger.setLevel(logging.DEBUG)
    try:
        yield
    finally:
        logger.setLevel(logging.NOTSET)
        logger.removeHandler(handler)
