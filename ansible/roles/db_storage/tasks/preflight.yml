- name: Check the mount point and the timeout
  ansible.builtin.assert:
    that:
      - db_storage_path is match('/.+')
      - db_storage_attach_timeout | int > 0
    fail_msg: db_storage_path must be an absolute path and db_storage_attach_timeout positive seconds
    quiet: true
  tags: [bake, configure, run]

- name: Check that the payload is given
  ansible.builtin.assert:
    that: db_storage_payload is defined
    fail_msg: db_storage_payload is missing; give the tarball of lab.services.array
    quiet: true
  tags: [bake]

- name: Check that an array's addresses are given
  ansible.builtin.assert:
    that: db_storage_controllers | length > 0
    fail_msg: db_storage_controllers is empty; give the array's addresses, one for each path
    quiet: true
  when: db_storage_kind == 'array'
  tags: [configure]
