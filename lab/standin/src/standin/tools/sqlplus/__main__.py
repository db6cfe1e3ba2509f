"""`sqlplus [-s] [/ as sysdba | NAME/PASSWORD[@service] | /nolog] [@FILE [argument …]]` on this server."""

from __future__ import annotations

import asyncio
import sys

from standin.interface import OraError
from standin.pg import open_database
from standin.tools.local import dsn
from standin.tools.logon import log_on
from standin.tools.sqlplus.commands import Interpreter
from standin.tools.sqlplus.console import Terminal
from standin.tools.sqlplus.settings import SetOptions

SILENT, ONE_TRY = ("-s", "-silent"), ("-l", "-logon")


async def run(who: str, script: list[str], *, silent: bool) -> int:
    """The exit status. Raises OraError: the database is closed, the logon denied."""
    console = Terminal(SetOptions(), silent=silent)
    database = await open_database({"dsn": dsn()})
    try:
        session = None if who.lower() == "/nolog" else await log_on(database, who)
        interpreter = Interpreter(database, session, console)
        lines = [" ".join(script), "exit"] if script else None
        return await interpreter.run(lines)
    finally:
        await database.close()


def main(arguments: list[str]) -> int:
    """Exit status: that of EXIT or WHENEVER, 1 where nothing could be done, 2 bad usage."""
    words = [word for word in arguments if word.lower() not in (*SILENT, *ONE_TRY)]
    begin = next((at for at, word in enumerate(words) if word.startswith("@")), len(words))
    who, script = " ".join(words[:begin]), words[begin:]
    if who.startswith("-"):
        print("usage: sqlplus [-s] [/ as sysdba | NAME/PASSWORD | /nolog] [@FILE [argument ...]]", file=sys.stderr)
        return 2
    try:
        return asyncio.run(run(who, script, silent=any(word.lower() in SILENT for word in arguments)))
    except (OraError, OSError) as error:
        print(f"ERROR:\n{error}")
        return 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
