"""`lab down --purge` while another lab of this checkout is at work."""

from pathlib import Path

import pytest

from lab.core.settings import LabSettings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker import cleanup


@pytest.mark.parametrize(("others", "whose"), [([], ""), (["second"], "first")])
def test_images_that_another_lab_may_be_about_to_use_stay(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, others: list[str], whose: str
) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(replicas, "list_other_locked_labs", lambda _: others)
    monkeypatch.setattr(cleanup, "remove_lab", lambda *_: {})
    monkeypatch.setattr(cleanup, "remove_unused_cached_images", lambda _, lab: lab)
    lab = SiteReplica(LabSettings("first"))
    lab.__dict__["client"] = None
    messages: list[str] = []
    assert replicas.down(lab, purge=True, progress=messages.append) == {"images": whose}
    assert any("second" in line for line in messages) == bool(others)
