---
argument_specs:
  main:
    short_description: The outpatient emergency server
    description: Its own database, started at boot, a copy of the main one made every night, and the commands to open it.
    options:
      emergency_server_payload: {type: path, description: Tarball of lab.services.emergency on the control machine; needed for `bake`.}
      emergency_server_source_host: {type: str, default: "", description: Service address of the main database.}
      emergency_server_source_port: {type: int, default: 2222, description: "Port of the main database's SSH server, as in dump_source."}
      emergency_server_source_user: {type: str, default: oracle, description: Account at the main database's SSH server.}
      emergency_server_source_host_key: {type: str, default: "", description: Public key of that SSH server.}
      emergency_server_key: {type: str, default: "", description: Private SSH key that this server accepts.}
      emergency_server_owner: {type: str, default: HIS, description: The schema's owner in the main database.}
      emergency_server_own: {type: path, default: "", description: "JSON file with the operations of a site that has its own application."}
      emergency_server_package: {type: str, default: lab.sample, description: Python package with the site's plug-ins; empty for none.}
      emergency_server_password: {type: str, default: "", description: Password of the copies. No other server may know it.}
      emergency_server_main_password: {type: str, default: "", description: Password of the schema's owner in the main database.}
      emergency_server_administrators: {type: list, elements: str, default: [], description: Addresses that always reach the copies.}
      emergency_server_database_port: {type: int, default: 1521, description: Port of both databases' listeners.}
      emergency_server_database_service: {type: str, default: XEPDB1, description: Service name of both databases.}
      emergency_server_packages: {type: list, elements: str, description: The SSH client and an SFTP server.}
      emergency_server_scope: {type: str, default: whole, choices: [whole, base-data], description: What is copied every night.}
      emergency_server_way: {type: str, default: copy, choices: [copy, straight], description: "The dump is copied, or exported straight onto this server."}
      emergency_server_generations: {type: int, default: 2, description: "Verified copies that are kept, the one in use included."}
      emergency_server_starts: {type: str, default: "*-*-* 01:00:00", description: "When the copy is made, in systemd's syntax."}
      emergency_server_catches_up: {type: bool, default: true, description: "Whether a missed copy is made at the next start."}
      emergency_server_hours: {type: float, default: 6.0, description: Hours within which the copy must be ready.}
      emergency_server_watched: {type: bool, default: true, description: Whether a timer checks that the copy is ready.}
      emergency_server_due: {type: str, default: "*-*-* 07:00:00", description: "When it checks, in systemd's syntax."}
      emergency_server_notice: {type: list, elements: str, default: [wall], description: Command that sends an alarm's text to people.}
      emergency_server_stale_hours: {type: int, default: 30, description: Hours after which a copy is stale.}
      emergency_server_stamp_command: {type: str, default: "", description: "The engine's command that shows written tables; empty: ask the dictionary."}
      emergency_server_spare_mib: {type: int, default: 256, description: Mebibytes that must be free before a copy begins.}
      emergency_server_encryption_password: {type: str, default: "", description: "Password that encrypts the dumps, as in dump_source."}
      emergency_server_storage: {type: path, default: /opt/oracle/oradata, description: Where the database keeps its files.}
      emergency_server_rooms: {type: list, elements: path, description: File systems whose free space is checked.}
      emergency_server_dumps: {type: path, default: /opt/oracle/admin/dpdump, description: Where Data Pump reads dumps.}
      emergency_server_database_user: {type: str, default: oracle, description: Account that the database runs under.}
      emergency_server_directory: {type: path, default: /opt/his, description: Directory of the application's programs.}
