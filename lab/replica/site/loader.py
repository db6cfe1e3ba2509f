"""Reading your hospital's folder, and everything that is missing or wrong in it."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput
from lab.core.plugins import load_plugin
from lab.core.settings import LabSettings, chosen_site, load, recall_site
from lab.core.text import COLON, Text
from lab.core.yamlfile import load_yaml, mistakes, validated
from lab.replica.faults.catalogue import read_faults
from lab.replica.images.engines.registry import engine
from lab.replica.site.dump import DUMP, is_dump, look_at
from lab.replica.site.operation import HTTP, QUERY, Operation, read_operation, statements_of
from lab.replica.site.site import Site, SitePlugin
from lab.replica.site.values import SiteFile, read_value
from standin.api import mistake

SITE = "site.yml"


def read_site(folder: Path | str | None) -> Site:
    """The site of a folder, or the sample where none is named. Raises BadInput with the first of its `problems`."""
    if not folder:
        return load_plugin(SitePlugin).site
    reading = _Reading(Path(folder).resolve())
    site = reading.site()
    if reading.problems:
        raise BadInput(
            reading.problems[0],
            where=str(folder),
            todo=Text("`lab site check` names everything that is wrong", "可用 `lab site check` 列出全部问题"),
        )
    return site


def stored_settings(lab: str | None = None) -> LabSettings:
    """What a lab was built with, or the defaults. lab: its name, by default the chosen site's. Raises BadInput."""
    site, name = chosen_site(), lab or os.environ.get("LAB_NAME")
    return load(name_of(site) if site and not name else name)


def wanted_settings(lab: str | None = None, inventory: Path | None = None) -> LabSettings:
    """The same with what its site and the description of the real servers say now, for a lab that is about to be built
    or started. Raises BadInput."""
    from lab.replica.site.production import like_production  # slow to import

    recall_site(lab)
    return like_production(read_site(chosen_site()).settings(stored_settings(lab)), inventory)


def problems(folder: Path) -> list[str]:
    """What is missing or wrong, a line each that begins with the file; nothing where the site can be used."""
    reading = _Reading(folder.resolve())
    reading.site()
    return reading.problems


def name_of(folder: Path) -> str:
    """The lab's name, for commands that have to work whatever else is wrong with the folder. Raises BadInput."""
    try:
        return str(read_value("name", load_yaml(folder / SITE)["name"]))
    except (KeyError, TypeError) as error:
        raise BadInput(
            Text(f"{SITE} gives the lab no name", f"{SITE} 中没有环境名称"),
            where=f"{folder}: {error}",
            todo=Text("Run `lab site check`", "请运行 `lab site check`"),
        ) from None


