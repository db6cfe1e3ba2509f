"""Build the images of the tests' replica and its second site, so that the gate can do this beside other work."""

from dataclasses import replace

from lab.core.settings import load_lab_settings, make_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker.lock import lab_lock
from lab.replica.docker.preflight import install_tools_and_raise_inotify_limit
from tests.conftest import NAME, say

if not SiteReplica(load_lab_settings(NAME)).status().has_containers:
    lab = SiteReplica(replace(make_settings(NAME, size="tiny"), standby=True))
    with lab_lock(lab.settings):
        install_tools_and_raise_inotify_limit(say)
        store = replicas.prepare_image_store(lab, say)
        store.build_missing_images(store.make_plan(store.ensure_sources()))
