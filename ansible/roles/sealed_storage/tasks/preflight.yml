- name: Check the paths
  ansible.builtin.assert:
    that:
      - sealed_storage_path is match('/.+')
      - sealed_storage_place is match('/.+')
      - not (sealed_storage_place ~ '/').startswith(sealed_storage_path ~ '/')
    fail_msg: sealed_storage_path and sealed_storage_place must be absolute paths, the second not within the first
    quiet: true
  tags: [bake, configure, run]

- name: Check that the key is given
  ansible.builtin.assert:
    that: sealed_storage_key | length == 32
    fail_msg: sealed_storage_key must be given, 32 characters
    quiet: true
  no_log: true
  tags: [configure]
