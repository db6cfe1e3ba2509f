"""What a site's pipeline verifies, with real Git repositories."""

import subprocess
from pathlib import Path

import pytest

from lab.cli import main
from lab.cli.commands import verify
from lab.core.errors import BadInput
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from lab.verify.against.pull_request import select_for_pull_request

BASE = """
mkdir -p application changes/{next,templates,roles/r/{tasks,vars}} docs; echo 'timeout = 2' >application/app.py
echo 'application: {start: python3 app.py, health: /health}' >>site.yml; cd changes
echo 'sql: a.sql' >sql.yml; echo 'release: next' >release.yml; echo 'playbook: p.yml' >play.yml
echo '[{hosts: all, roles: [r], tasks: [include_tasks: "os-{{ os }}.yml"]}]' >p.yml
echo '[template: src=motd.j2 dest=/etc]' >os-Debian.yml; echo 'release: 7' >roles/r/vars/main.yml
touch a.sql next/app.py templates/motd.j2; git init -qb main ../..
"""


def commit(site: Path, script: str) -> None:
    script += "\ngit add -A; git -c user.name=t -c user.email=t@t commit -qm t --allow-empty"
    subprocess.run(["bash", "-ec", script], cwd=site, check=True)


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Provide a selected site in a subfolder of its repository, on a new branch."""
    folder = tmp_path / "repository" / "clinic"
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    commit(folder, BASE)
    commit(folder, "git checkout -qb request")
    monkeypatch.setenv("LAB_SITE", str(folder))
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    return folder


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("echo >>site.yml", "site"),
        ("echo >>application/app.py", "site"),
        ("echo >>application/page.md", "site"),
        ("echo >>schema/010_tables.sql", "site"),
        ("rm checks/half-done.sql", "site"),
        ("mv schema/020_data.sql docs", "site"),
        ("touch README.md docs/a.png changes/README.md changes/.gitkeep ../other.sql", ""),
        ("echo '{\"sql\": a.sql}' >changes/a.yaml", "a.yaml"),
        ("mkdir changes/五月; echo 'sql: ../a.sql' >'changes/五月/a b.yml'", "a b.yml"),
        ("echo >>changes/a.sql; echo >>site.yml", "site sql.yml"),
        ("cd changes; echo @@B >a.sql; echo @c.sql >b.sql; touch C.sql", "sql.yml"),
        ("rm changes/a.sql", "sql.yml"),
        ("rm changes/{a.sql,sql.yml}", ""),
        ("mv changes/{sql,new}.yml", "new.yml"),
        ("mv changes/{a,b}.sql", "sql.yml !b.sql"),
        ("echo 'title: x' >changes/next/config.yml", "release.yml"),
        ("echo >>changes/templates/motd.j2", "play.yml"),
        ("echo >>changes/roles/r/vars/main.yml", "play.yml"),
        ("mkdir changes/group_vars; echo 'a: !vault x' >changes/group_vars/all.yml", "play.yml"),
        ("echo 'sql: a.sql' >changes/os-new.yml", "os-new.yml"),
        ("echo 'sql: a.sql' >changes/NEW.YML", "NEW.YML"),
        ("echo '{title: 门诊, sql: a.sql}' | iconv -f utf-8 -t gbk >changes/gbk.yml", "gbk.yml"),
        ("echo 'sql: a.sql' | iconv -t utf-16 >changes/wide.yml", "wide.yml"),
        ("echo 'title: &again [*again]' >changes/endless.yml", "!endless.yml"),
        ("echo 'sqll: a.sql' >changes/typo.yml", "!typo.yml"),
        ("echo 'sql: [' >changes/sql.yml", "!sql.yml"),
        ("echo '- hosts: all' >changes/alone.yml", "!alone.yml"),
        ("touch changes/b.sql; echo '# b.sql' >>changes/sql.yml", "sql.yml !b.sql"),
    ],
)
def test_each_differing_file_is_verified_or_named_as_skipped(site: Path, script: str, expected: str) -> None:
    commit(site, script)
    selection = select_for_pull_request(site, "main")
    names = [*(file.name for file in selection.changes), *(f"!{file.name}" for file in selection.skipped)]
    assert " ".join(["site"] * bool(selection.site_files) + names) == expected


def test_later_commits_of_the_target_and_files_of_the_job_do_not_count(site: Path) -> None:
    commit(site, "git checkout -q main; echo >>site.yml")
    commit(site, "git checkout -q request")
    for name in (".failover-lab", "rehearsals/__pycache__"):
        (site / name).mkdir(exist_ok=True)
        (site / name / "written-by-the-job").touch()
    assert not select_for_pull_request(site, "main").site_files
    with pytest.raises(BadInput, match="no commit"):
        select_for_pull_request(site, "missing")


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("script", "status", "first_line"),
    [
        ("touch README.md", 0, "NOTHING VERIFIED"),
        ("touch changes/b.sql", 2, "NOT VERIFIED  changes/b.sql"),
        ("rm changes/a.sql", 2, "NOT VERIFIED"),
        ("sed -i 's/token: .*/token: 60000/' site.yml", 1, "NO-GO  the cluster waits 60 s"),
        ("sed -i 's/app.py/& -Doracle.jdbc.ReadTimeout=0/' site.yml", 1, "NO-GO  a request may hang without"),
        ("echo 'db.call_timeout = 60000' >application/app.py", 1, "NO-GO  a request may hang for 60 s"),
    ],
)
def test_answers_that_need_no_replica(site: Path, capsys, script: str, status: int, first_line: str) -> None:
    commit(site, script)
    assert main(["verify", "--changed-since", "main"]) == status
    assert capsys.readouterr().out.startswith(first_line)


@pytest.mark.parametrize(("of_site", "of_change", "status"), [(0, 0, 0), (3, 0, 3), (1, 3, 1), (3, 1, 1), (3, 2, 2)])
def test_the_worst_answer_counts(site: Path, monkeypatch, of_site: int, of_change: int, status: int) -> None:
    commit(site, "echo >>changes/a.sql; echo >>site.yml")
    monkeypatch.setattr(verify.Verifier, "compare_site", lambda *_: of_site)
    monkeypatch.setattr(verify.Verifier, "verify_change", lambda *_: of_change)
    assert main(["verify", "--changed-since", "main", "--undecided", "3"]) == status


@pytest.mark.thorough
def test_each_replica_gets_its_own_version_and_both_get_ignored_files(site: Path, monkeypatch) -> None:
    commit(site, "echo >>application/app.py; cd schema; cp 020* 030.sql; cp 020* 040.sql; echo 040.sql >.gitignore")
    commit(site, "cd application; mkdir empty; echo 1 >big.jar; echo big.jar >.gitignore")
    seen = []

    def look(report, _code, old, *_, **__) -> None:
        assert old.variables["appservers"] != report.settings.variables["appservers"]
        assert {"big.jar", "empty"} <= {path.name for path in Path(old.site, "application").iterdir()}
        seen.extend(len([*Path(version.site).glob("schema/*.sql")]) for version in (old, report.settings))

    monkeypatch.setattr(verify, "compare_versions", look)
    main(["verify", "--against", "main"])
    assert seen == [3, 4]
