"""A site's plug-ins are found by their kind, and a missing one is an error."""

from importlib import import_module

import pytest

from lab.core.plugins import DEFAULT_SITE, DEFAULT_SITE_FOLDER, Plugin, load_plugin
from lab.rehearsal.hospital import StaffSimulationPlugin
from lab.site.loader import read_site
from lab.site.scaffold import EXAMPLE
from lab.site.site import FEATURES


def test_every_plugin_of_the_sample_is_found_by_its_kind() -> None:
    names = [path.stem for path in (DEFAULT_SITE_FOLDER / "plugins").glob("[!_]*.py")]
    plugins = [import_module(f"{DEFAULT_SITE}.plugins.{name}").PLUGIN for name in names]
    assert plugins
    assert [load_plugin(type(plugin)) for plugin in plugins] == plugins


@pytest.mark.parametrize("module", ["missing", "site"])
def test_a_missing_plugin_or_one_of_another_kind_is_an_error(module: str) -> None:
    with pytest.raises(ImportError, match=module):
        load_plugin(type("Other", (Plugin,), {"module": module}))


def test_only_a_site_with_a_package_replaces_the_default() -> None:
    default = StaffSimulationPlugin()
    assert read_site(EXAMPLE).load_site_plugin(default) is default
    assert read_site(None).load_site_plugin(default) != default


def test_the_sample_has_every_feature() -> None:
    assert read_site(None).features == set(FEATURES)
