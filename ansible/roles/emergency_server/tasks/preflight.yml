---
- name: Check that the payload is given
  ansible.builtin.assert:
    that: emergency_server_payload is defined
    fail_msg: emergency_server_payload is missing; give the tarball of lab.services.emergency
    quiet: true
  tags: [bake]

- name: Check that the source and the secrets are given
  ansible.builtin.assert:
    that:
      - emergency_server_source_host | length > 0
      - emergency_server_source_host_key | length > 0
      - emergency_server_key | length > 0
      - emergency_server_main_password | length > 0
      - emergency_server_password not in ['', emergency_server_main_password]
    fail_msg: emergency_server_source_host, _source_host_key, _key, _main_password and a different _password must be given
    quiet: true
  no_log: true
  tags: [configure]

- name: Check how many copies are kept and for how long
  ansible.builtin.assert:
    that:
      - emergency_server_generations >= 1
      - emergency_server_hours | float > 0
      - emergency_server_stale_hours >= emergency_server_hours | float
    fail_msg: emergency_server_generations must be at least 1, emergency_server_hours positive, and _stale_hours no less than that
    quiet: true
  tags: [configure]
