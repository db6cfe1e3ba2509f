"""Parsing of Oracle connect strings: JDBC URLs, Easy Connect strings, descriptors and aliases of tnsnames.ora.

The drivers' parsers skip what they do not support. This one must find every host that any driver could connect to.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace

from lab.core.errors import BadInput, format_valid_choices_hint
from lab.core.text import _, labelled

DEFAULT_PORT = 1521
MAX_DEPTH = 12
ALIAS = r"[\w.$-]+"
HOST = r"\[[\w:.]+\]|[\w.-]+"
URL = re.compile(r"(?is)(?P<driver>jdbc:oracle:\w+:)?(?:(?P<account>[^(?]*/.*|[\w$#]*)@)?(?P<target>.*)")
ACCOUNT_PROPERTY = re.compile(r'(?i)(?<=[?&])(?:user|[\w.]*password)=(?:"[^"]*"|[^&]*)&?')
EASY_CONNECT = re.compile(
    rf"(?:(?:(?P<protocol>\w+):)?//)?(?P<hosts>(?:{HOST})(?::\d+)?(?: *[,;] *(?:{HOST})(?::\d+)?)*)"
    r"(?::(?P<SID>[\w$]+)|/(?P<SERVICE_NAME>[\w.$-]*)(?::(?P<SERVER>\w+))?(?:/(?P<INSTANCE_NAME>\w+))?)?"
)
INDIRECT_ROUTE = re.compile(
    r"(?i)\bldaps?(?=:)|\bconfig-\w+(?=://)|[\w.]*proxy\w*(?=\s*=)|source_route(?=\s*=[\s\"']*(on|yes|true))"
    r"|\bons\.?(nodes|configuration)(?=\s*=)"
)
# A driver may copy a property into its descriptor, where parentheses would add an address.
ADDRESS_PROPERTY = re.compile(r"(?i)(?:^|[&(])\s*(host|address|backup)\s*=")
SURPLUS_PARENTHESIS = re.compile(r"[ \t]*[()]")
MISTYPED_SIGN = re.compile(r"[^\t-\r -~\w]")


@dataclass(frozen=True)
class Parameter:
    """One `(NAME=value)` or `(NAME=(…)(…))` of a connect descriptor. The name is in upper case."""

    name: str
    value: str = ""
    children: tuple[Parameter, ...] = ()

    def __str__(self) -> str:
        return f"({self.name}={self.value}{''.join(map(str, self.children))})"

    def find_all(self, *names: str, skip: str = "") -> Iterator[Parameter]:
        """Yield the parameters with one of these names at any depth, except inside a parameter named `skip`."""
        if self.name in names:
            yield self
        for child in self.children if self.name != skip else ():
            yield from child.find_all(*names, skip=skip)

    def list_values(self, name: str, skip: str = "") -> list[str]:
        """List the different values that a parameter has at any depth, without quotation marks."""
        return list(dict.fromkeys(item.value.strip("\"'") for item in self.find_all(name, skip=skip) if item.value))

    def get(self, name: str) -> str:
        """Return the value of a parameter directly inside this one, or an empty string."""
        return next((child.value.strip("\"'") for child in self.children if child.name == name), "")

    def without(self, *names: str) -> Parameter:
        """Return a copy that has none of these parameters directly inside it."""
        return replace(self, children=tuple(child for child in self.children if child.name not in names))

    def with_values(self, **values: str | int) -> Parameter:
        """Return a copy with these parameters directly inside it. New ones come first, and others keep their place."""
        changed = {name: Parameter(name, str(value)) for name, value in values.items()}
        children = [changed.get(child.name, child) for child in self.children]
        return replace(self, children=(*(item for item in changed.values() if item not in children), *children))


@dataclass(frozen=True)
class ConnectString:
    """A connect string without its user name and password. `str()` returns it as it was written.

    Attributes:
        prefix: The start of a JDBC URL, such as `jdbc:oracle:thin:@`. It is empty for other strings.
        target: The descriptor, Easy Connect string or alias.
        properties: The text after `?`.
        aliases: The entries of tnsnames.ora that the string uses, by upper-case alias.
        had_credentials: Whether a user name or password was removed.
    """

    prefix: str
    target: str
    properties: str
    aliases: Mapping[str, str]
    had_credentials: bool = False

    def __str__(self) -> str:
        return f"{self.prefix}{self.target}?{self.properties}".removesuffix("?")

    @property
    def descriptor(self) -> Parameter:
        """The descriptor that the string stands for, in whichever form it is written."""
        target = self.aliases.get(self.target.upper(), self.target)
        return _parse_target(target if target.startswith("(") else f"{target}?{self.properties}")

    def list_values(self, name: str) -> list[str]:
        """List the different values of a parameter, such as HOST, including those in TAF's BACKUP aliases."""
        return Parameter(
            "DESCRIPTION_LIST", "", (self.descriptor, *map(_parse_target, self.aliases.values()))
        ).list_values(name)

    def replace_hosts(self, translate: Callable[[str], str]) -> ConnectString:
        """Return a copy in which each host is replaced with `translate(host)`, and nothing else is changed."""
        aliases = {name: _replace_hosts(target, translate) for name, target in self.aliases.items()}
        target = self.target if self.target.upper() in aliases else _replace_hosts(self.target, translate)
        return replace(self, target=target, aliases=aliases)


