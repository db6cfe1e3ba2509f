"""Loading and validation of a site folder."""

import os
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, NamedTuple

from lab.core.capabilities import DEFAULT_CHARACTER_SET
from lab.core.connect_review import DEFAULT_RTO_S
from lab.core.errors import BadInput, suggest_names
from lab.core.plugins import DEFAULT_SITE_FOLDER, find_package, load_plugin
from lab.core.settings import LabSettings, select_site_from_stored_settings, selected_site_folder
from lab.core.suffixes import find_file, list_by_suffix
from lab.core.text import COLON, _
from lab.core.yamlfile import load_yaml_unvalidated, validate_as_type, validation_errors
from lab.plan.catalogue import read_emergency_plan
from lab.replica.faults.catalogue import load_fault_definitions
from lab.replica.images.engines.registry import get_engine
from lab.results.history import LOCUST
from lab.schema.merge.header import MergeHeader, read_merge_header
from lab.schema.scripts.export_order import list_skipped_migrations, order_statements, sort_schema_files
from lab.schema.scripts.export_reader import ExportedStatement, add_mistyped_sign, is_script, read_export, remap_owner
from lab.schema.scripts.export_runner import predict_left_out
from lab.schema.scripts.left_out import LeftOut
from lab.services.emergency.merge_script import MERGE_SCRIPT, UNSUPPORTED_LINK, replace_links_with_staging_tables
from lab.site.application import SiteApplicationSettings
from lab.site.connection import load_site_connection
from lab.site.counters import COUNTERS_SCRIPT, CounterScript, read_counter_script
from lab.site.dump_file import DUMP, is_data_pump_file_name, require_safe_importable_dump
from lab.site.inventory import find_line_in_site_file
from lab.site.lab_name import SITE, load_saved_lab_settings
from lab.site.locust_imports import find_import_problems, parse_python_file
from lab.site.lookups import list_lookups
from lab.site.operation import (
    MAX_INTERVAL_S,
    QUERY,
    ClientOperation,
    read_client_operation_file,
    read_sql_statements,
)
from lab.site.playbook import SitePlaybook
from lab.site.site import Site, SitePlugin
from lab.site.values import SiteFile, SiteWorkloadSettings, validate_site_value
from lab.workload.locust_users import LOCUSTFILE, list_locust_files
from standin.api import mistake

# Names of files and folders that are not meant as input: hidden ones, documents and caches.
NOT_INPUT = re.compile(
    r"\..*|.*\.(md|rst|pdf|docx)|(README|LICENSE)(\.txt)?|__pycache__|desktop\.ini|Thumbs\.db", re.IGNORECASE
)
OTHER_LOAD_SCRIPTS = (".http", ".jmx", ".saz", ".side", ".scala", ".js")
_reused_sites: dict[Path, Site] = {}


def read_site(folder: Path | str | None) -> Site:
    """Load a hospital's configuration from `folder`, or the default site if there is no `folder`.

    Raises:
        BadInput: The configuration is invalid. The message describes the first error.
    """
    folder = folder or DEFAULT_SITE_FOLDER
    if site := _reused_sites.get(Path(folder).resolve()):
        return site
    loader = _SiteLoader(Path(folder).resolve())
    site = loader.load_site()
    if loader.problems:
        raise BadInput(loader.problems[0], where=str(folder), todo=_("`lab site check` names everything that is wrong"))
    return site


@contextmanager
def reuse_site(site: Site) -> Iterator[None]:
    """Let `read_site` return a valid site that was just read, in place of reading its files again."""
    _reused_sites[site.folder] = site
    try:
        yield
    finally:
        del _reused_sites[site.folder]


def load_updated_settings(lab: str | None = None, inventory: Path | None = None) -> LabSettings:
    """Load a lab's saved settings, and override them with site.yml and the production inventory.

    Raises:
        BadInput: The settings, the site or the inventory are invalid.
    """
    from lab.site.production import apply_production_inventory  # slow to import

    select_site_from_stored_settings(lab)
    return apply_production_inventory(
        read_site(selected_site_folder()).apply_to_settings(load_saved_lab_settings(lab)), inventory
    )


class SiteCheck(NamedTuple):
    """A site as far as it is valid, what its engine is known to leave out, and a message for each error."""

    site: Site
    left_out: list[LeftOut]
    problems: list[str]


