"""What a desk's page consists of."""

from __future__ import annotations

from dataclasses import dataclass

from lab.core.text import Text


@dataclass(frozen=True)
class FormField:
    """One input field of a web form.

    Attributes:
        name: The field's name in the request. Dots mark nested values, as in "lines.0.drug_id".
        kind: The type of the value: "whole" (an integer), "text", "decimal" or "date". A "paper" field is a
            paper form's number, which becomes the request's key.
        options: The choices, as (value to send, label) pairs. If empty, the user types the value.
        after: The field stays hidden until the field of this name is filled in.
    """

    name: str
    label: Text
    kind: str = "whole"
    required: bool = True
    options: tuple[tuple[str, Text], ...] = ()
    after: str = ""


@dataclass(frozen=True)
class DepartmentWebForm:
    """A form on the web page of a hospital department.

    Attributes:
        path: The API path that receives the form. Each {name} is replaced by that field's value.
        reads: True if the form only reads data and uses GET. Otherwise it uses POST.
    """

    title: Text
    path: str
    fields: tuple[FormField, ...] = ()
    reads: bool = False


@dataclass(frozen=True)
class DepartmentPage:
    """The definition of one hospital department's web page: its name in the URL, its title and its forms."""

    name: str
    title: Text
    forms: tuple[DepartmentWebForm, ...]
