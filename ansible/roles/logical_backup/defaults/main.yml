---
# The schema to export, and how many workers do it.
logical_backup_schema: HIS
logical_backup_parallel: 2
# Path of DATA_PUMP_DIR, and of the data files. The directory needs as much free space as the data files use.
logical_backup_path: /opt/oracle/admin/dpdump
logical_backup_data: /opt/oracle/oradata
# Data Pump's logon and encryption (role dump_source).
logical_backup_parfile: /etc/lab-backup.par
# Inventory host with the role emergency_server that keeps a second copy of the dump, and proves it. Empty: not proved.
logical_backup_keeper: ""
