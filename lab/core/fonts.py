"""The Chinese font for PDFs. `python -m lab.core.fonts` exits with 1 if this machine has none that can be embedded."""

from __future__ import annotations

import logging
import os
import sys
from collections.abc import Sequence
from functools import cache

from reportlab.pdfbase import pdfmetrics
from reportlab.pdfbase.cidfonts import UnicodeCIDFont
from reportlab.pdfbase.ttfonts import TTFError, TTFont

from lab.core.text import _, local

log = logging.getLogger(__name__)
FONT_PATHS = (
    "C:/Windows/Fonts/simsun.ttc",
    "C:/Windows/Fonts/msyh.ttc",
    "/usr/share/fonts/truetype/wqy/wqy-microhei.ttc",
    "/usr/share/fonts/truetype/wqy/wqy-zenhei.ttc",
    "/usr/share/fonts/truetype/arphic-gbsn00lp/gbsn00lp.ttf",
)
EMBEDDED, NOT_EMBEDDED = "lab-zh", "STSong-Light"
NO_FONT = _(
    "warning: no Chinese font is installed, so the PDF embeds none and some readers cannot show its text. "
    "Run `sudo apt install fonts-wqy-microhei` and write it again"
)


@cache
def register_chinese_pdf_font(font: str = "", fallback_paths: Sequence[str] = FONT_PATHS) -> str:
    """Register a Chinese font with the PDF library ReportLab, and return the font's name.

    If no usable font file is found, log a warning and use a font that the PDF viewer must provide.

    Args:
        font: The path of the preferred TrueType file.
        fallback_paths: More font files to try. The first with Chinese and Latin characters is used.
    """
    for path in filter(os.path.isfile, [font, *fallback_paths]):
        try:
            candidate = TTFont(EMBEDDED, path)
            if not all(ord(character) in candidate.face.charToGlyph for character in "医A1"):
                raise TTFError("it lacks Chinese or Latin characters")
        except (TTFError, OSError) as error:
            log.warning("The font %s cannot be used: %s", path, error)
        else:
            pdfmetrics.registerFont(candidate)
            return EMBEDDED
    log.warning(local(NO_FONT))
    pdfmetrics.registerFont(UnicodeCIDFont(NOT_EMBEDDED))
    return NOT_EMBEDDED


def spell_missing_characters(text: str, font_name: str) -> str:
    """Replace each character that a registered font lacks with its number, such as [U+4DAE]. A PDF would drop it."""
    font: object = pdfmetrics.getFont(font_name)
    glyphs = font.face.charToGlyph if isinstance(font, TTFont) else range(0x10000)
    return "".join(sign if sign.isspace() or ord(sign) in glyphs else _spell(sign) for sign in text)


@cache
def _spell(sign: str) -> str:
    number = f"[U+{ord(sign):04X}]"
    log.warning(local(_("warning: the PDF's font lacks {}, so it has {} in its place").format(sign, number)))
    return number


if __name__ == "__main__":
    sys.exit(register_chinese_pdf_font() != EMBEDDED)
