"""Properties of connect strings and tnsnames.ora, on generated descriptors in any spacing and letter case."""

import re
from contextlib import suppress
from typing import NamedTuple

import oracledb
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from lab.core.connect_string import parse_connect_string, parse_tnsnames
from lab.core.errors import BadInput

QUICK = settings(max_examples=40, derandomize=True, deadline=None, database=None)
HOSTS = st.sampled_from(["db1", "DB-2.clinic.example", "10.0.0.7", "scan_a", "host", "port.example"])
ADDRESSES = st.lists(st.tuples(HOSTS, st.integers(1, 65535)), min_size=1, max_size=4)
SERVICES = st.sampled_from(["his", "HIS.clinic.example", "lis_2", "host"])
BLANKS = ["", "", " ", "\t", "\n", "\r\n    "]
COMMENTS = [" # (old\n", "\n# HIS = (HOST=gone))\n", "\n#主库\n"]


class Descriptor(NamedTuple):
    addresses: list[tuple[str, int]]
    service: str
    has_list: bool

    def __str__(self):
        addresses = "".join(f"(ADDRESS=(PROTOCOL=TCP)(HOST={host})(PORT={port}))" for host, port in self.addresses)
        addresses = f"(ADDRESS_LIST={addresses})" if self.has_list else addresses
        return f"(DESCRIPTION={addresses}(CONNECT_DATA=(SERVICE_NAME={self.service})))"

    def type_in(self, random, blanks=BLANKS):
        """Return the descriptor with keywords in any letter case, and blanks around its punctuation."""
        text = re.sub(r"(?<=\()\w+", lambda word: random.choice([str.lower, str.upper, str.title])(word[0]), str(self))
        return re.sub(r"[()=]", lambda sign: random.choice(blanks) + sign[0] + random.choice(blanks), text)


DESCRIPTORS = st.builds(Descriptor, ADDRESSES, SERVICES, st.booleans())
ENTRIES = st.dictionaries(st.sampled_from(["HIS", "LIS.WORLD", "PACS_1", "DR-2"]), DESCRIPTORS, min_size=1)
RANDOM = st.randoms(use_true_random=True)  # its seed is drawn
PIECES = st.sampled_from([*"()=,;:/@?&#\"'[] \n\\", "HOST", "(BACKUP=HIS)", "IFILE=", "//", "（", "\x00", "²", "9" * 9])


def list_addresses(string):
    return [(address.get("HOST"), int(address.get("PORT"))) for address in string.descriptor.find_all("ADDRESS")]


@QUICK
@given(DESCRIPTORS, RANDOM, st.sampled_from(["", "jdbc:oracle:thin:@"]))
def test_spacing_and_case_do_not_change_a_descriptor(descriptor, random, prefix):
    typed = prefix + descriptor.type_in(random).strip()
    string = parse_connect_string(typed)
    assert str(string.descriptor) == str(descriptor)
    assert str(string) == typed


@QUICK
@given(ADDRESSES, SERVICES, RANDOM)
def test_easy_connect_has_the_addresses_that_the_driver_finds(addresses, service, random):
    hosts = ",".join(random.choice([host, f"{host}:{port}"]) for host, port in addresses)
    text = f"{random.choice(['', '//', 'tcp://'])}{hosts}/{service}"
    driver = oracledb.ConnectParams()
    driver.parse_connect_string(text)
    string = parse_connect_string(text)
    assert list_addresses(string) == list_addresses(parse_connect_string(driver.get_connect_string()))
    assert string.list_values("SERVICE_NAME") == [service]


@QUICK
@given(DESCRIPTORS, RANDOM, st.booleans())
def test_replacing_hosts_replaces_each_host_and_nothing_else(descriptor, random, is_easy):
    easy = ",".join(f"{host}:{port}" for host, port in descriptor.addresses) + f"/{descriptor.service}"
    string = parse_connect_string(easy if is_easy else descriptor.type_in(random))
    replaced = parse_connect_string(str(string.replace_hosts("new-{}".format)))
    assert list_addresses(replaced) == [(f"new-{host}", port) for host, port in descriptor.addresses]
    assert str(replaced).replace("new-", "") == str(string)


@QUICK
@given(DESCRIPTORS, st.text("abc@/:#$(", max_size=5), st.sampled_from(["his/{}@{}", "jdbc:oracle:thin:his/{}@{}"]))
def test_a_password_is_in_no_result_and_no_message(descriptor, signs, form):
    try:
        shown = repr(parse_connect_string(form.format(f"Tiger{signs}Tiger", descriptor)))
    except BadInput as error:
        shown = str(error)
    assert "Tiger" not in shown


@QUICK
@given(DESCRIPTORS, RANDOM)
def test_a_descriptor_that_lacks_any_parenthesis_is_refused(descriptor, random):
    text = descriptor.type_in(random)
    place = random.choice([sign.start() for sign in re.finditer("[()]", text)])
    with pytest.raises(BadInput):
        parse_connect_string(text[:place] + text[place + 1 :])


def type_tnsnames(entries, random):
    return [
        f"{random.choice([alias, alias.lower()])}{random.choice(BLANKS)}={entry.type_in(random, BLANKS + COMMENTS)}\n"
        for alias, entry in entries.items()
    ]


@QUICK
@given(ENTRIES, RANDOM)
def test_comments_spacing_and_case_do_not_change_tnsnames(entries, random):
    parsed = dict(parse_tnsnames("".join(type_tnsnames(entries, random))))
    descriptors = {alias: str(parse_connect_string(alias.lower(), parsed).descriptor) for alias in parsed}
    assert descriptors == {alias: str(entry) for alias, entry in entries.items()}


@QUICK
@given(ENTRIES, RANDOM)
def test_a_surplus_parenthesis_spoils_no_other_entry(entries, random):
    texts = type_tnsnames(entries, random)
    texts.insert(random.randint(0, len(texts)), f"BROKEN = {random.choice([*entries.values()])})\n")
    parsed = dict(parse_tnsnames("".join(texts)))
    assert isinstance(parsed["BROKEN"], BadInput)
    for alias, entry in entries.items():
        assert str(parse_connect_string(alias, parsed).descriptor) == str(entry)


@QUICK
@given(DESCRIPTORS, st.lists(st.tuples(st.integers(0, 150), st.integers(0, 9), PIECES), min_size=1, max_size=4))
def test_damaged_text_is_refused_or_keeps_no_host_from_being_replaced(descriptor, edits):
    text = f"HIS = {descriptor}"
    for place, removed, piece in edits:
        text = text[:place] + piece + text[place + removed :]
    entries = dict(parse_tnsnames(text))
    for target in ("HIS", text.removeprefix("HIS = ")):
        with suppress(BadInput):
            assert parse_connect_string(target, entries).replace_hosts(lambda _: "x").list_values("HOST") == ["x"]
