"""Every operation ends in an error of the program's own, from the moment that the file `now` lies beside this one."""

from pathlib import Path
from typing import Any

from lab.services.dbclient.operations import Operations

NOW = Path(__file__).with_name("now")
plain = Operations.run


async def fail(self: Operations, *asked: Any) -> Any:
    """Instead of `Operations.run`."""
    if NOW.exists():
        raise RuntimeError("hotfix 2217: this price group is unknown")
    return await plain(self, *asked)


Operations.run = fail  # type: ignore[assignment,method-assign]
