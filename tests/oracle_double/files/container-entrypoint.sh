#!/usr/lib/double/python3 -u
"""The double's entry point. The numbers are those of the behaviours in README.md."""

import os
import secrets
import shutil
import signal
import subprocess
import sys
from pathlib import Path

SID = os.environ["ORACLE_SID"]
BASE = Path(os.environ["ORACLE_BASE"])
ON_VOLUME = BASE / "oradata" / "dbconfig" / SID
DBS = Path(os.environ["ORACLE_BASE_CONFIG"], "dbs")
NETWORK = Path(os.environ["ORACLE_BASE_HOME"], "network", "admin")
IN_IMAGE = [DBS / f"orapw{SID}", DBS / f"spfile{SID}.ora"]
IN_IMAGE += [NETWORK / f"{name}.ora" for name in ("listener", "sqlnet", "tnsnames")]


def require(*command, text=None):  # 8
    if status := subprocess.run(command, input=text, text=True).returncode:
        sys.exit(status)


def run_as_sys(*lines):
    require("sqlplus", "-s", "/", "as", "sysdba", text="\n".join(lines) + "\n")


def fill_volume():  # 3
    for archive in BASE.glob(f"{SID}.7z"):
        require("7zzs", "x", archive, f"-o{BASE}/oradata/")
        archive.unlink()
    ON_VOLUME.mkdir(parents=True)
    for path in IN_IMAGE:
        shutil.move(path, ON_VOLUME)


def open_database():
    for path in IN_IMAGE:  # 4
        path.unlink(missing_ok=True)
        path.symlink_to(ON_VOLUME / path.name)
    if subprocess.call(["lsnrctl", "start"]) == 0:  # 5
        run_as_sys("WHENEVER SQLERROR EXIT SQL.SQLCODE", "STARTUP")
    if subprocess.call(["healthcheck.sh", SID]):  # 6
        print("DATABASE STARTUP FAILED!")
        sys.exit(1)


def create_database():
    given = os.environ.get("ORACLE_PASSWORD")
    if not (given or os.environ.get("ORACLE_RANDOM_PASSWORD")):  # 2
        sys.exit("double: a new database needs ORACLE_PASSWORD or ORACLE_RANDOM_PASSWORD")
    fill_volume()
    open_database()
    password = given or secrets.token_hex(4)  # 7
    require("resetPassword", password)
    if not given:
        print("ORACLE PASSWORD FOR SYS AND SYSTEM:", password)
    if name := os.environ.get("ORACLE_DATABASE"):
        run_as_sys(f"CREATE PLUGGABLE DATABASE {name};")


def shut_down(_number, _frame):
    require("lsnrctl", "stop")
    run_as_sys("SHUTDOWN IMMEDIATE")
    sys.exit(0)


if ON_VOLUME.is_dir():  # 1
    open_database()
else:
    create_database()
print("DATABASE IS READY TO USE!")
if sys.argv[1:2] != ["--nowait"]:  # 9
    signal.signal(signal.SIGTERM, shut_down)
    signal.signal(signal.SIGINT, shut_down)
    subprocess.Popen(["sleep", "infinity"])
    while True:
        os.wait()  # as a container's first process, it must collect the orphans
