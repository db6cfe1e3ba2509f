---
argument_specs:
  main:
    short_description: The HIS schema and its data
    description: Brings the schema in a running database up to date and fills it, from any host with Python.
    options:
      his_schema_payload: {type: path, required: true, description: Tarball of lab.sample.his on the control machine.}
      his_schema_libraries: {type: path, required: true, description: Tarball of its locked libraries on the control machine.}
      his_schema_database_host: {type: str, default: "", description: Address of the database.}
      his_schema_database_port: {type: int, default: 1521, description: Port of the database's listener.}
      his_schema_database_service: {type: str, default: XEPDB1, description: Service name of the database.}
      his_schema_owner: {type: str, default: his, description: Account that owns the schema.}
      his_schema_password: {type: str, default: "", description: Password of the owner.}
      his_schema_admin: {type: str, default: system, description: Administrator that creates the owner.}
      his_schema_admin_password: {type: str, default: "", description: Password of the administrator; empty where the owner exists.}
      his_schema_size:
        {type: str, default: small, choices: [none, tiny, small, full], description: Amount of data to create.}
      his_schema_seed: {type: int, default: 20260101, description: Random seed; the same seed gives the same data.}
      his_schema_directory: {type: path, default: /opt/his, description: Directory of the program.}
