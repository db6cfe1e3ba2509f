"""Which servers share an image, and when an image is made again."""

from types import SimpleNamespace
from typing import Any

from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.replica.images.store import DATABASE, PLAIN, ImageStore, parent_image_kind

TOPOLOGY = read_topology(LabSettings("t"))


def tags(secret: str = "a", image: str = "1") -> dict[str, str]:
    client: Any = SimpleNamespace(images=SimpleNamespace(get=lambda _: SimpleNamespace(id=image)))
    store = ImageStore(client, TOPOLOGY.settings, TOPOLOGY, {"secret": secret}, print)
    return store._compute_host_image_tags(list(TOPOLOGY.hosts.values()), "shared")


def test_servers_that_differ_in_name_alone_have_one_image() -> None:
    images = tags()
    assert images["array-disk-1"] == images["array-disk-2"] != images["bmc-dbserver-a"] != images["bmc-appserver-1"]
    assert len({images["dbserver-a"], images["dbserver-b"], images["appserver-1"], images["appserver-2"]}) == 4


def test_another_secret_or_another_shared_image_makes_every_image_again() -> None:
    assert not set(tags().values()) & {*tags(secret="b").values(), *tags(image="2").values()}


def test_an_applications_packages_change_both_shared_images() -> None:
    client: Any = SimpleNamespace(images=SimpleNamespace(get=lambda _: SimpleNamespace(id="1")))
    java = LabSettings("t", variables={"appservers": {"app_server_own": {"packages": ["default-jre-headless"]}}})
    first_store, other = (
        ImageStore(client, topology.settings, topology, {}, print) for topology in (TOPOLOGY, read_topology(java))
    )
    assert first_store._compute_parent_image_tag(PLAIN, "base") != other._compute_parent_image_tag(PLAIN, "base")
    assert first_store._compute_parent_image_tag(DATABASE, "base") != other._compute_parent_image_tag(DATABASE, "base")


def test_servers_with_an_engine_are_made_from_another_image_than_the_others() -> None:
    kinds = {host.server_class: parent_image_kind(host) for host in TOPOLOGY.hosts.values()}
    assert {name for name, kind in kinds.items() if kind == DATABASE} == {"dbserver", "emergency"}
    assert {name for name, kind in kinds.items() if kind == PLAIN} == {"appserver", "bmc", "controller", "disk"}
