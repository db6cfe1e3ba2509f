---
__his_schema_command: ["{{ his_schema_directory }}/venv/bin/python", -m, lab.sample.his.schema, --json]
__his_schema_environment:
  PYTHONPATH: "{{ his_schema_directory }}/lib"
  HIS_DSN: "{{ his_schema_database_host }}:{{ his_schema_database_port }}/{{ his_schema_database_service }}"
  HIS_USER: "{{ his_schema_owner }}"
  HIS_PASSWORD_FILE: "{{ __his_schema_private.path }}/password"
  HIS_ADMIN: "{{ his_schema_admin }}"
  HIS_ADMIN_PASSWORD_FILE: "{{ __his_schema_private.path }}/admin_password"
__his_schema_steps:
  - {argv: [owner], wanted: "{{ his_schema_admin_password | length > 0 }}"}
  - {argv: [apply], wanted: true}
  - {argv: [seed, --size, "{{ his_schema_size }}", --seed, "{{ his_schema_seed | string }}"], wanted: "{{ his_schema_size != 'none' }}"}
