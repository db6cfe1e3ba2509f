"""The sample hospital's database and clients on a replica."""

from lab.sample.database import sample_database
from lab.site.hospital import DatabasePlugin

PLUGIN = DatabasePlugin(sample_database)
