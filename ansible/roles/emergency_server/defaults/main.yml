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
# For a site with its own application: a JSON file on the control machine with its `ledger` (a table with each operation's key),
# `operations` (their statements), `opening` (statements that prepare a copy for use) and `merge` (the script of step P).
emergency_server_own: ""
# The Python package whose plug-ins open the copy and merge the work. If it is empty, the SQL in that file does.
emergency_server_package: lab.sample
# The password of the copies, and the addresses that reach them even while the emergency system is closed.
emergency_server_password: ""
emergency_server_administrators: []
emergency_server_database_port: 1521
emergency_server_database_service: XEPDB1
emergency_server_packages: [openssh-client, openssh-sftp-server]
# What is copied: whole, or base-data (without the transaction tables, which are emptied at opening anyway).
emergency_server_scope: whole
# Transfer method: copy (export on the database server, then fetch) or straight (export directly into this server's
# directory with sshfs; nothing is stored on the database server).
emergency_server_way: copy
# How many verified copies are kept, the one in use included.
emergency_server_generations: 2
# When the copy is made, in systemd's syntax, and hours until it must be ready.
emergency_server_starts: "*-*-* 01:00:00"
emergency_server_hours: 6.0
# Whether a copy that was missed while the server was off is made at the next boot.
emergency_server_catches_up: true
# Whether a timer checks that the copy is ready, and when, in systemd's syntax (start time plus allowed hours).
emergency_server_watched: true
emergency_server_due: "*-*-* 07:00:00"
# Command that reads an alarm's text and sends it to staff, such as a mail program or a message gateway.
emergency_server_notice: [wall]
# Hours after which a copy is stale, and mebibytes that must be free before anything begins.
emergency_server_stale_hours: 30
emergency_server_spare_mib: 256
emergency_server_stamp_command: ""
# Encryption password of the dumps. Empty: not encrypted.
emergency_server_encryption_password: ""
# Where the database keeps its files, and where Data Pump reads dumps.
emergency_server_storage: /opt/oracle/oradata
# File systems whose free space is checked, including the one that holds the encrypted image (role sealed_storage).
emergency_server_rooms: ["{{ emergency_server_storage }}"]
emergency_server_dumps: /opt/oracle/admin/dpdump
emergency_server_database_user: oracle
# The application's directory and account (role app_server).
emergency_server_directory: /opt/his
