"""A lab's secrets: made once, readable by their owner alone."""

import base64
import stat

import pytest

from lab.core.errors import BadInput
from lab.core.settings import LabSettings
from lab.replica.docker.secrets import BMC_SECRETS, load_or_generate_secrets

BMCS = {"a": "10.0.0.1", "b": "10.0.0.2"}


@pytest.fixture
def settings(tmp_path, monkeypatch) -> LabSettings:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    return LabSettings("t")


def test_secrets_are_made_once_and_kept(settings) -> None:
    assert load_or_generate_secrets(settings, BMCS) == load_or_generate_secrets(settings, BMCS)


def test_only_the_owner_may_read_them(settings) -> None:
    load_or_generate_secrets(settings, BMCS)
    assert stat.S_IMODE(settings.secrets.stat().st_mode) == 0o600
    assert stat.S_IMODE(settings.state.stat().st_mode) == 0o700


def test_two_labs_share_no_secret(settings) -> None:
    first, second = load_or_generate_secrets(settings, BMCS), load_or_generate_secrets(LabSettings("u"), BMCS)
    assert first.pop("bmc_addresses") == second.pop("bmc_addresses")
    assert not [name for name in first if first[name] == second[name]]


def test_each_bmc_has_a_password_and_a_key_of_its_own(settings) -> None:
    made = load_or_generate_secrets(settings, BMCS)
    assert (
        len(set(made["bmc_passwords"].values())) == len({own["key"] for own in made["bmc_tls"].values()}) == len(BMCS)
    )


def test_other_addresses_need_other_certificates_and_nothing_else(settings) -> None:
    first, second = load_or_generate_secrets(settings, BMCS), load_or_generate_secrets(settings, {"a": "10.0.0.3"})
    assert {name for name in first if first[name] != second[name]} == BMC_SECRETS


def test_the_clusters_key_is_long_enough(settings) -> None:
    assert len(base64.b64decode(load_or_generate_secrets(settings, BMCS)["corosync_authkey"])) >= 128


@pytest.mark.parametrize("text", ["", "[1, 2]", "a: [", "text", "\xff", "bmc_addresses: {}"])
def test_a_damaged_file_is_refused_with_advice_that_works(settings, text) -> None:
    load_or_generate_secrets(settings, BMCS)
    settings.secrets.write_text(text, encoding="latin-1")
    with pytest.raises(BadInput, match="cannot be read.*Delete this file"):
        load_or_generate_secrets(settings, BMCS)
    settings.secrets.unlink()
    assert load_or_generate_secrets(settings, BMCS)["oracle_password"]
