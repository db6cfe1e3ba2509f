"""What differs between the replicas of two commits: the rehearsals that it calls for, and the cause of a harm."""

import re
import stat
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher
from functools import cached_property

from lab.core.privacy import mask_secrets
from lab.core.text import COMMA, Text, _, labelled
from lab.provision.hospital import SiteReplica
from lab.rehearsal.suites.marks import Rehearsal
from lab.results.state_diff import UP, Facts
from lab.verify.against.edits import Edit, Reach
from lab.verify.answer.changed import FROM_TO, NOT_SET, ON_SERVERS, describe_difference
from lab.verify.findings import Finding
from lab.verify.selection.impact_table import Impact, assess_difference, list_servers_of_part
from lab.verify.snapshots.config_keys import diff_config_keys
from lab.verify.snapshots.leftovers import GONE, NEW, ItemId, Setting, diff_schemas, diff_servers
from lab.verify.snapshots.whole_servers import WholeReplica

SERVER = "server "  # begins the name of a server that only one version has
MAIN_GROUPS = ("dbservers", "appservers")
SECRET_WORD = re.compile(r"pass|pwd|secret|auth|key|credential|community|identified|[\w+/=]{24}", re.IGNORECASE)
KEY_AND_NUMBER = re.compile(r"[\w .-]+[ =:]+-?[\d.]+[a-z]{0,2}")
MAX_SHOWN_LINES = 6
NOT_TRIED = _("nothing tried {}: it altered no server that was rehearsed, and no rehearsal here uses it")
IGNORED_ROLE = _("{} was not used: the replica is built with the lab's own role of that name")


