"""Printable PDFs, such as the departments' role cards and paper forms (plan 3.3.1 A–H and 4.2)."""
