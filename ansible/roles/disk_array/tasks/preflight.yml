- name: Check that the payload is given
  ansible.builtin.assert:
    that: disk_array_payload is defined
    fail_msg: disk_array_payload is missing; give the tarball of lab.services.array
    quiet: true
  tags: [bake]

- name: Check the LUN's size
  ansible.builtin.assert:
    that:
      - disk_array_lun_bytes | int > 0
      - disk_array_lun_bytes | int % 4096 == 0
    fail_msg: disk_array_lun_bytes must be whole blocks of 4096 bytes
    quiet: true
  tags: [configure]

- name: Check that a controller knows its disks and the other controller
  ansible.builtin.assert:
    that:
      - disk_array_disks | length > 1
      - disk_array_peers | length > 0
    fail_msg: A controller needs at least two disk_array_disks, and disk_array_peers
    quiet: true
  when: disk_array_part == 'controller'
  tags: [configure]
