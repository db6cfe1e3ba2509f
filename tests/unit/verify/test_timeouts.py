"""A long timeout is noticed however the change sets it."""

import zipfile
from dataclasses import replace
from pathlib import Path

import pytest

from lab.core.archives import read_text_of_files_and_archives
from lab.site.site import Site
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.timeouts import describe_long_timeouts, describe_raised_timeouts, describe_site_timeouts
from tests.sample_site import SAMPLE

RESOURCE = '<Context>\n<Resource\n name="jdbc/his"\n maxWait="{}"/>\n</Context>'
READ = "oracle.jdbc.ReadTimeout: {}"


@pytest.mark.parametrize(
    ("file", "old", "new", "hangs"),
    [
        ("a.properties", "", "oracle.jdbc.ReadTimeout=60000", "for 60 s"),
        ("a.properties", "oracle.jdbc.ReadTimeout=3000", "oracle.jdbc.ReadTimeout=0", "without a limit"),
        ("a.properties", "oracle.jdbc.ReadTimeout=0", "oracle.jdbc.ReadTimeout=60000", ""),
        ("a.properties", "", "oracle.jdbc.ReadTimeout=300", ""),
        ("a.properties", "", "# oracle.jdbc.ReadTimeout=60000\nsession.timeout=30m", ""),
        ("a.yml", "", "druid:\n  socket-timeout: -1", "without a limit"),
        ("a.yml", "", "hikari:\n  connection-timeout: 45000", "for 45 s"),
        ("a.yml", "", "redis:\n  connection-timeout: 45000", ""),
        ("a.xml", "", '<dataSource connectionWaitTimeout="600"/>', "for 600 s"),
        ("a.XML", RESOURCE.format(3000), RESOURCE.format(60000), "for 60 s"),
        ("a.yml", READ.format("${T:3000}"), READ.format("${T:60000}"), "for 60 s"),
        ("a.yml", READ.format(3000), READ.format("${T}"), ""),
        ("a.py", "", "import oracledb\nc.call_timeout = 90_000", "for 90 s"),
        ("a.py", "", "oracledb.create_pool(dsn, ping_interval=60)", ""),
        ("a.py", "", "import oracledb\nTOAST_TIMEOUT = 300", ""),
        ("a.js", "", 'setTimeout(function(){ $("#msg").fadeOut(300) })', ""),
        ("a.md", "", "Never set oracle.jdbc.ReadTimeout=0", ""),
    ],
)
def test_only_a_known_setting_that_is_raised_above_the_rto_counts(file: str, old: str, new: str, hangs: str) -> None:
    messages = [text.partition(" (")[0] for text in describe_raised_timeouts({file: old}, {file: new}, 10)]
    assert messages == [f"a request may hang {hangs}"] * bool(hangs)
    assert not list(describe_raised_timeouts({file: new}, {f"moved/{file}": new}, 10))


def test_variables_and_releases_get_the_same_objection(tmp_path: Path) -> None:
    (tmp_path / "lab" / "sample" / "his").mkdir(parents=True)
    (tmp_path / "lab" / "sample" / "his" / "new.py").write_text("db.call_timeout = 90000")
    times = {"app_server_call_timeout": 90, "app_server_request_timeout": 9, "app_server_port": 8080}
    assert describe_long_timeouts(
        PlannedProductionChange(variables={"appservers": times}, programs=tmp_path), SAMPLE
    ) == [
        f"a request may hang for 90 s ({where}), the plan allows 10 s"
        for where in ("app_server_call_timeout", "call_timeout=90000 (lab/sample/his/new.py)")
    ]


def test_a_placeholder_is_raised_by_whatever_defines_it(tmp_path: Path) -> None:
    old, new = ({"a.yml": READ.format("${T:3000}"), "b.properties": f"T={ms}"} for ms in (3000, 60000))
    assert len([*describe_raised_timeouts(old, new, 10)]) == 1
    (tmp_path / "application").mkdir()
    (tmp_path / "application/a.yml").write_text(old["a.yml"])
    site = Site(tmp_path, "his", "HIS", application={"start": "run"})
    raised = replace(site, application={"start": "run", "environment": {"T": "60000"}})
    assert describe_site_timeouts(PlannedProductionChange(), site, raised) == [
        "a request may hang for 60 s (oracle.jdbc.ReadTimeout=60000 (a.yml, ${T})), the plan allows 10 s"
    ]
    assert describe_site_timeouts(PlannedProductionChange(), raised, site) == []


def test_timeouts_inside_a_jar_are_detected(tmp_path: Path) -> None:
    with zipfile.ZipFile(tmp_path / "his-2.jar", "w") as jar:
        jar.writestr("application.properties", "timeout=90")
    assert read_text_of_files_and_archives({"his-2.jar": tmp_path / "his-2.jar"}) == {
        "application.properties": "timeout=90"
    }
