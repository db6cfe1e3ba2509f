---
argument_specs:
  main:
    short_description: A logical backup, proved restorable
    description: >-
      Exports a schema with Data Pump into a new file, as of one SCN. A second server keeps a copy, imports it without jobs, links and
      triggers, and compares it with the database. The dump's name and the result are left in the fact logical_backup_figures.
    options:
      logical_backup_schema: {type: str, default: HIS, description: The schema that is exported.}
      logical_backup_parallel: {type: int, default: 2, description: Workers of the export.}
      logical_backup_path: {type: path, default: /opt/oracle/admin/dpdump, description: Path of DATA_PUMP_DIR on the server.}
      logical_backup_data: {type: path, default: /opt/oracle/oradata, description: Where the database's files are.}
      logical_backup_parfile: {type: path, default: /etc/lab-backup.par, description: Parameter file with the logon and the encryption password.}
      logical_backup_keeper: {type: str, default: "", description: "The server that keeps and proves the dump; empty: it is not proved."}