@dataclass
class _Reading:
    """Goes on after a problem, so that a person sees all of them at once."""

    folder: Path
    problems: list[str] = field(default_factory=list)
    engine: str = "standin"

    def site(self) -> Site:
        values = self._values()
        self.engine = values.get("engine", self.engine)
        try:
            read_faults(self.folder)
        except BadInput as error:
            self.problems.append(error.line())
        return Site(
            folder=self.folder,
            **{"name": "", "owner": "", "title": values.get("name", ""), **values},
            schema=tuple(self._schema()),
            operations=tuple(self._operations()),
            questions=tuple(self._questions()),
            tests=tuple(self._tests()),
            opening=tuple(self._opening()),
        )

    @contextmanager
    def _at(self, where: str) -> Iterator[None]:
        """A problem in here is noted with its place."""
        try:
            yield
        except BadInput as error:
            self.problems.append(where + COLON + BadInput(error.what, todo=error.todo).line())

    def _values(self) -> dict[str, Any]:
        """What site.yml says, without what is of no use."""
        if not (self.folder / SITE).is_file():
            self.problems.append(
                Text(
                    f"{SITE}: the file is missing. `lab site new` writes one",
                    f"{SITE}：文件不存在。可用 `lab site new` 生成",
                )
            )
            return {}
        with self._at(SITE):
            return self._valid(validated(dict[Any, Any], load_yaml(self.folder / SITE) or {}))
        return {}

    def _valid(self, values: dict[str, Any]) -> dict[str, Any]:
        self.problems += [SITE + COLON + error.line() for error in mistakes(SiteFile, values)]
        good = {}
        for name in (name for name, value in values.items() if value is not None):
            with suppress(BadInput):
                good[name] = read_value(name, values[name])
        if self._application and values.get("application") is None:
            self.problems.append(Text(f"{SITE}: `application` is missing", f"{SITE}：缺少 `application`"))
        if "application" in good and not self._application:
            self.problems.append(
                Text(
                    "application/: the folder is empty. Add your application's files, or a tarball",
                    "application/：目录为空。请放入应用的文件或压缩包",
                )
            )
        return good

    def _files(self, folder: str, kinds: Sequence[str], wanted: str) -> list[Path]:
        """Those of these kinds in a folder that must have some."""
        files = sorted(path for path in (self.folder / folder).glob("*") if path.suffix in kinds)
        if not files:
            self.problems.append(
                Text("{}/: there is no {} file. Add {}", "{}/：没有 {} 文件。请放入{}").format(
                    folder, Text(" or ", " 或 ").join(kinds), wanted
                )
            )
        return files

    def _look_at(self, where: str, statements: Iterable[str]) -> None:
        """Every statement that the database would refuse unseen."""
        for statement in statements if engine(self.engine).can.own_grammar else ():
            if error := mistake(statement):
                begin, place = statement.split()[:3], statement[error.offset :].split()[:3]
                at = Text("at {!r}", "位于 {!r}").format(" ".join(place)) if place else Text("at its end", "位于末尾")
                self.problems.append(
                    Text("{}: {} …: {}, {}", "{}：{} …：{}，{}").format(where, " ".join(begin), error.text, at)
                )

    def _schema(self) -> Iterator[Path]:
        for path in self._files(
            "schema", [".sql", DUMP, ".enc"], Text("the scripts that create your tables", "建表脚本")
        ):
            with self._at(f"schema/{path.name}"):
                if is_dump(path):
                    look_at(path, self.engine)
                else:
                    self._look_at(f"schema/{path.name}", statements_of(path))
                yield path

    @property
    def _application(self) -> bool:
        """Whether there is one."""
        return any((self.folder / "application").glob("*"))

    def _operations(self) -> Iterator[Operation]:
        names = set[str]()
        for path in self._files(
            "operations",
            [".sql", HTTP],
            Text("your application's transactions, one per file", "应用的事务，每个文件一个"),
        ):
            with self._at(f"operations/{path.name}"):
                operation = read_operation(path)
                if operation.request and not self._application:
                    raise BadInput(
                        Text("there is no application to answer it", "没有应答此请求的应用"),
                        todo=Text("Put your application into application/", "请把应用放入 application/"),
                    )
                if operation.name in names:
                    raise BadInput(
                        Text("another file has the same name", "与另一个文件同名"),
                        todo=Text("Rename one of them", "请改名"),
                    )
                names.add(operation.name)
                self._look_at(f"operations/{path.name}", (text for text, _ in operation.statements))
                yield operation

    def _questions(self) -> Iterator[Path]:
        for path in sorted((self.folder / "checks").glob("*.sql")):
            with self._at(f"checks/{path.name}"):
                if other := next((text for text in statements_of(path) if not QUERY.match(text)), None):
                    raise BadInput(
                        Text("{} is not a SELECT", "{} 不是 SELECT").format(other.split()[0]),
                        todo=Text("A check selects the rows that must not exist", "检查语句应查询不该出现的数据"),
                    )
                self._look_at(f"checks/{path.name}", statements_of(path))
                yield path

    def _opening(self) -> Iterator[str]:
        for path in sorted((self.folder / "emergency").glob("*.sql")):
            with self._at(f"emergency/{path.name}"):
                self._look_at(f"emergency/{path.name}", statements_of(path))
                yield from statements_of(path)

    def _tests(self) -> Iterator[Path]:
        for path in sorted((self.folder / "checks").glob("*.py")):
            with self._at(f"checks/{path.name}"):
                if not path.name.startswith(("test_", "conftest.")):
                    raise BadInput(
                        Text("pytest would ignore this file", "pytest 不会运行此文件"),
                        todo=Text(f"Call it test_{path.name}", f"请改名为 test_{path.name}"),
                    )
                try:
                    compile(path.read_bytes(), str(path), "exec")
                except (SyntaxError, ValueError) as error:
                    raise BadInput(Text("invalid Python: {}", "Python 语法有误：{}").format(error)) from None
                yield path
