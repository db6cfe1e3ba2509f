---
# The database's account, which exports the dumps, and its directories.
dump_source_user: oracle
dump_source_directory: /opt/oracle/admin/dpdump
# Where sshfs mounts the emergency server's directory for a direct export.
dump_source_mount: /opt/oracle/admin/straight
dump_source_packages: [openssh-server, sshfs]
# Port of the dedicated SSH server.
dump_source_port: 2222
# What is exported, and by how many workers.
dump_source_schema: HIS
dump_source_parallel: 2
# Encrypts every dump, from the export to the import; empty where the edition's Data Pump cannot.
dump_source_encryption_password: ""
# Data Pump's logon for the procedures' backups, as USER/PASSWORD@SERVICE. Oracle advises against SYSDBA.
dump_source_backup_logon: ""
# The server's key: the same on every node of the pair, since clients know it by the service address.
dump_source_host_key: ""
dump_source_host_public_key: ""
# The only authorized key. It can run only this role's command.
dump_source_client_public_key: ""
