"""A mistake in a YAML file is one line that names the key, in both languages."""

from pathlib import Path

import pytest
from pydantic import Field

from lab.core.errors import BadInput
from lab.core.yamlfile import BilingualTextEntry, Count, Seconds, StrictYamlModel, read_and_validate_yaml


class Example(StrictYamlModel):
    every: Seconds = Field(1, ge=0.05, le=10)
    size: Count | list[Count] = 0
    hints: list[BilingualTextEntry] = []


@pytest.mark.parametrize(
    ("written", "english", "chinese"),
    [
        ("every: 20", "`every` must be 0.05 to 10 seconds, not 20", "`every` 应为 0.05 至 10 秒，不能是 20"),
        ("every: yes", "not 'yes'", "不能是 'yes'"),
        ("every: .nan", "not '.nan'", "不能是 '.nan'"),
        ("evry: 2", "Use one of every, size, hints", "未知的键 'evry'"),
        ("7: 2", "unknown key '7'", "未知的键 '7'"),
        ("size: big", "a whole number (at least 0) or a list", "或列表"),
        ("size: scott/tiger@db", "`size` must be", "`size` 应为"),
        ("hints: [{en: a}, {en: [b]}]", "`hints[2].en` must be text", "应为文字"),
        ("hints: [{}]", "hints[1]: `en` or `zh` is missing", "缺少 `en` 或 `zh`"),
        ("", "The content must be a mapping", "应为映射"),
        ("size: 1\n\tevery: 2", "Invalid YAML in line 2", "第 2 行"),
        ("hints: 中文", "not UTF-8", "编码"),
    ],
)
def test_a_mistake_is_reported(tmp_path: Path, written: str, english: str, chinese: str) -> None:
    (path := tmp_path / "example.yml").write_text(written, encoding="gb18030")
    with pytest.raises(BadInput) as refused:
        read_and_validate_yaml(path, Example)
    line = refused.value.format_one_line()
    assert english in line
    assert chinese in line.zh
    assert str(path) in line
    assert "tiger" not in refused.value.what