def check_site(folder: Path) -> SiteCheck:
    """Validate a site's folder without a database. Only this parses the statements of `schema/`, which takes long."""
    loader = _SiteLoader(folder.resolve())
    site = loader.load_site()
    if application := site.application_settings:
        try:
            application.find_port()  # asks Docker, which reading a site must not need
        except BadInput as error:
            loader.problems.append(SITE + COLON + error.format_one_line())
    loader.problems += site.find_server_problems()
    left_out = predict_left_out(site.schema_statements) if get_engine(site.engine).capabilities.own_grammar else []
    return SiteCheck(site, left_out, [*loader.problems, *site.find_unmet_needs(left_out)])


@dataclass
class _SiteLoader:
    """A reader of a hospital's configuration folder that collects all validation errors in `problems`."""

    folder: Path
    problems: list[str] = field(default_factory=list)
    engine: str = "standin"
    _names_application: bool = False
    _creates_schema: bool = False
    _merge_header: MergeHeader = field(default_factory=MergeHeader)

    @property
    def _hooks(self) -> SitePlugin:
        return load_plugin(SitePlugin, find_package(self.folder))

    def load_site(self) -> Site:
        self._refuse_notepad_suffixes()
        values = self._read_site_yml()
        self.engine = values.get("engine", self.engine)
        values.pop("encoding", None)  # each reader finds it by the file's path
        character_set = values.get("character_set", DEFAULT_CHARACTER_SET)
        if character_set != DEFAULT_CHARACTER_SET and not get_engine(self.engine).capabilities.changes_character_set:
            problem = _("{}: the database of {} is always AL32UTF8. Remove `character_set`, or set engine: standin")
            self.problems.append(problem.format(SITE, self.engine))
        try:
            load_fault_definitions(self.folder)
        except BadInput as error:
            self.problems.append(error.format_one_line())
        with self._record_errors_for_file(f"{SITE}: procedure_limits"):
            self._require_known_ids(values.get("procedure_limits", {}))
        connection = None
        with self._record_errors_for_file(f"{SITE}: connect"):
            if section := values.pop("connect", None):
                standby, rto_s = values.get("standby", False), values.get("limits", {}).get("rto_s", DEFAULT_RTO_S)
                rto_s = values.get("procedure_limits", {}).get("3.1-one-node", {}).get("rto_s", rto_s)
                connection = load_site_connection(self.folder, **section, has_standby=standby, rto_s=rto_s)
        workload = self._load_workload(values.pop("workload", None))
        playbook = self._load_playbook(values.pop("playbook", ""), values.pop("packages", []))
        schema = tuple(self._list_schema_files())
        statements = self._load_schema(schema, values.get("owner", ""), values.get("exported", ""))
        site = Site(
            workload=workload,
            playbook=playbook,
            connection=connection,
            folder=self.folder,
            **{"name": "", "owner": "", "title": self._hooks.title or values.get("name", ""), **values},
            package=find_package(self.folder),
            schema=schema,
            schema_statements=tuple(statements),
            operations=tuple(self._load_operations()),
            questions=tuple(self._load_sql_checks()),
            tests=tuple(self._validate_python_checks()),
            opening=tuple(self._load_emergency_sql(for_merge=False)),
            merge=tuple(self._load_emergency_sql(for_merge=True)),
            merge_header=self._merge_header,
            counters=self._load_counter_script(),
        )
        lookups = tuple(list_lookups(site))
        return replace(site, lookups=lookups, operations=tuple(item for item in site.operations if item not in lookups))

    @contextmanager
    def _record_errors_for_file(self, where: str) -> Iterator[None]:
        """Catch BadInput in the `with` block, and add it to `self.problems` with the file name `where`."""
        try:
            yield
        except BadInput as error:
            self.problems.append(where + COLON + BadInput(error.what, todo=error.todo).format_one_line())

    def _refuse_notepad_suffixes(self) -> None:
        """Record a problem for each file to which Notepad has added `.txt`. Windows hides that suffix."""
        message = _("{}: Notepad has added .txt to this name. Rename it to {}")
        for folder in ("", "operations", "checks", "emergency", "standby", "drills", "plan"):
            for path in list_by_suffix(self.folder / folder, ".txt"):
                if path.stem.lower().endswith((".sql", ".yml", ".py", ".ora")):
                    self.problems.append(message.format(path.relative_to(self.folder), path.stem))

    def _read_site_yml(self) -> dict[str, Any]:
        """Return the valid settings in site.yml. Add a message to `self.problems` for each invalid setting."""
        if not (path := find_file(self.folder / SITE)).is_file():
            self.problems.append(_("{}: the file is missing. `lab site new` writes one").format(SITE))
            return {}
        with self._record_errors_for_file(SITE):
            return self._filter_settings_and_record_errors(
                validate_as_type(dict[Any, Any], load_yaml_unvalidated(path, SiteFile) or {})
            )
        return {}

    def _filter_settings_and_record_errors(self, values: dict[str, Any]) -> dict[str, Any]:
        self.problems += [SITE + COLON + error.format_one_line() for error in validation_errors(SiteFile, values)]
        valid_values = {}
        self._names_application = values.get("application") is not None or self._has_application_files
        for name in (name for name, value in values.items() if value is not None):
            with suppress(BadInput):
                valid_values[name] = validate_site_value(name, values[name])
        if self._has_application_files and values.get("application") is None:
            self.problems.append(_("{}: `application` is missing").format(SITE))
        if "application" in valid_values:
            with self._record_errors_for_file("application/"):
                SiteApplicationSettings(**valid_values["application"]).require_files(self.folder / "application")
        self._creates_schema = isinstance(section := values.get("application"), dict) and bool(
            section.get("creates_schema")
        )
        return valid_values

    def _require_known_ids(self, names: Iterable[str]) -> None:
        """Raise BadInput for a name that is neither a procedure nor a clause of the site's plan."""
        for name in names:
            plan = read_emergency_plan(site_plan=self.folder / "plan")
            if name not in (known := [*plan.procedures, *plan.clauses]):
                what = _("{!r} is neither a clause nor a procedure").format(name)
                raise BadInput(what, todo=suggest_names(name, known))

    def _load_playbook(self, name: str, packages: Sequence[str]) -> SitePlaybook | None:
        files = [name, *(package for package in packages if package.endswith(".deb"))] if name else []
        missing = [file for file in files if not os.path.isfile(self.folder / file) or file.lower() == SITE]
        message = _("{}: there is no playbook or package {}")
        self.problems += [message.format(find_line_in_site_file(self.folder, file), file) for file in missing]
        if packages and not name:
            place = find_line_in_site_file(self.folder, "packages")
            self.problems.append(_("{}: nothing installs the `packages`. Add a `playbook`").format(place))
        if missing or not name:
            return None
        paths = tuple(self.folder / package if package.endswith(".deb") else package for package in packages)
        return SitePlaybook(self.folder, Path(os.path.normpath(self.folder / name)), paths)

    def _list_required_files(self, folder: str, suffixes: Sequence[str], what_to_add: str) -> list[Path]:
        """List a folder's files with these suffixes; record a problem if there are none."""
        files = list_by_suffix(self.folder / folder, *suffixes)
        if not files:
            self.problems.append(
                _("{}/: there is no {} file. Add {}").format(folder, _(" or ").join(suffixes), what_to_add)
            )
        return files

    def _record_sql_syntax_errors(self, where: str, statements: Iterable[str]) -> None:
        """Add a message to `self.problems` for each SQL statement that has a syntax error.

        `where` is the file name for the messages. Nothing is checked if the selected database engine
        needs a running database to parse SQL.
        """
        for statement in statements if get_engine(self.engine).capabilities.own_grammar else ():
            if error := mistake(statement):
                begin, place = statement.split()[:3], statement[error.offset :].split()[:3]
                at = _("at {!r}").format(" ".join(place)) if place else _("at its end")
                problem = _("{}: {} …: {}, {}").format(where, " ".join(begin), error.text, at)
                self.problems.append(add_mistyped_sign(problem, statement))

    def _list_schema_files(self) -> Iterator[Path]:
        """Yield the scripts and Data Pump files. Record a problem for anything else but documents and exports' logs."""
        depth = len(self.folder.parts)
        paths = [
            path
            for path in self.folder.glob("schema/**/*")
            if not any(map(NOT_INPUT.fullmatch, path.parts[depth:]))
            and path.suffix.lower() != ".log"
            and (path.is_symlink() or not path.is_dir())
        ]
        if not (paths or self._creates_schema or self._hooks.has_schema):
            self._list_required_files("schema", [".sql", DUMP, ".enc"], _("the scripts that create your tables"))
        for path in sort_schema_files(self.folder / "schema", set(paths) - list_skipped_migrations(paths)):
            with self._record_errors_for_file("/".join(path.parts[depth:])):
                is_dump = is_data_pump_file_name(path) and path.parent == self.folder / "schema"
                if not path.is_file() or not (is_dump or is_script(path)):
                    todo = _("Put only .sql and Data Pump files directly into schema/")
                    raise BadInput(_("the lab cannot load this"), todo=todo)
                if is_dump:
                    require_safe_importable_dump(path, self.engine)
                yield path

    def _load_schema(self, paths: Sequence[Path], owner: str, exported: str) -> list[ExportedStatement]:
        """Read the scripts' statements in order, as statements of the account `owner`."""
        scripts = dict[Path, list[ExportedStatement]]()
        for path in (path for path in paths if not is_data_pump_file_name(path)):
            with self._record_errors_for_file("/".join(path.parts[len(self.folder.parts) :])):
                scripts[path] = read_export(path)
        statements, problems = order_statements(self.folder / "schema", scripts)
        self.problems += problems
        self._refuse_placeholders(statements)
        if owner:
            statements = list(self._mark_other_accounts(statements, owner, exported))
        return remap_owner(statements, exported, owner) if exported else statements

    def _refuse_placeholders(self, statements: Iterable[ExportedStatement]) -> None:
        places: dict[str, str] = {}
        for statement in statements:
            for name in statement.placeholders:
                if not statement.reason_not_to_run and statement.verb not in ("GRANT", "REVOKE"):
                    places.setdefault(name, statement.place)
        message = _("{}: the lab has no value for {}. Replace it with its value in all files of schema/")
        self.problems += [message.format(place, name) for name, place in places.items()]

    def _mark_other_accounts(
        self, statements: Sequence[ExportedStatement], owner: str, exported: str
    ) -> Iterator[ExportedStatement]:
        """Mark the statements of other accounts. Record a problem if `owner` or `exported` is probably wrong."""
        message = _("{}: {} is not `owner`, which is {}. In site.yml, change `owner` or write `exported: {}`")
        own_accounts = {owner, exported} - {""}
        names_own_account = any(statement.owner in own_accounts for statement in statements)
        problems: dict[str, str] = {}
        for statement in statements:
            if not (account := statement.owner) or account in own_accounts:
                yield statement
                continue
            foreign = replace(statement, is_foreign=True)
            changes_schema = not foreign.kind
            if changes_schema or not (names_own_account or foreign.reason_not_to_run):
                problems.setdefault(account, message.format(foreign.place, account, owner, account))
            yield foreign
        self.problems += problems.values()

    @property
    def _has_application_files(self) -> bool:
        """Whether the site's application/ folder has any files."""
        return any((self.folder / "application").glob("*"))

    def _load_workload(self, section: dict[str, Any] | None) -> SiteWorkloadSettings | None:
        """Check the locustfile without running it, and return its settings. Return None if there is no such file."""
        self._refuse_unknown_workload_files()
        if self.folder / LOCUSTFILE not in list_locust_files(self.folder):
            if section is not None or (self.folder / LOCUSTFILE).exists():
                self.problems.append(_("locustfile.py: the file is missing. Put it into the site's folder"))
            return None
        settings = SiteWorkloadSettings(**section or {})
        settings = settings.model_copy(update={"kept": settings.kept.removesuffix(";")})
        self.problems += find_import_problems(self.folder)
        with self._record_errors_for_file(LOCUSTFILE):
            if not self._names_application:
                raise BadInput(
                    _("there is no application to answer it"), todo=_("Put your application into application/")
                )
        if QUERY.match(settings.kept):
            self._record_sql_syntax_errors(f"{SITE}: workload.kept", [settings.kept])
        elif settings.kept:
            self.problems.append(
                SITE + COLON + _("`kept` must be a SELECT that returns the key of each completed operation")
            )
        return settings

    def _refuse_unknown_workload_files(self) -> None:
        """Record a problem for each file that looks like a workload, but that the lab would not run."""
        files = (path for path in self.folder.glob("operations/*") if not NOT_INPUT.fullmatch(path.name))
        unknown = [path for path in files if not path.name.lower().endswith((".sql", ".sql.txt"))]
        unknown += list_by_suffix(self.folder, *OTHER_LOAD_SCRIPTS)
        if not (self.folder / LOCUSTFILE).exists():
            unknown += list_by_suffix(self.folder, ".har")
            unknown += [path for name in ("*[Ll]ocust*", "workload/*") for path in self.folder.glob(name)]
        message = _("{}: the lab cannot run this file. Write requests as locustfile.py; har2locust converts a .har")
        self.problems += [message.format(path.relative_to(self.folder)) for path in sorted(unknown)]

    def _load_operations(self) -> Iterator[ClientOperation]:
        yield from self._hooks.operations
        if (self.folder / LOCUSTFILE).exists():
            yield ClientOperation(LOCUST, MAX_INTERVAL_S, {})
        elif not self._hooks.operations and not any(problem.startswith(LOCUSTFILE) for problem in self.problems):
            self._list_required_files("operations", [".sql"], _("your application's transactions, one per file"))
        first_paths: dict[str, Path] = {}
        for path in list_by_suffix(self.folder / "operations", ".sql"):
            with self._record_errors_for_file(f"operations/{path.name}"):
                if (first := first_paths.setdefault(path.stem, path)) != path:
                    raise BadInput(_("{} has the same name. Keep only one of them").format(first.name))
                operation = read_client_operation_file(path)
                self._record_sql_syntax_errors(f"operations/{path.name}", (text for text, _ in operation.statements))
                yield operation

    def _load_sql_checks(self) -> Iterator[Path]:
        for path in list_by_suffix(self.folder / "checks", ".sql"):
            with self._record_errors_for_file(f"checks/{path.name}"):
                queries = read_sql_statements(path)
                if other := next((text for text in queries if not QUERY.match(text)), None):
                    raise BadInput(
                        _("{} is not a SELECT").format(other.split()[0]),
                        todo=_("A check selects the rows that must not exist"),
                    )
                self._record_sql_syntax_errors(f"checks/{path.name}", queries)
                yield path

    def _load_emergency_sql(self, *, for_merge: bool) -> Iterator[str]:
        """Yield the statements of emergency/merge.sql, or those of the other scripts there, which prepare the copy."""
        for path in list_by_suffix(self.folder / "emergency", ".sql"):
            if ((name := f"emergency/{path.name}").lower() == MERGE_SCRIPT) != for_merge:
                continue
            with self._record_errors_for_file(name):
                written = read_sql_statements(path, has_header=for_merge)
                statements, linked = replace_links_with_staging_tables(written)
                if for_merge and not linked:
                    what = _("it reads no table of the emergency server")
                    raise BadInput(what, todo=_("Write such a table as charges@emergency"))
                if linked and not for_merge:
                    raise BadInput(_("only {} may use a database link").format(MERGE_SCRIPT), todo=_("Move it there"))
                if use := UNSUPPORTED_LINK.search(" ".join(written)):
                    what = _("the lab cannot run `{}`").format(" ".join(use[0].split()))
                    raise BadInput(what, todo=_("Use the link only to read tables and views, in static SQL"))
                self._record_sql_syntax_errors(name, statements)
                if for_merge:
                    self._merge_header = read_merge_header(path)
                yield from written

    def _load_counter_script(self) -> CounterScript | None:
        with self._record_errors_for_file(COUNTERS_SCRIPT):
            if (path := find_file(self.folder / COUNTERS_SCRIPT)).exists():
                script = read_counter_script(path)
                self._record_sql_syntax_errors(COUNTERS_SCRIPT, [script.numbers, *script.statements])
                return script
        return None

    def _validate_python_checks(self) -> Iterator[Path]:
        for path in sorted((self.folder / "checks").glob("*.py")):
            with self._record_errors_for_file(f"checks/{path.name}"):
                if not path.name.startswith(("test_", "conftest.")):
                    raise BadInput(_("pytest would ignore this file"), todo=_("Call it test_{}").format(path.name))
                parse_python_file(path)
                yield path
