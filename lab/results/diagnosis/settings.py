"""The search for a pool and its settings in the text of an application.

Only known names with a number, a truth value or a variable's name are kept,
so no password can get into a stored run.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import NamedTuple
from xml.etree import ElementTree

SEARCHED_SUFFIXES = (".properties", ".yml", ".yaml", ".xml", ".conf", ".cfg", ".ini", ".toml", ".env", ".sh", ".py")
POOL_PATTERNS = {
    "HikariCP": "hikari",
    "Druid": "druid",
    "UCP": r"oracle[./]?ucp|\bucp\d*[-.]",
    "python-oracledb": r"(?:import|from) oracledb|\bdpy-\d",
}
# The words of a name -> its purpose in pools.yml, and the seconds of one unit (0 for a switch).
KNOWN_SETTINGS = {
    "oracle jdbc read timeout": ("read", 0.001),
    "oracle net read timeout": ("read", 0.001),
    "socket timeout": ("read", 0.001),
    "call timeout": ("read", 0.001),
    "oracle net connect timeout": ("connect", 0.001),
    "tcp connect timeout": ("connect", 1),
    "connect timeout": ("connect", 0.001),
    "connection timeout": ("borrow", 0.001),
    "connection wait timeout": ("borrow", 1),
    "wait timeout": ("borrow", 0.001),
    "max wait": ("borrow", 0.001),
    "max wait millis": ("borrow", 0.001),
    "connection validation timeout": ("validate", 1),
    "validation timeout": ("validate", 0.001),
    "ping timeout": ("validate", 0.001),
    "ping interval": ("validate", 1),
    "test on borrow": ("validate", 0),
    "validate connection on borrow": ("validate", 0),
    "break after acquire failure": ("refill", 0),
    "time between connect error millis": ("refill", 0.001),
}
VALUE = r"(?P<value>true|false|-?\d[\d_]{0,8}(?:\.\d+)?)(?! *\*|[\w.])"
# As Spring, Tomcat, the shell, Maven and Jinja write them. A default that is no plain value is not read.
PLACEHOLDER = rf"(?:\$\{{?|@|\{{\{{ *)(?P<variable>[a-z_][\w.-]*)(?::-?{VALUE.replace('<value>', '<default>')}(?=}}))?"
SETTING = re.compile(
    rf"(?:(?<=-D)|(?<![a-z(])(?<!\$\{{))(?P<name>{'|'.join(name.replace(' ', '[._-]?') for name in KNOWN_SETTINGS)})"
    rf"""[]"'\\ ]*(?:[=:>]|value=)["'\\ ]*(?:{VALUE}|{PLACEHOLDER})""",
    re.IGNORECASE,
)
COMMENT = re.compile(r"(?s:<!--.*?-->)|(?<!\S)#.*")
LIBRARY_FILE = re.compile(r"META-INF/(?:maven|native-image)/|site-packages/|(?:^|/)oracle(?:db)?/")
# HTTP clients and caches have settings with the same names.
DATABASE_WORDS = re.compile(r"data.?source|jdbc|oracle|hikari|druid|\bdb[._]", re.IGNORECASE)


class PoolSetting(NamedTuple):
    """A setting in an application. `seconds` is 0 or less for a switch, and for a time-out that is turned off."""

    purpose: str
    text: str
    seconds: float

    @property
    def is_unread(self) -> bool:
        """Whether its value is a placeholder that nothing defines. Then `seconds` is 0."""
        return "=${" in self.text


def find_pool_names(texts: Mapping[str, str]) -> list[str]:
    """Return the pools that the files' texts name, or else those that the files' names show to be installed."""
    contents = [COMMENT.sub("", text) for file, text in texts.items() if not LIBRARY_FILE.search(file)]
    for text in (" ".join(contents).lower(), " ".join(texts).lower()):
        if pools := [pool for pool, pattern in POOL_PATTERNS.items() if re.search(pattern, text)]:
            return pools
    return []


