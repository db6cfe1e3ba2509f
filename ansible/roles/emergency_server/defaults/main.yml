---
# Where the dump comes from: the main database's service address, its SSH server's public key and our private one.
emergency_server_source_host: ""
emergency_server_source_port: 2222
emergency_server_source_user: oracle
emergency_server_source_host_key: ""
emergency_server_key: ""
# The schema's owner in the main database, and its password there.
emergency_server_owner: HIS
emergency_server_main_password: ""
# The business of a hospital that does not use the sample's application: a JSON file on the control machine with its `ledger` (a table
# with each operation's key), `operations` (their statements) and `opening` (statements that make a copy ready for a day).
emergency_server_own: ""
# The password of the copies, and the addresses that reach them even while the emergency system is closed.
emergency_server_password: ""
emergency_server_administrators: []
emergency_server_database_port: 1521
emergency_server_database_service: XEPDB1
emergency_server_packages: [openssh-client, openssh-sftp-server]
# What is copied: whole, or base-data (the day's business left out: an opening empties it in any case).
emergency_server_scope: whole
# How the dump arrives: copy (exported at the main database's server, then fetched) or straight (exported straight into
# this server's directory, where the source has sshfs; nothing of it ever lies on the main server).
emergency_server_way: copy
# How many verified copies are kept, the one in use included.
emergency_server_generations: 2
# When the copy is made, in systemd's syntax, and hours until it must be ready.
emergency_server_starts: "*-*-* 01:00:00"
emergency_server_hours: 6.0
# Whether a night that the server was switched off for is made up for when it starts.
emergency_server_catches_up: true
# Whether a timer checks that the copy is there, and when, in systemd's syntax: the start and the hours, together.
emergency_server_watched: true
emergency_server_due: "*-*-* 07:00:00"
# The command that sends an alarm's text, which it reads, to people: a mail program, a message gateway.
emergency_server_notice: [wall]
# Hours after which a copy is stale, and mebibytes that must be free before anything begins.
emergency_server_stale_hours: 30
emergency_server_spare_mib: 256
# What the dumps are encrypted with at their source; empty where they are plain.
emergency_server_encryption_password: ""
# Where the database keeps its files, and where Data Pump reads dumps.
emergency_server_storage: /opt/oracle/oradata
# Where those files take room: there, and below it where they lie in an image (role sealed_storage).
emergency_server_rooms: ["{{ emergency_server_storage }}"]
emergency_server_dumps: /opt/oracle/admin/dpdump
emergency_server_database_user: oracle
# The application's place and account (role app_server).
emergency_server_directory: /opt/his
