- name: Find the engine's commands
  ansible.builtin.stat:
    path: "{{ item }}"
  loop: "{{ [db_engine_verbs.start, db_engine_verbs.stop, db_engine_verbs.probe] | map('split') | map('first') | unique | list }}"
  register: __db_engine_found

- name: Check that the engine's commands exist
  ansible.builtin.assert:
    that: item.stat.executable | default(false)
    fail_msg: "{{ item.item }} is missing; the server's image was not made for the engine {{ db_engine_name }}"
    quiet: true
  loop: "{{ __db_engine_found.results }}"
  loop_control:
    label: "{{ item.item }}"
