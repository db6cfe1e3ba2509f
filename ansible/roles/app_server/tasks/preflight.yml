---
- name: Check that the payload is given
  ansible.builtin.assert:
    that:
      - app_server_payload is defined
      - app_server_libraries is defined
    fail_msg: app_server_payload or app_server_libraries is missing; give the tarballs of lab.sample.his and of its libraries
    quiet: true
  tags: [bake]

- name: Check that the addresses and the password are given
  ansible.builtin.assert:
    that:
      - app_server_address | length > 0
      - app_server_database_host | length > 0
      - app_server_database_password | length > 0
    fail_msg: app_server_address, app_server_database_host and app_server_database_password must be given
    quiet: true
  no_log: true
  tags: [configure]

- name: Check the instances and the timeouts
  ansible.builtin.assert:
    that:
      - app_server_instances | length > 0
      - app_server_instances | reject('match', '^[0-9]{2}$') | list | length == 0
      - app_server_request_timeout | float < app_server_answer_timeout | float
    fail_msg: app_server_instances must have two digits each, and app_server_answer_timeout must exceed app_server_request_timeout
    quiet: true
  tags: [bake, configure]
