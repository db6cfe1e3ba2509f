---
# The Oracle directory object with the dump, where that is on the server, and the schema in the dump.
db_restore_directory: DATA_PUMP_DIR
db_restore_path: /opt/oracle/admin/dpdump
db_restore_schema: HIS
# Workers of the import.
db_restore_parallel: 2
# The backup's encryption password (empty: not encrypted), its temporary parameter file, and the account that runs Data Pump.
db_restore_encryption_password: ""
db_restore_secret: /run/lab-restore.par
db_restore_user: oracle