def find_pool_settings(texts: Mapping[str, str], release: Mapping[str, str] | None = None) -> Iterator[PoolSetting]:
    """Yield the known settings of drivers and pools.

    Args:
        texts: The text of each file, by its name.
        release: All files that may define a placeholder, if there are more than `texts`.
    """
    meanings = {name.replace(" ", ""): meaning for name, meaning in KNOWN_SETTINGS.items()}
    for file, text in texts.items():
        for match, context in _search_file(file, text) if _is_searched(file) else ():
            if not DATABASE_WORDS.search(f"{file.rpartition('/')[2]} {context}"):
                continue
            purpose, unit_s = meanings[re.sub("[._-]", "", match["name"].lower())]
            values = _resolve(match, release or texts)
            place = f"{file}, ${{{match['variable']}}}" if match["variable"] else file
            for value in values:
                number = 0 if value.isalpha() else float(value.replace("_", ""))
                yield PoolSetting(purpose, f"{match['name']}={value} ({place})", number * unit_s)
            if not values:
                yield PoolSetting(purpose, f"{match['name']}=${{{match['variable']}}} ({file})", 0)


def _is_searched(file: str) -> bool:
    return file.lower().endswith(SEARCHED_SUFFIXES) and not LIBRARY_FILE.search(file)


def _search_file(file: str, text: str) -> list[tuple[re.Match[str], str]]:
    """Return each setting with the text that shows what it belongs to."""
    if file.lower().endswith(".xml"):
        with suppress(ElementTree.ParseError, RecursionError):  # a fragment or a template is searched as text
            return list(_search_element(ElementTree.fromstring(text.lstrip("\ufeff \t\r\n")), ""))
    text = COMMENT.sub("", text)
    return [
        (match, text if file.lower().endswith(".py") else " ".join(_list_enclosing_lines(text[: match.end()])))
        for match in SETTING.finditer(text)
    ]


def _search_element(element: ElementTree.Element, enclosing: str) -> Iterator[tuple[re.Match[str], str]]:
    """Search an element and those inside it. A setting is an attribute, an element, or a name with a value."""
    tag = element.tag.rpartition("}")[2]
    attributes = {name.rpartition("}")[2]: value for name, value in element.items() if "XMLSchema" not in name}
    text = (element.text or "").strip()
    name = attributes.get("name") or attributes.get("key") or element.findtext("{*}name", "")
    value = attributes.get("value") or element.findtext("{*}value") or text
    pairs = [*attributes.items(), (tag, text), (name, value)]
    lines = [f"{key.strip()}={content.strip()}" for key, content in pairs]
    context = " ".join([enclosing, *lines])
    settings = {match[0]: match for line in lines for match in SETTING.finditer(line)}
    yield from ((match, context) for match in settings.values())
    for child in element:
        if not child.tag.endswith("value") or len(child):  # a plain value is already in `pairs`
            yield from _search_element(child, context)


def _resolve(setting: re.Match[str], release: Mapping[str, str]) -> list[str]:
    """Return a setting's value, or none if it is unknown. Profiles can give a placeholder several values.

    site.yml wins against the application's files, and those against the placeholder's default.
    """
    if not (variable := setting["variable"]):
        return [setting["value"]]
    for files in (release.keys() & {"site.yml"}, filter(_is_searched, release)):
        if values := [value for file in files for value in _find_definitions(variable, release[file])]:
            return list(dict.fromkeys(filter(None, values)))
    return [setting["default"]] if setting["default"] else []


def _find_definitions(variable: str, text: str) -> Iterator[str]:
    """Yield each value that the text gives a variable, also as nested keys of YAML. It is "" if it is not plain."""
    text = COMMENT.sub("", text) if variable.rpartition(".")[2] in text else ""
    definition = rf"""(?<![\w.{{$-])(?:-D|--)?(?P<key>[\w.-]+)["' ]*[=:]["' ]*(?:{VALUE})?"""
    for match in re.finditer(definition, text):
        if f".{variable}".endswith(f".{match['key']}"):
            parents = [line.strip(": ") for line in _list_enclosing_lines(text[: match.end()])[1:]]
            if variable in (match["key"], ".".join([*reversed(parents), match["key"]])):
                yield match["value"] or ""


def _list_enclosing_lines(text: str) -> list[str]:
    """Return the last line, and the less indented lines under which it stands, such as its parent keys in YAML."""
    enclosing, smallest_indent = [], len(text)
    for line in reversed(text.splitlines()):
        if line.strip() and (indent := len(line) - len(line.lstrip())) < smallest_indent:
            enclosing.append(line)
            smallest_indent = indent
    return enclosing
