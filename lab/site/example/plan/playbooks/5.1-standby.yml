---
# The steps of 5.1-standby: each play begins with its clause, and has its letter as the first tag. failed_server: who failed.
- name: 5.1-standby-A enter the failure in the log book
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [A]
  roles:
    - role: human_step
      human_step_clause: 5.1-standby-A
      human_step_who: system-administrator
      human_step_what: "enter in the log book that {{ failed_server }} has failed"

- name: 5.1-standby-B repair the failed server
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [B]
  roles:
    - role: human_step
      human_step_clause: 5.1-standby-B
      human_step_who: vendor-engineer
      human_step_what: "repair {{ failed_server }}"

- name: 5.1-standby-C switch it on again
  hosts: "{{ failed_server | default('failed_server') }}"
  gather_facts: false
  tags: [C]
  roles:
    - role: server_power
      server_power_state: "On"
