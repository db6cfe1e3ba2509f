---
argument_specs:
  main:
    short_description: A logical backup, proved restorable
    description: >-
      Exports a schema with Data Pump, encrypted, imports it under another name, compares the two table by table, removes the
      test schema in any case, and copies the dump to a second server. The figures are left in the fact logical_backup_figures.
    options:
      logical_backup_schema: {type: str, default: HIS, description: The schema that is exported.}
      logical_backup_proof_schema: {type: str, default: HIS_PROOF, description: The schema that the copy is imported into.}
      logical_backup_dumpfile: {type: str, default: his-backup.dmp, description: Name of the dump in the directory.}
      logical_backup_directory: {type: str, default: DATA_PUMP_DIR, description: Oracle directory object that the dump goes to.}
      logical_backup_path: {type: path, default: /opt/oracle/admin/dpdump, description: Path of that directory on the server.}
      logical_backup_data: {type: path, default: /opt/oracle/oradata, description: Where the database's files are.}
      logical_backup_parallel: {type: int, default: 2, description: Workers of the export and the import.}
      logical_backup_encryption_password: {type: str, default: "", no_log: true, description: "Encrypts the dump (ENCRYPTION_PASSWORD)."}
      logical_backup_secret: {type: path, default: /run/lab-backup.par, description: Temporary parameter file for the encryption password.}
      logical_backup_user: {type: str, default: oracle, description: Account that runs Data Pump.}
      logical_backup_keeper: {type: str, default: "", description: "The server that keeps the dump too; empty: none."}
