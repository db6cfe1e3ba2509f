"""The stand-in's image has the environment that a DBA's scripts expect."""

import docker
import pytest

from lab.replica.images.base import ensure_base_image
from lab.replica.images.standin import build_standin_image
from standin.tests.wire.standin_container import start

pytestmark = [pytest.mark.machine, pytest.mark.thorough]
HOME = "/opt/oracle/product/21c/dbhomeXE"
SHOW = "sh -c 'echo \"$ORACLE_SID $ORACLE_BASE $ORACLE_HOME ${PATH##*:}\"'"  # a child sees only what is exported
ENVIRONMENT = f"XE /opt/oracle {HOME} {HOME}/bin\n"
QUERY = "printf 'set pagesize 0\\nselect instance_name from v$instance;\\n'"


@pytest.fixture(scope="module")
def server():
    client = docker.from_env()
    image = build_standin_image(client, ensure_base_image(client, print))
    volume = client.volumes.create(labels={"lab.test": "image"})
    container = start(image, volume.name)
    try:
        container.ready()
        yield container
    finally:
        container.container.remove(force=True)
        volume.remove(force=True)


def run_as_oracle(server, script, shell="bash"):
    return server.run("runuser", "-u", "oracle", "--", "env", "-u", "ORACLE_SID", shell, "-euc", script)


@pytest.mark.parametrize(
    ("shell", "setup"),
    [
        ("bash", "ORACLE_SID=XE ORAENV_ASK=NO; . oraenv -s"),
        ("bash", ". oraenv <<< XE >/dev/null"),
        ("bash", "ORACLE_SID=XE; . oraenv <<< '' >/dev/null"),
        ("dash", "ORACLE_SID=XE ORAENV_ASK=NO; . /usr/local/bin/oraenv >/dev/null"),
        ("bash", "ORACLE_SID=$(awk -F: '/^[A-Z]/ {print $1}' /etc/oratab) ORAENV_ASK=NO; . $(dbhome XE)/bin/oraenv -s"),
        ("dash", ". ~/.bash_profile"),
        ("bash", "source /home/oracle/.bash_profile; ORAENV_ASK=NO; . oraenv -s"),
    ],
)
def test_each_usual_way_sets_the_environment(server, shell, setup):
    done = run_as_oracle(server, f"{setup}; {SHOW}", shell)
    assert (done.stdout, done.stderr) == (ENVIRONMENT, "")


def test_an_unknown_sid_is_refused_and_sets_nothing(server):
    done = run_as_oracle(server, '. oraenv <<< HISPROD >/dev/null || echo "$? ${ORACLE_SID-none} ${ORACLE_HOME-none}"')
    assert done.stdout == "1 none none\n"
    assert done.stderr == "dbhome: the SID HISPROD is not in /etc/oratab, which has: XE\n"


def test_a_login_shell_finds_the_tools_in_the_oracle_home(server):
    script = f"{SHOW}; cd $ORACLE_HOME/bin; test -x expdp -a -x impdp && {QUERY} | ./sqlplus -S -L '/as sysdba'"
    done = server.run("su", "-", "oracle", "-c", script)
    assert (done.stdout, done.stderr) == (f"{ENVIRONMENT}XE\n", "")
