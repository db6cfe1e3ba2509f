"""The sample hospital's database and clients on a replica."""

from lab.provision.hospital import DatabasePlugin
from lab.sample.database import sample_database

PLUGIN = DatabasePlugin(sample_database)
