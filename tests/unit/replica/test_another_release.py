"""A replica that another release has left is never used: it is refused, or removed first."""

import json
from functools import partial
from importlib.metadata import version
from unittest.mock import Mock

import pytest

from lab.core.errors import BadInput
from lab.core.settings import DISTRIBUTION, LabSettings, make_state_folder
from lab.provision import replicas
from lab.provision.built import BuildRecord
from lab.provision.hospital import SiteReplica
from lab.replica.docker import cleanup


class BuildBegan(Exception):
    pass


@pytest.fixture
def lab(tmp_path, monkeypatch):
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(cleanup, "remove_lab", Mock(return_value={}))
    monkeypatch.setattr(SiteReplica, "connect_to_docker", Mock())
    monkeypatch.setattr(replicas, "_prepare_machine", Mock(side_effect=BuildBegan))
    monkeypatch.setattr(replicas, "remove_obsolete_images", Mock())
    lab = SiteReplica(LabSettings("left"))
    lab.__dict__["client"] = None
    make_state_folder(lab.settings.state)
    (lab.settings.state / "storage.json").write_text("{}")
    return lab


@pytest.mark.parametrize("start", [partial(replicas.up, new_data=True), replicas.reset])
@pytest.mark.parametrize("release", [{}, {"release": "2.5.0"}, {"release": f"1{version(DISTRIBUTION)}"}])
def test_it_is_removed_with_its_data_and_the_user_is_told_first(lab, start, release):
    (lab.settings.state / "images.json").write_text(json.dumps({"hosts": {}, "golden": "old", **release}))
    said = []
    with pytest.raises(BuildBegan):
        start(lab, said.append)
    assert "another release" in said[0]
    assert cleanup.remove_lab.called
    assert not (lab.settings.state / "storage.json").exists()


def test_lab_up_keeps_its_data_and_names_the_command_that_replaces_them(lab):
    (lab.settings.state / "images.json").write_text(json.dumps({"hosts": {}, "golden": "old"}))
    with pytest.raises(BadInput, match="Another release") as refusal:
        replicas.up(lab)
    assert "lab reset" in refusal.value.todo
    assert not cleanup.remove_lab.called


@pytest.mark.parametrize("was_up", [True, False])
def test_a_replica_of_this_release_keeps_its_data(lab, was_up):
    if was_up:
        BuildRecord(golden="earlier build", release=version(DISTRIBUTION)).save(lab.settings)
    with pytest.raises(BuildBegan):
        replicas.up(lab)
    assert not cleanup.remove_lab.called
    assert (lab.settings.state / "storage.json").exists()
