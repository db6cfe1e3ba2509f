"""A site's plug-ins are found by their kind, and a missing one is an error."""

from importlib import import_module
from shutil import copytree

import pytest

from lab.core.plugins import DEFAULT_SITE, DEFAULT_SITE_FOLDER, Plugin, PrivacyPlugin, load_plugin
from lab.core.settings import LabSettings
from lab.site.loader import check_site, read_site
from lab.site.scaffold import EXAMPLE
from lab.site.site import FEATURES

NAMES = sorted(path.stem for path in (DEFAULT_SITE_FOLDER / "plugins").glob("[!_]*.py"))


def test_every_plugin_of_the_sample_is_found_by_its_kind() -> None:
    plugins = [import_module(f"{DEFAULT_SITE}.plugins.{name}").PLUGIN for name in NAMES]
    assert plugins
    assert [load_plugin(type(plugin), DEFAULT_SITE) for plugin in plugins] == plugins


@pytest.mark.parametrize("name", NAMES)
def test_a_site_that_is_only_a_folder_gets_the_defaults_of_every_kind(name: str) -> None:
    own = import_module(f"{DEFAULT_SITE}.plugins.{name}").PLUGIN
    assert read_site(EXAMPLE).load_plugin(type(own)) == type(own)() != own


@pytest.mark.parametrize("module", ["missing", "site"])
def test_a_missing_plugin_or_one_of_another_kind_is_an_error(module: str) -> None:
    with pytest.raises(ImportError, match=module):
        load_plugin(type("Other", (Plugin,), {"module": module}), DEFAULT_SITE)


@pytest.mark.parametrize("package", ["sample", "tests.sample", "lab.results", "lab.sample.his", "os"])
def test_only_a_site_of_the_lab_is_imported(package: str) -> None:
    with pytest.raises(ImportError, match="not a site of this lab"):
        load_plugin(PrivacyPlugin, package)


def test_a_users_folder_cannot_pose_as_the_sample(tmp_path) -> None:
    folder = copytree(EXAMPLE, tmp_path / "lab" / "sample")
    copytree(DEFAULT_SITE_FOLDER / "plugins", folder / "plugins")
    settings = read_site(folder).apply_to_settings(LabSettings())
    assert not read_site(folder).package
    assert settings.may_hold_real_data


def test_the_sample_is_read_as_any_site_is() -> None:
    assert check_site(DEFAULT_SITE_FOLDER) == (read_site(None), [], [])
    assert not LabSettings().may_hold_real_data


def test_the_sample_has_every_feature() -> None:
    assert read_site(None).features == set(FEATURES)