def parse_connect_string(text: str, tnsnames: Mapping[str, str | BadInput] | None = None) -> ConnectString:
    """Parse a connect string. `tnsnames` has the entries of tnsnames.ora, by upper-case alias.

    Raises:
        BadInput: The string is malformed, or connects by other means than plain TCP. No message shows a password.
    """
    text, removed = ACCOUNT_PROPERTY.subn("", text.strip())
    _require_no_password(text)
    url = URL.fullmatch(text)
    assert url, "the pattern matches any text"
    _require_plain_text_and_direct_route(url["target"])
    target, properties = (part.strip() for part in url["target"].rstrip("&").partition("?")[::2])
    aliases, known = dict[str, str](), tnsnames or {}
    pending = [target] if re.fullmatch(ALIAS, target) else _parse_target(target).list_values("BACKUP")
    while pending:
        if (alias := pending.pop().upper()) not in known:
            if error := next((item for item in reversed([*known.values()]) if isinstance(item, BadInput)), None):
                raise error  # an entry that is never closed hides those after it, also from the drivers
            todo = (
                format_valid_choices_hint(known) if known else _("Put a tnsnames.ora with this alias beside site.yml")
            )
            raise BadInput(_("tnsnames.ora has no alias {}").format(alias), todo=todo)
        if isinstance(entry := known[alias], BadInput):
            raise entry
        if alias not in aliases:
            aliases[alias] = entry
            pending += _parse_entry(alias, entry).list_values("BACKUP")
    prefix = f"{url['driver']}@" if url["driver"] else ""
    string = ConnectString(prefix, target, properties, aliases, bool(removed or url["account"]))
    _require_valid_values(string)
    return string


def parse_tnsnames(text: str) -> Iterator[tuple[str, str | BadInput]]:
    """Yield (upper-case alias, value) for each entry of a tnsnames.ora, including IFILE.

    The value of a malformed entry is its error. Text that belongs to no entry has an empty alias.
    """
    text, position = re.sub(r"#.*", "", text).rstrip(), 0
    aliases = rf"({ALIAS}(?:\s*,\s*{ALIAS})*)\s*="
    entry, next_entry = re.compile(rf"\s*{aliases}\s*(\(|.+)"), re.compile(rf"\n[ \t]*{aliases}")
    while first := re.compile(r"\S").search(text, position):
        start, match = first.start(), entry.match(text, position)
        end, depth = (match.end(), int(match[2] == "(")) if match else (start, 0)
        while depth and end < len(text):
            end, depth = end + 1, depth + {"(": 1, ")": -1}.get(text[end], 0)
        if match and not depth and not SURPLUS_PARENTHESIS.match(text, end):
            value: str | BadInput = text[match.start(2) : end].strip()
        else:
            end = following.start() if (following := next_entry.search(text, end)) else len(text)
            value = _describe_malformed_entry(text, start, end)
        for alias in match[1].split(",") if match else [""]:
            yield alias.strip().upper(), value
        position = end


def _describe_malformed_entry(text: str, start: int, end: int) -> BadInput:
    """Name the entry's line, or that of a sign in it which looks like another or cannot be seen."""
    sign = MISTYPED_SIGN.search(text, start, end)
    line = text.count("\n", 0, sign.start() if sign else start) + 1
    if sign:
        return BadInput(_("line {} has {!r}").format(line, sign[0]), todo=_("Write it in ASCII, or remove it"))
    return BadInput(_("the entry in line {} is malformed").format(line), todo=_("Check its parentheses"))


def normalize_host(host: str) -> str:
    """Return one spelling for all ways to write a host name or an IP address."""
    try:
        return str(ipaddress.ip_address(host.strip("[]")))
    except ValueError:
        return host.lower().removesuffix(".")


def _malformed() -> BadInput:
    return BadInput(
        _("the connect string is malformed"),
        todo=_("Write a JDBC URL, host:port/service, an alias, or (DESCRIPTION=…) with all its parentheses"),
    )


def _require_no_password(text: str) -> None:
    if re.search(r"(?i)(password|\bpwd)\s*=", text):
        raise BadInput(
            _("the connect string contains a password"),
            todo=_("Remove it. Of a .NET or ODBC string, write only the data source"),
        )


def _require_plain_text_and_direct_route(text: str) -> None:
    if route := INDIRECT_ROUTE.search(text) or ADDRESS_PROPERTY.search(text.partition("?")[2]):
        raise BadInput(
            _("the connect string uses {}, which would lead out of the replica").format(route[0].strip("&(= ")),
            todo=_("Write the descriptor with the database's own addresses"),
        )
    if character := re.search(r"[^\t-\r -~]|[{}`]", text):  # Ansible would evaluate braces
        raise BadInput(
            _("the connect string contains {!r}").format(character[0]),
            todo=_("Write it in ASCII, without placeholders"),
        )


