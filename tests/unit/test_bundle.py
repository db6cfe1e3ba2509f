"""The bundle's checksums, refusals and scan. `make test-vm` installs a real one."""

import io
import json
import platform
import shutil
import subprocess
import sys
import tarfile
import zipfile
from importlib.metadata import version
from pathlib import Path
from unittest.mock import Mock

import pytest

from lab.bundle import installer, interpreter, packages, scan
from lab.bundle.writer import write_archive
from lab.core.errors import BadInput, MachineNotReady
from lab.core.settings import LabSettings
from lab.replica.docker import labels, orphans
from lab.replica.images import cleanup, payload
from lab.replica.images.content import add_file_to_tar, hash_values

MANIFEST = {
    "machine": f"Linux {platform.machine()}",
    "contents": [{"part": "wheels", "name": "click", "version": "8.5"}],
}
PASSWORD = "a-password-of-this-lab"


def write_bundle(folder, **changes):
    (folder / "files").mkdir()
    (folder / "files/data").write_text("original data")
    write_archive(folder / "lab.pyz", folder / "files", MANIFEST | changes)
    return folder / "lab.pyz"


def assert_refused(bundle, reason):
    prefix = bundle.with_name("prefix")
    command = [sys.executable, "-IS", bundle, "install", "--prefix", prefix]
    result = subprocess.run(command, capture_output=True, text=True)
    assert (result.returncode, result.stderr.count("\n"), prefix.exists()) == (2, 1, False)
    assert reason in result.stderr


def test_a_bundle_lists_itself_with_only_the_standard_library(tmp_path):
    output = subprocess.check_output([sys.executable, "-IS", write_bundle(tmp_path), "list"], text=True)
    assert output.split() == ["wheels", "click", "8.5"]


@pytest.mark.parametrize("change", [{"data": b"other"}, {"data": None}, {"added": b"x"}, {"manifest.json": b"[]"}])
def test_a_changed_bundle_is_refused(tmp_path, change):
    with zipfile.ZipFile(bundle := write_bundle(tmp_path)) as archive:
        files = {name: archive.read(name) for name in archive.namelist()} | change
    with zipfile.ZipFile(bundle, "w") as archive:
        for name in filter(files.get, files):
            archive.writestr(name, files[name])
    assert_refused(bundle, "damaged")


def test_a_flipped_bit_is_refused(tmp_path):
    bundle = write_bundle(tmp_path)
    bundle.write_bytes(bundle.read_bytes().replace(b"original data", b"Original data"))
    assert_refused(bundle, "damaged")


def test_a_bundle_for_another_machine_is_refused(tmp_path):
    assert_refused(write_bundle(tmp_path, machine="Linux vax"), "vax")


def test_a_python_that_is_too_old_for_the_installer_is_refused(monkeypatch):
    monkeypatch.setattr(installer, "sys", Mock(version_info=(3, 9, 2)))
    with pytest.raises(installer.BundleError, match="3.10 or newer"):
        installer.require_matching_machine(MANIFEST)


def test_a_python_that_needs_a_library_of_its_system_is_not_bundled(tmp_path):
    (tmp_path / "bin").mkdir()
    shutil.copy(shutil.which("bash"), tmp_path / "bin/python{}.{}".format(*sys.version_info))
    with pytest.raises(MachineNotReady, match="needs libtinfo"):
        interpreter.list_files(tmp_path)


@pytest.mark.thorough
def test_the_bundled_python_runs_in_another_folder_and_has_no_installed_package(tmp_path):
    interpreter.write_tarball(tmp_path / installer.PYTHON, interpreter.list_files())
    shutil.unpack_archive(tmp_path / installer.PYTHON, moved := tmp_path / "moved")
    program = "import ctypes, lzma, sqlite3, ssl; print(open('/proc/self/maps').read())"
    loaded = subprocess.check_output([moved / installer.INTERPRETER, "-Ic", program], text=True)
    assert str(moved) in loaded
    assert str(Path(sys.base_prefix).resolve()) not in loaded
    assert not list(moved.rglob("site-packages"))


