"""Making your hospital's folder: a copy of the example, with your answers in `site.yml`."""

import json
import re
import shutil
from collections.abc import Collection, Mapping
from pathlib import Path

import yaml

from lab.core.errors import BadInput
from lab.core.settings import DEFAULT_NAME, RESOURCES, default_subnet
from lab.core.temporary import temporary_locked_folder
from lab.core.text import _
from lab.replica.images.application import read_image_config
from lab.replica.images.application_files import copy_application_entry, list_application_entries
from lab.replica.images.content import list_files_except_caches_tests
from lab.replica.images.payload import TARBALLS
from lab.site.lab_name import SITE

EXAMPLE = Path(__file__).parent / "example"
SCHEMAS = RESOURCES / "docs" / "schemas"
RUNS = "runs"  # what rehearsals with the example left there
KEPT = (".ci", "Jenkinsfile", ".github", ".gitignore", ".gitlab-ci.yml", "tnsnames.ora", RUNS)
APPLICATION_SECTIONS = Path(__file__).with_name("application_sections.yml")
NOT_ABOUT_THE_EXAMPLE = (".ci", "Jenkinsfile", ".github", ".gitignore", ".gitlab-ci.yml", "letterhead.yml", SITE)
# What is asked for: the keys of site.yml, with the question.
QUESTIONS = {
    "name": _("Name of the lab"),
    "owner": _("Account that owns your schema"),
    "engine": _("Database engine (standin, oracle-xe, oracle-free)"),
    "subnet": _("Private network for the servers, /20 or larger"),
    "rto_s": _("Longest outage that your plan allows, in seconds"),
}


def default_settings_for_new_site(folder: Path) -> dict[str, str]:
    """Return the default values for the settings that the command `lab site new` asks the user for.

    Raises:
        BadInput: The folder already contains a hospital's configuration files.
    """
    for part in sorted(source.name for source in EXAMPLE.iterdir()):
        if part not in KEPT and (folder / part).exists():
            raise BadInput(
                _("{} already exists and was not changed").format(folder / part), todo=_("Name another folder")
            )
    name = re.sub(r"[^a-z0-9]+", "-", folder.resolve().name.lower()).lstrip("0123456789-")[:20].strip("-")
    name = name if name not in ("", DEFAULT_NAME) else "own-hospital"
    return {"name": name, "owner": "STAFF", "engine": "standin", "subnet": default_subnet(name)}


def create_site_folder_from_example(folder: Path, answers: Mapping[str, str], only: Collection[str] = ()) -> list[Path]:
    """Copy the example hospital configuration into `folder`, and return the paths of the new files.

    The settings in `answers` are written into site.yml. Existing files are never overwritten; .gitignore is extended.
    If `only` names some of the example's files and folders, the others are left out.
    """
    created = []
    for source in list_files_except_caches_tests(EXAMPLE):
        path = folder / source.relative_to(EXAMPLE)
        is_wanted = not only or source.relative_to(EXAMPLE).parts[0] in only
        if is_wanted and not path.exists() and EXAMPLE / RUNS not in source.parents:
            text = source.read_text(encoding="utf-8")
            text = re.sub(r"(?<=\$schema=)[./]+docs/schemas", SCHEMAS.as_uri(), text)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(_fill_site_template(text, answers) if path.name == SITE else text, encoding="utf-8")
            if text.startswith("#!"):
                path.chmod(0o755)
            created.append(path)
    _append_missing_ignore_rules(folder / ".gitignore")
    return created


def _append_missing_ignore_rules(path: Path) -> None:
    content = path.read_bytes() if path.exists() else b""
    if rules := [rule for rule in (EXAMPLE / path.name).read_bytes().splitlines() if rule not in content.splitlines()]:
        with path.open("ab") as file:
            file.write(b"\n".join([b"", b"# Private files of the failover lab", *rules, b""]))


def create_site_folder_for_application(folder: Path, answers: Mapping[str, str], application: str) -> None:
    """Create a site without the example's tables, for a jar, a war, a tarball, a folder or a local Docker image.

    Raises:
        BadInput: `application` is none of these, or `folder` already has an application. Nothing is written then.
    """
    source, target = Path(application), folder / "application"
    start_setting = _propose_start_setting(application)
    if target.exists():
        raise BadInput(_("{} already exists and was not changed").format(target), todo=_("Name another folder"))
    if folder.resolve().is_relative_to(source.resolve()):
        raise BadInput(_("{} is inside the application").format(folder), todo=_("Name another folder"))
    if source.exists():
        _copy_application_atomically(source, target)
    create_site_folder_from_example(folder, answers, NOT_ABOUT_THE_EXAMPLE)
    (folder / "schema").mkdir()
    with (folder / SITE).open("a", encoding="utf-8") as file:
        file.write("\n" + APPLICATION_SECTIONS.read_text(encoding="utf-8").replace("jar: his.jar", start_setting))


def _copy_application_atomically(source: Path, target: Path) -> None:
    """Copy a file or a folder's contents into the new folder `target`, which appears only when it is complete."""
    entries = list_application_entries(source.resolve())
    target.parent.mkdir(parents=True, exist_ok=True)
    with temporary_locked_folder(".application-", target.parent) as temporary:
        copy = temporary / target.name
        (copy / "lib" if source.is_file() and source.suffix.lower() == ".war" else copy).mkdir(parents=True)
        if source.is_file():
            shutil.copy(source, copy)
        for path in entries:
            copy_application_entry(path, copy / path.relative_to(source.resolve()))
        copy.rename(target)


def _propose_start_setting(application: str) -> str:
    """Return the line of site.yml that says how this file, folder or image is started. Raises BadInput."""
    source = Path(application)
    if source.is_dir() or (source.is_file() and source.name.lower().endswith(TARBALLS)):
        return 'start: "" # the command that runs it in the foreground, e.g. bin/server.sh --port $PORT'
    if source.is_file() and source.suffix.lower() in (".jar", ".war"):
        return f"{source.suffix.lower()[1:]}: {json.dumps(source.name, ensure_ascii=False)}"
    is_archive = application.lower().endswith((".jar", ".war", *TARBALLS))
    if source.exists() or is_archive or application.startswith((".", "/")):
        raise BadInput(
            _("{} is not an existing jar, war, tarball or folder").format(application),
            todo=_("Check the path; unpack any other archive first"),
        )
    read_image_config(application)
    return f"image: {json.dumps(application)}"


def _fill_site_template(text: str, answers: Mapping[str, str]) -> str:
    """Return the text of site.yml, with the example values replaced by the user's values in `answers`."""
    lines = []
    for line in text.splitlines():
        key = line.partition(":")[0]
        if key.strip() in answers:
            answer = answers[key.strip()]
            # Without quotes, YAML would take a name such as `null` or `NO` for something else.
            value = f"{float(answer):.15g}" if key.strip() == "rto_s" else yaml.safe_dump(answer).splitlines()[0]
            line = f"{key}: {value}"
        elif key.strip() == "rto_s":  # the example's limit must not count as the site's own
            line = f"  # {line.strip()}"
        lines.append(line)
    return "\n".join(lines) + "\n"
