---
argument_specs:
  main:
    short_description: The source of the emergency server's nightly dump
    description: An SSH server that accepts one key for one command, which exports with Data Pump and sends the dump.
    options:
      dump_source_user: {type: str, default: oracle, description: "Account that the key logs on to, and that runs the export."}
      dump_source_directory: {type: path, default: /opt/oracle/admin/dpdump, description: Where Data Pump writes (DATA_PUMP_DIR).}
      dump_source_mount: {type: path, default: /opt/oracle/admin/straight, description: "Where a direct export mounts the client's directory."}
      dump_source_packages: {type: list, elements: str, description: "The SSH server, and sshfs for direct exports."}
      dump_source_port: {type: int, default: 2222, description: Port of its own SSH server.}
      dump_source_schema: {type: str, default: HIS, description: Schema that is exported.}
      dump_source_parallel: {type: int, default: 2, description: Parallel workers of an export.}
      dump_source_encryption_password: {type: str, default: "", description: Password that encrypts the dumps (ENCRYPTION_PASSWORD).}
      dump_source_backup_logon: {type: str, default: "", no_log: true, description: "Logon for the procedures' backups: USER/PASSWORD@SERVICE."}
      dump_source_host_key: {type: str, default: "", description: Private key of the SSH server; the same on every node.}
      dump_source_host_public_key: {type: str, default: "", description: Its public half.}
      dump_source_client_public_key: {type: str, default: "", description: The only key that is accepted.}
