"""A copy of a run without personal data, which the checkers judge as they judge the original.

Equal values get equal pseudonyms, so every comparison still holds. The secret behind them is thrown away.
"""

import hmac
import json
import re
import secrets
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.ownership import read_file
from lab.core.privacy import (
    FREE_TEXT,
    HIDDEN,
    READABLE_KEY,
    extract_error_codes,
    mask_id_numbers_phones_emails,
    mask_script,
)
from lab.core.text import SEMICOLON, _
from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import READ, LedgerFileWriter, read_declared_record_count, read_ledger
from lab.results.metadata import parse_metadata
from lab.results.run_data import RunData, hash_run_data, load_run_data
from lab.results.seal.outline import describe_changes_since_signing, parse_json_object
from lab.results.seal.runs import DRILL, ORIGINAL, SEAL, sign_run_files, write_signed_drill_record
from lab.results.seal.signature import Key, fingerprint
from lab.results.store import read_verdict_ignoring_signature, replace_verdict
from lab.results.verdict import Verdict
from lab.results.verdict_change import find_verdict_change

PERSONAL_FIELDS = {
    "name",
    "name_en",
    "pinyin",
    "patient_name",
    "id_number",
    "phone",
    "address",
    "insurance_no",
    "findings",
    "complaint",
    "note",
    "request_hash",
}
LOOKUP_ALIASES = ("patient", "item", "department", "age")  # a lookup's names for values from `name` and `born_on`
CHINESE_WORD = re.compile(r"[\u3400-\u9fff\U00020000-\U000323af]+")  # no part of a command, but perhaps a name
# What the participants of an exercise have written. A simulated patient's name there is a colleague's, or harmless.
PEOPLES_WORDS = ("proposed", "declared", "phase", "noted", "inject", "handled", "feedback")
DATE_LENGTH = len("1958-04-16")


@dataclass
class PersonalDataPseudonymiser:
    """A tool that replaces personal data, such as patient names, with random codes (pseudonyms).

    Attributes:
        known: The pseudonym of each value that has been replaced so far.
        aliases: The names of additional fields whose values must be replaced.
    """

    known: dict[str, str] = field(default_factory=dict)
    aliases: tuple[str, ...] = ()
    _secret: bytes = field(default_factory=secrets.token_bytes, repr=False)

    def pseudonym_for(self, value: object) -> str:
        """Return the pseudonym that replaces a personal value. Equal values get the same pseudonym.

        A pseudonym has 10 characters, because the checks compare the first 10 characters of birth dates.
        """
        return self.known.setdefault(
            str(value), f"~{hmac.digest(self._secret, str(value).encode(), 'sha256').hex()}"[:DATE_LENGTH]
        )

    def pseudonymise_fields(self, value: Any, name: str = "", *, everything: bool = False) -> Any:
        """Return a copy of JSON data in which personal values, such as names, are replaced with pseudonyms.

        `name` is the field that holds `value`. If `everything` is true, replace all non-empty values.
        """
        everything = everything or name in PERSONAL_FIELDS
        if isinstance(value, dict):
            return {key: self.pseudonymise_fields(part, key, everything=everything) for key, part in value.items()}
        if isinstance(value, list):
            return [self.pseudonymise_fields(part, name, everything=everything) for part in value]
        if value and (everything or name in self.aliases):
            return self.pseudonym_for(value)
        if value and name == "first" and isinstance(value, str):  # a check's row: release 3.0.0 left its keys in clear
            return READABLE_KEY.sub(lambda key: self.pseudonym_for(key[0]), value)
        if value and name == "born_on":
            return self.pseudonym_for(str(value)[:DATE_LENGTH]) + str(value)[DATE_LENGTH:]
        if name == "answer" and str(value).startswith("{"):  # a column that holds JSON, or a participant's text
            try:
                return json.dumps(self.pseudonymise_fields(json.loads(value)))
            except ValueError, RecursionError:
                return self.pseudonym_for(value)
        return value

    def pseudonymise_free_text(self, value: Any, *, is_free_text: bool = False) -> Any:
        """Return a copy of JSON data with personal data hidden inside free text, such as error messages.

        Values that already have a pseudonym are replaced with it, and personal identifiers are masked.
        If `is_free_text` is true, every string is treated as free text.
        """
        if isinstance(value, dict):
            return {
                self.pseudonymise_free_text(key, is_free_text=is_free_text): self.pseudonymise_free_text(
                    part, is_free_text=is_free_text or key in FREE_TEXT
                )
                for key, part in value.items()
            }
        if isinstance(value, list):
            return [self.pseudonymise_free_text(part, is_free_text=is_free_text) for part in value]
        if not (is_free_text and isinstance(value, str)):
            return value
        quoted = (
            original
            for original in self.known
            if original in value and len(original.encode()) > (5 if original.isdigit() else 3)
        )
        for original in sorted(quoted, key=len, reverse=True):
            value = re.sub(rf"(?a)(?<!\w){re.escape(original)}(?!\w)", self.known[original], value)
        return mask_id_numbers_phones_emails(value)


