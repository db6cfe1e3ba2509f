---
# Before a procedure's first step: the server answers, has the programs, and its address is known. Changes nothing.
- name: Look for the programs
  ansible.builtin.command: # a read-only query
    argv: "{{ ['systemctl', 'cat', his_service_http_server] + his_service_programs }}"
  changed_when: false

- name: Check that the health URL is set
  ansible.builtin.assert:
    that: his_service_url is match('http')
    quiet: true
