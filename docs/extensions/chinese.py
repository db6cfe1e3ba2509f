"""Support for Chinese pages in an English site: their language tag, their line breaks, and the search."""

import re
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.search.en import SearchEnglish

HAN = r"\u4e00-\u9fff"
PUNCTUATION = r"\u3000-\u303f\uff00-\uffef"
BREAK_WITHOUT_SPACE = re.compile(rf"[{PUNCTUATION}]\n|\n[{PUNCTUATION}]|[{HAN}][”…—]?\n“?[{HAN}]")


class BilingualSearch(SearchEnglish):
    """A search index that also holds each Chinese character and each pair of them, and so needs no dictionary."""

    js_splitter_code = rf"""
        var splitQuery = (query) => [...query.matchAll(/(\w+)|(?=([{HAN}]{{2}}))|(?<![{HAN}])([{HAN}])/g)]
            .map((match) => match[1] || match[2] || match[3]);"""

    def split(self, input: str) -> list[str]:
        """Split a text into the terms of the index."""
        return re.findall(rf"\w+|[{HAN}]", input, re.ASCII) + re.findall(f"(?=([{HAN}]{{2}}))", input)

    def stem(self, word: str) -> str:
        """Return an English word's stem, or a Chinese term unchanged."""
        return super().stem(word) if word.isascii() else word


def join_chinese_lines(app: Sphinx, document: nodes.document) -> None:
    """Remove the line breaks in Chinese text, because a browser shows them as spaces."""
    for paragraph in document.findall(nodes.paragraph):
        texts = [text for text in paragraph.findall(nodes.Text) if text]
        for before, text, after in zip(texts, texts[1:], texts[2:], strict=False):
            if text == "\n" and BREAK_WITHOUT_SPACE.search(f"{before}\n{after}"):
                text.parent.children = [child for child in text.parent.children if child is not text]


def set_page_language(app: Sphinx, page: str, template: str, context: dict[str, Any], document: object) -> None:
    """Mark the pages in a folder `zh` as Chinese, so that the browser selects a Chinese font."""
    if "/zh/" in page:
        context["language"] = "zh-CN"


def setup(app: Sphinx) -> None:
    """Register the extension."""
    app.add_search_language(BilingualSearch)
    app.connect("doctree-read", join_chinese_lines)
    app.connect("html-page-context", set_page_language)
