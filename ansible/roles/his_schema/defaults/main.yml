---
# The database and the schema's owner. Empty values must be given by the play.
his_schema_database_host: ""
his_schema_database_port: 1521
his_schema_database_service: XEPDB1
his_schema_owner: his
his_schema_password: ""
# An administrator's account that creates the owner where it is missing; without its password the owner must exist.
his_schema_admin: system
his_schema_admin_password: ""
# How much data is made (tiny, small, full; none for the schema alone), and from which seed.
his_schema_size: small
his_schema_seed: 20260101
# Directory of the program; the same as on an application server.
his_schema_directory: /opt/his
