"""The features of each database engine. Code and inventory test these, never the engine's name."""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Final

from lab.core.text import _

DEFAULT_CHARACTER_SET: Final = "AL32UTF8"
UNENCRYPTED_DUMPS_WARNING = _(
    "this engine cannot encrypt dumps: the nightly dump and the backups are stored unencrypted"
)


@dataclass(frozen=True)
class EngineCapabilities:
    """The features of one database engine: an Oracle edition or the stand-in, which emulates Oracle.

    Attributes:
        encrypts_dumps: Whether Data Pump accepts ENCRYPTION_PASSWORD.
        oracle_dumps: Whether impdp reads real Oracle dump files and accepts every TRANSFORM.
        own_grammar: Whether `standin.api` can check SQL for this engine without a running database.
        needs_control_experiment: Whether the engine is slow and changes things by itself, so that the lab
            measures both before the first rehearsal. See `lab.rehearsal.readings.control`.
        verify_files: The command that lists damaged data files while the database runs.
        show_settings: The command that prints the settings that the data dictionary does not show.
        stamp_tables: The command that prints a stamp for each table, which changes with every write to it.
        max_data_gib: The most user data that one database may hold.
        shipping_s: Seconds added to the allowed lag and data loss, because the standby gets only archived logs.
        limits_archive: Whether `dbstandby archive-limit` can make the primary stop with ORA-00257.
        data_guard_views: Whether V$DATAGUARD_STATS, V$ARCHIVE_DEST_STATUS and the alert log show transport and apply.
        standby_tested: Whether the project has run the standby on this engine itself, and not only on a test double.
        changes_character_set: Whether the lab can give the database another character set than AL32UTF8.
        remaps_code: Whether REMAP_SCHEMA also changes `OWNER.NAME` in views and stored code, which Oracle's does not.
    """

    encrypts_dumps: bool
    oracle_dumps: bool
    own_grammar: bool = False
    needs_control_experiment: bool = False
    verify_files: str = ""
    show_settings: str = ""
    stamp_tables: str = ""
    max_data_gib: float = math.inf
    shipping_s: float = 0.0
    limits_archive: bool = True
    data_guard_views: bool = True
    standby_tested: bool = True
    changes_character_set: bool = False
    remaps_code: bool = False

    @property
    def warnings(self) -> list[str]:
        """The warnings to show before data is loaded into this engine."""
        return [] if self.encrypts_dumps else [UNENCRYPTED_DUMPS_WARNING]


# Both free editions answer an encrypted export with ORA-00439.
FREE_EDITION = EngineCapabilities(
    encrypts_dumps=False,
    oracle_dumps=True,
    needs_control_experiment=True,
    show_settings="/usr/local/lib/lab-oracle/dbsettings",
    max_data_gib=12,
    shipping_s=25,
    limits_archive=False,
    data_guard_views=False,
    standby_tested=False,
)
CAPABILITIES = {
    "standin": EngineCapabilities(
        encrypts_dumps=True,
        oracle_dumps=False,
        own_grammar=True,
        changes_character_set=True,
        remaps_code=True,
        stamp_tables="/opt/oracle/bin/dbstamps",
        verify_files="/opt/oracle/bin/dbverify",
        show_settings="/opt/oracle/bin/dbsettings",
    ),
    "oracle-xe": FREE_EDITION,
    "oracle-free": FREE_EDITION,
}
