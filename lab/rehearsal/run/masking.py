"""The errors of a site's rehearsals without patients' data. A failed assertion quotes whatever the test has read."""

import linecache
import traceback
from collections.abc import Iterable
from pathlib import Path

from lab.core import wait
from lab.core.errors import LabError, TimedOut
from lab.core.privacy import mask_patient_data, mask_unknown_words
from lab.replica.handle import Replica


def mask_test_message(replica: Replica, message: str, files: Iterable[str | Path]) -> str:
    """Mask a test's message. With real data, only the words of these source files and the names of servers stay."""
    if not replica.settings.may_hold_real_data:
        return mask_patient_data(message)
    source = list(replica.topology.hosts)
    for file in files:
        source += linecache.getlines(str(file))
    return mask_unknown_words(message, " ".join(source))


def describe_error(replica: Replica, error: BaseException) -> str:
    """Return the error's message as it may be shown and stored."""
    if not replica.settings.may_hold_real_data:
        return str(error)
    files = [frame.filename for frame in traceback.extract_tb(error.__traceback__)]
    if not isinstance(error, LabError):
        return mask_test_message(replica, str(error), files)
    callers = [file for file in files if file != wait.__file__]
    if isinstance(error, TimedOut) and callers and Path(callers[-1]).is_relative_to(replica.settings.site):
        last_seen = mask_test_message(replica, error.where, files)  # by a wait of the site's own test
        error = TimedOut(error.what, where=last_seen, todo=error.todo)
    return mask_patient_data(error.format_one_line())
