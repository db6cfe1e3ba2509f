---
argument_specs:
  main:
    short_description: Recreates the main database on empty storage from a logical backup
    description: >-
      For storage that was lost for good and replaced. Refuses to run if the storage is not empty, the cluster is running or the
      backup is missing. Creates a new database, imports the backup, compares every row with it, and releases the storage so
      that the cluster can start. Leaves the figures in the fact db_restore_figures.
    options:
      db_restore_admin_password: {type: str, required: true, no_log: true, description: Password for SYS and SYSTEM of the new database.}
      db_restore_dumpfile: {type: str, required: true, description: The name that the backup step recorded.}
      db_restore_directory: {type: str, default: DATA_PUMP_DIR, description: Oracle directory object with the dump.}
      db_restore_path: {type: path, default: /opt/oracle/admin/dpdump, description: Where that directory is on the server.}
      db_restore_schema: {type: str, default: HIS, description: The schema in the dump.}
      db_restore_parallel: {type: int, default: 2, description: Workers of the import.}
      db_restore_encryption_password: {type: str, default: "", no_log: true, description: Encryption password of the backup.}
      db_restore_secret: {type: path, default: /run/lab-restore.par, description: Temporary parameter file for the encryption password.}
      db_restore_user: {type: str, default: oracle, description: Account that runs Data Pump.}
