"""Forms as Word files: docxtpl fills the hospital's letterhead, and the form goes where that says `{{ form }}`."""

import io
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING
from zipfile import BadZipFile

from jinja2 import Environment, PackageLoader, StrictUndefined, Template, TemplateError
from jinja2.sandbox import SandboxedEnvironment

from lab.core.errors import BadInput
from lab.core.text import _
from lab.training.dossier.form import QR_MM, PrintableDocument, QrCode, to_printable_text

if TYPE_CHECKING:  # docx and docxtpl are optional, so the functions import them
    from docxtpl import DocxTemplate

LETTERHEAD = "letterhead.docx"
FORM_PLACEHOLDER, PICTURE = "[[form]]", "[[picture]]"


@cache
def build_default_letterhead() -> bytes:
    """Build the default Word template: A4, with a header and a footer."""
    import docx
    from docx.enum.text import WD_ALIGN_PARAGRAPH
    from docx.oxml import OxmlElement
    from docx.oxml.ns import qn
    from docx.shared import Mm, Pt

    document, stream = docx.Document(), io.BytesIO()
    page, font = document.sections[0], document.styles["Normal"].font
    page.page_width, page.page_height = Mm(210), Mm(297)
    page.left_margin = page.right_margin = Mm(18)
    page.top_margin = page.bottom_margin = Mm(20)
    font.name, font.size = "Arial", Pt(9)
    font.element.rPr.rFonts.set(qn("w:eastAsia"), "宋体")
    for part, text in ((page.header, "{{ hospital }}"), (page.footer, "{{ title }}  ·  {{ digest }}  ·  ")):
        part.paragraphs[0].text, part.paragraphs[0].alignment = text, WD_ALIGN_PARAGRAPH.CENTER
    page.footer.paragraphs[0]._p.append(OxmlElement("w:fldSimple", {qn("w:instr"): "PAGE"}))
    document.add_paragraph("{{ form }}")
    document.core_properties.author = document.core_properties.comments = ""
    document.save(stream)
    return stream.getvalue()


def write_forms_as_docx(
    path: Path, forms: Sequence[PrintableDocument], letterhead: Path, placeholders: Mapping[str, str]
) -> None:
    """Write forms to a Word file, using `letterhead` as the template.

    The forms replace the placeholder `{{ form }}`, or are appended if the template does not have it.
    `placeholders` fills the other placeholders.
    """
    from docx.oxml import parse_xml
    from docx.oxml.ns import nsdecls
    from docx.shared import Mm

    template = render_letterhead(letterhead, placeholders)
    document = template.docx
    place = (
        next((paragraph for paragraph in document.paragraphs if FORM_PLACEHOLDER in paragraph.text), None)
        or document.add_paragraph()
    )
    page = document.sections[-1]
    width = page.page_width.twips - page.left_margin.twips - page.right_margin.twips
    for element in parse_xml(
        f"<w:body {nsdecls('w')}>{_load_body_template().render(forms=forms, width=width)}</w:body>"
    ):
        place._p.addprevious(element)
    place._p.getparent().remove(place._p)
    codes = (block for form in forms for block in form.blocks if isinstance(block, QrCode))
    for paragraph, code in zip(
        (paragraph for paragraph in document.paragraphs if paragraph.text == PICTURE), codes, strict=False
    ):
        paragraph.clear().add_run().add_picture(code.png(), Mm(QR_MM))
    template.save(path)


def render_letterhead(letterhead: Path, placeholders: Mapping[str, str]) -> DocxTemplate:
    """Load the Word template `letterhead`, fill its placeholders with `placeholders`, and return it.

    If the file does not exist, use the default template. Raise BadInput if the template is invalid.
    """
    from docxtpl import DocxTemplate

    context = {**{name: to_printable_text(text) for name, text in placeholders.items()}, "form": FORM_PLACEHOLDER}
    try:
        template = DocxTemplate(
            io.BytesIO(letterhead.read_bytes() if letterhead.exists() else build_default_letterhead())
        )
        template.render(context, SandboxedEnvironment(undefined=StrictUndefined), autoescape=True)
    except (BadZipFile, KeyError, ValueError, SyntaxError, TemplateError) as error:
        todo = _("Save it as .docx, with no placeholders but {}")
        what = _("The letterhead cannot be used")
        raise BadInput(what, where=f"{letterhead}: {error}", todo=todo.format(", ".join(context))) from None
    return template


@cache
def _load_body_template() -> Template:
    environment = Environment(loader=PackageLoader("lab", "training/dossier"), autoescape=True)
    environment.filters["printable"] = to_printable_text
    return environment.get_template("form.xml.j2", globals={"picture": PICTURE})
