"""Inert things: they may stay after a rollback, and they never count as a change's work."""

import re
from collections.abc import Mapping
from fnmatch import translate

from lab.core.text import _
from lab.replica.docker.changes import COPIES_AND_DOCUMENTS, get_file_version
from lab.results.state_diff import DELETED
from lab.site.application import INSTALL_FOLDER

# This is the list. Comments, in a file or in the database, are inert too.
RECORD = re.compile(r"/var/lib/(dpkg|apt|ucf|python)/.*|/etc/(ld\.so\.cache|(passwd|group|g?shadow|sub[ug]id)-)")
COPY_OR_DOCUMENT = re.compile("|".join(map(translate, COPIES_AND_DOCUMENTS.split())))
RELEASE = re.compile(rf"(?:/opt/his/releases|{INSTALL_FOLDER})/([^/.]+)(/.*|\.unpacked)")  # unless it is in use
# These only if they are not executable, and lie where no program looks for its settings:
LOG = re.compile(r".*(\.(log|lst|trc)([-._]\d[^/]*)?|/nohup\.out)")
# These also only if they are new and not hidden. The home of `oracle` has Oracle's software in its subfolders.
IN_HOME_OR_BACKUP = re.compile(r"/root/.*|/home/.*|(/oracle)?/opt/oracle/[^/]+|.*/backups?/.*")
SETTINGS_FOLDERS = ("/etc/", "/usr/lib/", "/var/spool/")


def name_inert_file(path: str, before: Mapping[str, str], after: Mapping[str, str], site_version: str) -> str | None:
    """Return how to name a file that differs between a server's two states; None if it is not inert.

    The name is empty for the records of the package manager and of `useradd`, which interest no reader.
    `site_version` is that of a site's own application.
    """
    if RECORD.fullmatch(path):
        return ""
    if (release := RELEASE.fullmatch(path)) and release[1] not in (after.get("release"), site_version):
        return _("the unused release {}").format(release[1])
    old, new = get_file_version(path, before, after), get_file_version(path, after, before)
    if old == new:
        return _("a comment in {}").format(path)
    is_plain = not (path.startswith(SETTINGS_FOLDERS) or re.match(r"\d*[1357]\d{0,2} ", new))
    is_own_file = old == DELETED and "/." not in path and IN_HOME_OR_BACKUP.fullmatch(path)
    return path if COPY_OR_DOCUMENT.match(path) or (is_plain and (LOG.fullmatch(path) or is_own_file)) else None
