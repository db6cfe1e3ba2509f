"""Which database clients a run records."""

from unittest.mock import Mock

import jinja2
import yaml

from lab.core.settings import PROJECT
from lab.provision.database import SiteDatabase
from lab.rehearsal.readings.environment import read_database_clients
from lab.workload.config import RateAndTimeouts

ROLE = PROJECT / "ansible/roles/app_server"


def test_the_samples_time_outs_are_read_from_its_servers() -> None:
    values = yaml.safe_load((ROLE / "defaults/main.yml").read_text()) | {"app_server_call_timeout": 9}
    text = jinja2.Template((ROLE / "templates/ce.env.j2").read_text()).render(values)
    lab = Mock()
    lab.topology.group.return_value = [Mock(), Mock()]
    lab.exec.side_effect = [Mock(stdout=text), OSError()]
    expected = {"call_timeout": 9, "connect_timeout": 2, "request_timeout": 2, "transport_connect_timeout": 0.5}
    assert [client.timeouts_s for client in read_database_clients(lab, RateAndTimeouts())] == [expected, {}]


def test_a_site_with_sql_and_an_application_has_both_clients() -> None:
    lab = Mock(database=Mock(SiteDatabase, site=Mock(), logon_config={"timeout_s": 20}))
    sql, application = read_database_clients(lab, RateAndTimeouts(request_timeout=5))
    assert application.is_site_application
    assert not sql.is_site_application
    assert (sql.timeouts_s["request_timeout"], sql.timeouts_s["transport_connect_timeout"]) == (4, 20)
