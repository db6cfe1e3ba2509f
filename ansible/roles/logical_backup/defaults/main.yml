---
# The schema to export, and the schema for the test restore, which is always dropped afterwards.
logical_backup_schema: HIS
logical_backup_proof_schema: HIS_PROOF
# The dump's name, the Oracle directory object that it goes to, and how many workers make it.
logical_backup_dumpfile: his-backup.dmp
logical_backup_directory: DATA_PUMP_DIR
# Path of that directory, and of the data files. The directory needs as much free space as the data files use.
logical_backup_path: /opt/oracle/admin/dpdump
logical_backup_data: /opt/oracle/oradata
logical_backup_parallel: 2
# Encryption password (empty if the edition cannot encrypt), its temporary parameter file, and the account that runs Data Pump.
logical_backup_encryption_password: ""
logical_backup_secret: /run/lab-backup.par
logical_backup_user: oracle
# Inventory host with the role emergency_server that stores a second copy of the dump. Empty: no second copy.
logical_backup_keeper: ""
