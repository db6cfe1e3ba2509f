"""A second `limits:` must not silently replace the first."""

import pytest

from lab.core.errors import BadInput
from lab.core.yamlvalues import parse_yaml


def test_a_repeated_key_is_refused_with_its_line() -> None:
    with pytest.raises(BadInput, match="line 3: the key 'limits' is there twice"):
        parse_yaml("a:\n  limits: {x: 1}\n  limits: {y: 2}\n")


def test_a_key_may_override_a_merged_one() -> None:
    assert parse_yaml("a: &a {x: 1}\nb: &b {<<: *a, x: 2}\nc: {<<: *b, x: 3}")["c"] == {"x": 3}