def _require_valid_values(string: ConnectString) -> None:
    rules = {
        "PROTOCOL": ("tcp", _("The replica's listeners have only TCP: write that, with its port")),
        "HOST": (rf"{HOST}|[\w:.]+", _("Write one host name or IP address")),
        **dict.fromkeys(("PORT", "RETRY_COUNT"), (r"\d{1,5}", _("Write a number"))),
        "SERVICE_NAME": (r"[a-z][\w.-]{0,63}", _("Use a letter, then up to 63 letters, digits, '_', '.' and '-'")),
    }
    for name, (pattern, todo) in rules.items():
        for value in string.list_values(name):
            if not re.fullmatch(pattern, value, re.IGNORECASE):
                raise BadInput(_("the connect string has {}={}").format(name, value), todo=todo)
    for descriptor in (string.descriptor, *map(_parse_target, string.aliases.values())):
        descriptions = list(descriptor.find_all("DESCRIPTION"))
        hosts = [address.get("HOST") for address in descriptor.find_all("ADDRESS")]
        if not (descriptions and all(hosts) and all(map(_has_own_address_and_service, descriptions))):
            raise BadInput(_("the connect string lacks a host or a service"), todo=_malformed().todo)


def _has_own_address_and_service(description: Parameter) -> bool:
    """Return whether a DESCRIPTION has both in the places where drivers look for them. TAF's BACKUP does not count."""
    return any(description.find_all("ADDRESS", skip="BACKUP")) and any(
        data.get("SERVICE_NAME") or data.get("SID") for data in description.children if data.name == "CONNECT_DATA"
    )


def _parse_entry(alias: str, entry: str) -> Parameter:
    """Parse the value of an alias. An error names the alias, because the user's own string does not have the fault."""
    try:
        _require_no_password(entry)
        _require_plain_text_and_direct_route(entry)
        return _parse_target(entry)
    except BadInput as error:
        raise BadInput(labelled(f"tnsnames.ora: {alias}", error.what), todo=error.todo) from None


def _parse_target(target: str) -> Parameter:
    """Parse a descriptor, or an Easy Connect string with its properties."""
    descriptor, rest = _parse_parameter(target if target.startswith("(") else _convert_easy_connect(target))
    if rest or descriptor.name not in ("DESCRIPTION", "DESCRIPTION_LIST"):
        raise _malformed()
    return descriptor


def _parse_parameter(text: str, depth: int = 0) -> tuple[Parameter, str]:
    """Parse the parameter at the start of `text`, and return it with the remaining text."""
    if depth > MAX_DEPTH or not (match := re.match(r'\(\s*(\w+)\s*=\s*("[^"()]*"|[^()"]*)\s*', text)):
        raise _malformed()
    rest, children = text[match.end() :], []
    while rest.startswith("(") and not match[2]:
        child, rest = _parse_parameter(rest, depth + 1)
        children.append(child)
    if not rest.startswith(")"):
        raise _malformed()
    return Parameter(match[1].upper(), match[2].strip(), tuple(children)), rest[1:].lstrip()


def _convert_easy_connect(text: str) -> str:
    """Convert an Easy Connect string, or JDBC's `host:port:SID`, to a descriptor."""
    target, properties = text.partition("?")[::2]
    if not (match := EASY_CONNECT.fullmatch(target)):
        raise _malformed()
    options = re.findall(r"(?:^|&)\s*(\w+)\s*=\s*([\w. ]+)", properties)
    parts = [f"({name}={value})" for name, value in options if not name.upper().startswith(("TNS_ADMIN", "POOL_"))]
    for group in match["hosts"].split(";"):
        addresses, port = "", str(DEFAULT_PORT)
        for host, own_port in reversed(re.findall(rf"({HOST})(?::(\d+))?", group)):
            port = own_port or port  # a port also applies to the hosts before it
            addresses = f"(ADDRESS=(PROTOCOL={match['protocol'] or 'TCP'})(HOST={host})(PORT={port})){addresses}"
        parts.append(f"(ADDRESS_LIST={addresses})")
    data = "".join(f"({name}={value})" for name, value in match.groupdict().items() if value and name.isupper())
    data += "".join(f"({name}={value})" for name, value in options if name.upper().startswith("POOL_"))
    return f"(DESCRIPTION={''.join(parts)}(CONNECT_DATA={data}))"


def _replace_hosts(target: str, translate: Callable[[str], str]) -> str:
    if match := EASY_CONNECT.match(target):
        hosts = re.sub(rf"({HOST})(:\d+|)", lambda host: translate(host[1]) + host[2], match["hosts"])
        return target[: match.start("hosts")] + hosts + target[match.end("hosts") :]
    return re.sub(r"""(?i)(\(\s*HOST\s*=\s*["']*)([^\s"'()]+)""", lambda host: host[1] + translate(host[2]), target)
