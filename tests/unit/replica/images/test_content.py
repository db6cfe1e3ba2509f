"""Images are made again exactly when what is in them changes."""

import io
import subprocess
import sys
import sysconfig
import tarfile
from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.core.settings import PROJECT
from lab.replica.images import content, payload
from lab.replica.images.content import hash_directory, hash_values, list_ansible_roles_for_group


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    (tmp_path / "a.py").write_text("1")
    return tmp_path


def test_a_changed_file_changes_the_digest(tree: Path) -> None:
    before = hash_directory(tree)
    (tree / "a.py").write_text("2")
    assert hash_directory(tree) != before


def test_a_renamed_file_and_a_new_mode_change_the_digest(tree: Path) -> None:
    seen = {hash_directory(tree)}
    (tree / "a.py").chmod(0o755)
    seen.add(hash_directory(tree))
    (tree / "a.py").rename(tree / "b.py")
    seen.add(hash_directory(tree))
    assert len(seen) == 3


def test_caches_and_times_do_not_change_the_digest(tree: Path) -> None:
    before = hash_directory(tree)
    (tree / "__pycache__").mkdir()
    (tree / "__pycache__" / "a.pyc").write_text("x")
    (tree / "a.py").touch()
    assert hash_directory(tree) == before


def test_a_digest_does_not_depend_on_the_order_of_keys() -> None:
    assert hash_values({"a": 1, "b": 2}) == hash_values({"b": 2, "a": 1})


def test_a_playbook_with_a_missing_role_is_refused(tmp_path: Path) -> None:
    playbook = tmp_path / "bake.yml"
    playbook.write_text("- hosts: bmc\n  roles: [nosuch]\n")
    with pytest.raises(BadInput, match="nosuch"):
        list_ansible_roles_for_group(playbook, "bmc")


def test_only_the_groups_own_plays_count(tmp_path: Path) -> None:
    playbook = tmp_path / "bake.yml"
    playbook.write_text("- hosts: bmc\n  roles: [common]\n- hosts: other\n  roles: [nosuch]\n")
    assert list_ansible_roles_for_group(playbook, "bmc") == ["common"]


def test_a_payload_is_the_same_byte_for_byte() -> None:
    assert payload._pack_package_with_imports("services/bmc", PROJECT) == payload._pack_package_with_imports(
        "services/bmc", PROJECT
    )


def test_a_payload_holds_the_package_and_nothing_else() -> None:
    with tarfile.open(fileobj=io.BytesIO(payload._pack_package_with_imports("services/bmc", PROJECT))) as archive:
        names = archive.getnames()
    assert names[:2] == ["lab/__init__.py", "lab/services/__init__.py"]
    assert all(name.startswith("lab/services/bmc/") for name in names[2:])
    assert not any("__pycache__" in name for name in names)


def test_the_emergency_program_finds_its_plugin_in_its_payload(tmp_path: Path) -> None:
    packed = payload._pack_package_with_imports(payload.PACKAGES["emergency_server"], PROJECT)
    subprocess.run(["tar", "-xz"], input=packed, cwd=tmp_path, check=True)
    command = [sys.executable, "-S", "-m", "lab.services.emergency", "--help"]  # -S: without the installed lab
    libraries = {"PYTHONPATH": sysconfig.get_path("purelib")}
    assert "invoice-number" in subprocess.check_output(command, cwd=tmp_path, env=libraries, text=True)


def test_tests_of_a_role_do_not_count() -> None:
    assert "tests" in content.IGNORED


@pytest.mark.parametrize("module", ["array.__main__", "array.controller", "standby.daemon"])
def test_a_program_without_libraries_imports_from_its_payload_alone(module: str, tmp_path: Path) -> None:
    packed = payload._pack_package_with_imports(f"services/{module.partition('.')[0]}", PROJECT)
    subprocess.run(["tar", "-xz"], input=packed, cwd=tmp_path, check=True)
    subprocess.run([sys.executable, "-S", "-c", f"import lab.services.{module}"], cwd=tmp_path, env={}, check=True)