def test_a_system_without_apt_must_have_docker(monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(installer.BundleError, match="first: docker"):
        installer.require_matching_machine(MANIFEST)


def pack(files):
    with tarfile.open(fileobj=(buffer := io.BytesIO()), mode="w") as archive:
        for name, content in files.items():
            add_file_to_tar(archive, name, content)
    return buffer.getvalue()


@pytest.mark.parametrize(
    ("name", "content"), [("env", f"A={PASSWORD}"), ("PG_VERSION", "15"), ("HIS.DMP", "x"), ("v", "$ANSIBLE_VAULT;1")]
)
def test_the_scan_finds_a_file_that_a_later_layer_deleted(tmp_path, name, content):
    manifest = json.dumps([{"RepoTags": ["app:1"], "Config": "config", "Layers": ["1", "2"]}]).encode()
    layers = {"1": pack({"harmless": b"text", name: content.encode()}), "2": pack({f".wh.{name}": b""})}
    (saved := tmp_path / "saved").write_bytes(pack({"manifest.json": manifest, "config": b"{}", **layers}))
    with pytest.raises(BadInput) as refusal:
        scan.require_nothing_private(scan.read_image_files(saved), scan.list_secret_texts({"a": {"b": PASSWORD}}))
    assert refusal.value.where == f"app:1/{name}"


def test_loaded_images_are_not_leftovers(tmp_path):
    client, common = Mock(), {"labels": {labels.ROOT: str(tmp_path / "gone")}, "attrs": {}}
    tags = (["lab-base:built"], ["lab-base:loaded", f"{labels.BUNDLED_REPOSITORY}:1"])
    client.images.list.return_value = [Mock(tags=names, **common) for names in tags]
    assert cleanup.remove_obsolete_images(client, LabSettings(), ()) == []
    orphans._remove_orphaned_images(client)
    client.images.remove.assert_called_once_with("lab-base:built")


def test_bundled_libraries_are_not_downloaded(tmp_path, monkeypatch):
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(payload, "BUNDLED_LIBRARIES", tmp_path)
    (lock := tmp_path / "lock").write_text("not a requirement")
    (tmp_path / f"{hash_values(lock.read_text())}-{payload.PROCESSOR}.tar.gz").write_text("bundled")
    assert payload.ensure_python_libraries_tarball(lock).read_text() == "bundled"


def test_an_installed_distribution_is_packed_again(tmp_path):
    packages.repack_installed_wheel("sniffio", tmp_path)
    files = dict(scan.read_wheel_files(wheel := tmp_path / f"sniffio-{version('sniffio')}-py3-none-any.whl"))
    assert f"{wheel.name}/sniffio/__init__.py" in files
    assert not [name for name in files if name.endswith((".pyc", "INSTALLER"))]


def test_the_installer_names_the_documentation_of_the_newest_installation(tmp_path, capsys):
    for release, name in enumerate(["html/index.html", "html/index.html", "docs/index.md"]):
        page = tmp_path / f"{release}/lib/python3.14/site-packages/lab/_resources" / name
        page.parent.mkdir(parents=True)
        page.touch()
        installer.link_documentation(tmp_path / str(release), tmp_path / "documentation")
        assert page.samefile(capsys.readouterr().out.split()[-1])


@pytest.mark.thorough
def test_the_bundled_wheel_has_the_documentation_even_without_sphinx(tmp_path, monkeypatch):
    monkeypatch.setattr(packages, "find_spec", lambda name: name == "hatchling")
    packages.write_own_wheel(tmp_path / "wheels", tmp_path / ".lab")  # a folder that .gitignore names
    wheel = next(tmp_path.glob("wheels/failover_lab-*"))
    html = zipfile.Path(wheel, "lab/_resources/html/")
    assert not zipfile.Path(wheel, "lab/standin/build/").exists()
    assert (tmp_path / ".lab/sphinx/furo").is_dir()
    assert b"docs/index.html" in (html / "index.html").read_bytes()
    assert b"power-loss" in (html / "docs/reference/faults.html").read_bytes()
    assert (html / ".github/SECURITY.html").exists()