@dataclass
class CommitDifference:
    """Two new replicas, and the files in which their commits differ. `replica` is the new version's."""

    old: WholeReplica
    new: WholeReplica
    replica: SiteReplica
    edits: Sequence[Edit]
    offered: Sequence[Rehearsal]

    @cached_property
    def changed(self) -> dict[ItemId, Text]:
        """What differs, and how. A server that only repeats a main server's setting is left out."""
        before, after = self.old.snapshot.servers, self.new.snapshot.servers
        hosts = self.replica.topology.hosts
        settings = diff_servers(before, after).changed
        main = {item.name for item in settings if item.part in hosts and hosts[item.part].groups[0] in MAIN_GROUPS}
        changed: dict[ItemId, Text] = {}
        for item, how in settings.items():
            group = hosts[item.part].groups[0] if item.part in hosts else ""
            is_repeated = item.name in main and group in ("emergency", "spares", "standby", "standby_appservers")
            is_chance = before[item.part].get(item.name) == UP and not item.name.endswith(".service")
            if not (is_repeated or is_chance):
                changed[item] = how
        changed.update(self._find_differing_servers())
        changed.update(diff_schemas(self.old.snapshot.schema, self.new.snapshot.schema).items())
        return changed

    @cached_property
    def impact(self) -> Impact:
        """The difference in the terms of impact.yml."""
        return self._assess(list(self.changed))

    def describe(self, items: Sequence[ItemId] | None = None) -> list[str]:
        """Return a line for each thing that differs, or for each of `items`, with both values if they may be shown."""
        servers_by_line: dict[Text, list[str]] = {}
        others = {}
        for item in self.changed if items is None else items:
            if isinstance(item, Setting) and item.name.startswith(SERVER):
                servers_by_line[labelled(item.name.removeprefix(SERVER), self.changed[item])] = []
            elif isinstance(item, Setting) and (lines := self._describe_lines(item)):
                for line in lines:
                    servers_by_line.setdefault(line, []).append(item.part)
            else:
                others[item] = self.changed[item]
        snapshots, keys = (self.old.snapshot, self.new.snapshot), (self.old.keys, self.new.keys)
        lines = [
            ON_SERVERS.format(line, COMMA.join(names)) if names else line for line, names in servers_by_line.items()
        ]
        return [*lines, *describe_difference(others, snapshots, keys, self.replica.site.owner)]

    def find_untried_files(self, planned: Sequence[Rehearsal]) -> Iterator[Finding]:
        """Yield a finding for each edited file that these rehearsals do not try, and one for the other files."""
        names = {item.name for item in planned}
        tried = (item for item, rehearsals in self._rehearsals_by_item.items() if rehearsals & names)
        rehearsed = {name for item in tried for name in self._list_servers(item)}
        others = []
        for edit in self.edits:
            is_tried = edit.servers & rehearsed or any(item.name in names for item in edit.rehearsals)
            if edit.reach is Reach.NOTHING or (edit.reach is Reach.UNKNOWN and not self.changed):
                others.append(str(edit.path))
            elif edit.reach is Reach.IGNORED_ROLE:
                yield Finding.needs_acceptance(IGNORED_ROLE.format(edit.path), edit.name)
            elif not (is_tried or edit.reach is Reach.EVERY_RUN):
                yield Finding.needs_acceptance(NOT_TRIED.format(edit.path), edit.name)
        if others:
            message = _("these files differ, but no server or rehearsal is affected: {}").format(COMMA.join(others))
            yield Finding.caveat(message, "" if planned else message)

    def explain(self, rehearsal: str) -> list[str]:
        """Name the settings that chose the rehearsal of this name, and the files that set them or decide it."""
        items = [item for item, names in self._rehearsals_by_item.items() if rehearsal in names]
        edits = [edit for edit in self.edits if any(item.name == rehearsal for item in edit.rehearsals)]
        if not (items or edits):
            items = list(self.changed)
            edits = [edit for edit in self.edits if edit.reach is Reach.EVERY_RUN]
        lines = self.describe(items)
        files = sorted({str(edit.path) for edit in (*edits, *self._find_setting_files(items, lines))})
        answer = [_("what differs: {}").format(line) for line in lines[:MAX_SHOWN_LINES]]
        if lines[MAX_SHOWN_LINES:]:
            answer.append(_("and {} more").format(len(lines) - MAX_SHOWN_LINES))
        return [*answer, *([_("the commit's files: {}").format(COMMA.join(files))] if files else [])]

    @cached_property
    def _changed_keys(self) -> dict[Setting, list[str]]:
        return diff_config_keys(self.old.keys, self.new.keys)

    def _assess(self, items: Sequence[ItemId]) -> Impact:
        return assess_difference(items, self._changed_keys, self._running, self.replica.topology)

    @cached_property
    def _running(self) -> Facts:
        """What is up on each server, in either version."""
        old, new = self.old.snapshot.servers, self.new.snapshot.servers
        facts = {part: (*old.get(part, {}).items(), *new[part].items()) for part in new}
        return {part: {name: UP for name, value in pairs if value == UP} for part, pairs in facts.items()}

    @cached_property
    def _rehearsals_by_item(self) -> dict[ItemId, set[str]]:
        """The names of the rehearsals that each differing thing calls for by itself."""
        selected = {}
        for item in self.changed:
            rehearsals = self._assess([item]).select_rehearsals(self.offered, self.replica.topology)
            selected[item] = {rehearsal.name for rehearsal in rehearsals}
        return selected

    def _list_servers(self, item: ItemId) -> set[str]:
        return list_servers_of_part(item.part if isinstance(item, Setting) else "database", self.replica.topology)

    def _find_differing_servers(self) -> Iterator[tuple[ItemId, Text]]:
        """A server that is gone counts as a difference of the others in its group."""
        for name in self.new.groups.keys() - self.old.groups.keys():
            yield Setting(name, SERVER + name), NEW
        for name in self.old.groups.keys() - self.new.groups.keys():
            for other, group in self.new.groups.items():
                if group == self.old.groups[name]:
                    yield Setting(other, SERVER + name), GONE

    def _find_setting_files(self, items: Sequence[ItemId], lines: Sequence[str]) -> list[Edit]:
        """Return the edits that reach the servers of these items. If some have the items' words, return only those."""
        servers = {name for item in items for name in self._list_servers(item)}
        edits = [edit for edit in self.edits if edit.servers & servers and edit.reach is not Reach.IGNORED_ROLE]
        text = " ".join(lines)
        words = set(re.findall(r"\w+", text))
        named = [edit for edit in edits if edit.changed_words & words or edit.path.name.removesuffix(".j2") in text]
        return named or edits

    def _describe_lines(self, file: Setting) -> list[Text]:
        """Describe the differing lines of a configuration file. Return none unless all of them may be shown."""
        if file not in self.old.texts or file not in self.new.texts:
            return []
        old, new = (_split_lines(version.texts[file]) for version in (self.old, self.new))
        modes = (version.snapshot.servers[file.part][file.name].split()[0] for version in (self.old, self.new))
        is_public = all(int(mode, 8) & stat.S_IROTH for mode in modes)
        lines = []
        for action, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new).get_opcodes():
            sides = (old[old_start:old_end], new[new_start:new_end])
            if action == "equal":
                continue
            if not all(_may_show(line, is_public=is_public) for side in sides for line in side):
                return []
            lines.append(FROM_TO.format(file.name, *(f"`{'; '.join(side)}`" if side else NOT_SET for side in sides)))
        return lines


def _split_lines(content: bytes) -> list[str]:
    return [" ".join(line.split()) for line in content.decode(errors="replace").splitlines()]


def _may_show(line: str, *, is_public: bool) -> bool:
    """Of a file that not every user of the server can read, only a number is certain to be no secret."""
    if SECRET_WORD.search(line) or mask_secrets(line) != line or not line.isprintable():
        return False
    return is_public or bool(KEY_AND_NUMBER.fullmatch(line))