def write_pseudonymised_run(source: Path, destination: Path, key: Key) -> tuple[RunData, Verdict]:
    """Copy a run's records, and replace the personal data with pseudonyms.

    Run the automatic checks on the copy, sign it, and return its data and verdict. The original's
    signature is included. Raise RunDataIncomplete if the copy's verdict differs from the original's verdict.
    """
    destination.mkdir(parents=True)
    names, run = PersonalDataPseudonymiser(), parse_json_object(read_file(source / "run.json"))
    real_data = parse_metadata(run).may_hold_real_data
    _copy_request_log_pseudonymised(source / "history.jsonl", destination / "history.jsonl", names, real_data=real_data)
    _copy_run_files_pseudonymised(source, destination, names, real_data=real_data)
    run = names.pseudonymise_free_text(run) | {
        "signer": fingerprint(key.public_key()),
        "site": Path(run.get("site", "")).name,
    }
    _write_json(destination / "run.json", run | {"digests": hash_run_data(destination, run)})
    run_data = load_run_data(destination)
    replace_verdict(destination, verdict := compute_run_verdict(run_data))
    sign_run_files(destination, key)
    _require_same_verdict(source, destination, verdict)
    if (source / DRILL).exists():
        write_signed_drill_record(
            destination, _pseudonymise_drill_record(parse_json_object(read_file(source / DRILL)), names), key
        )
    return run_data, verdict


def _copy_request_log_pseudonymised(
    source: Path, destination: Path, pseudonymiser: PersonalDataPseudonymiser, *, real_data: bool
) -> None:
    """Copy the log of client requests, and replace the personal data with pseudonyms.

    The log states how many records were written. Keep that number, so missing records are still detected.
    """
    writer, in_lookups = LedgerFileWriter(destination), replace(pseudonymiser, aliases=LOOKUP_ALIASES)
    for record in read_ledger(source):
        pseudonyms = in_lookups if record.operation == READ else pseudonymiser
        request, response = pseudonyms.pseudonymise_fields([record.request, record.response], everything=real_data)
        if response and "op_key" in response:  # the lab's own key, which a checker compares with the record's
            response["op_key"] = (record.response or {})["op_key"]
        writer.append(
            replace(
                record, request=request, response=response, error=record.error and extract_error_codes(record.error)
            )
        )
    writer.close(read_declared_record_count(source) or 0)


def _copy_run_files_pseudonymised(
    source: Path, destination: Path, pseudonymiser: PersonalDataPseudonymiser, *, real_data: bool
) -> None:
    whole = {
        "samples.jsonl": "samples.jsonl",
        "cpu.json": "cpu.json",
        "plan.json": "plan.json",
        SEAL: ORIGINAL,
        f"{SEAL}.sig": f"{ORIGINAL}.sig",
    }
    in_own_words = pseudonymiser if real_data else PersonalDataPseudonymiser()

    def clean_entry(entry: dict[str, Any]) -> Any:
        return (in_own_words if entry["kind"] in PEOPLES_WORDS else pseudonymiser).pseudonymise_free_text(entry)

    cleaned: dict[str, Callable[[Any], Any]] = {
        "state.json": pseudonymiser.pseudonymise_fields,
        "final.json": lambda rows: pseudonymiser.pseudonymise_free_text(pseudonymiser.pseudonymise_fields(rows)),
        "timeline.json": lambda entries: list(map(clean_entry, entries)),
    }
    for name in (name for name in (*whole, *cleaned) if (source / name).exists()):
        if name in whole:
            (destination / whole[name]).write_bytes(read_file(source / name))
        else:
            _write_json(destination / name, cleaned[name](json.loads(read_file(source / name))))


def _pseudonymise_drill_record(record: dict[str, Any], pseudonymiser: PersonalDataPseudonymiser) -> dict[str, Any]:
    """Return a copy of a trainee's drill record with patient data and typed passwords hidden.

    The trainee's name is not replaced.
    """
    events = []
    for at, kind, where, what in record["events"]:
        if kind == "typed":
            what = CHINESE_WORD.sub(HIDDEN, mask_script(pseudonymiser.pseudonymise_free_text(what, is_free_text=True)))
        events.append([at, kind, where, what])
    return {**pseudonymiser.pseudonymise_free_text(record), "events": events, "run": ""}


def _require_same_verdict(source: Path, destination: Path, verdict: Verdict) -> None:
    if other := [
        *describe_changes_since_signing(
            *(parse_json_object(read_file(destination / name))["outline"] for name in (ORIGINAL, SEAL))
        )
    ]:
        stored = read_verdict_ignoring_signature(source)
        change = stored and find_verdict_change(stored, verdict)
        raise RunDataIncomplete(
            _("Judged again, the run gets another verdict"),
            where=f"{source}: " + (change.describe(is_sealed=True) if change else SEMICOLON.join(other)),
            todo=_("`lab report --check` gives the reason. Repeat the run with this release"),
        )


def _write_json(path: Path, value: Any) -> None:
    path.write_text(json.dumps(value, ensure_ascii=False) + "\n", encoding="utf-8")
