---
# After a failover, the old primary becomes the standby. The steps are the lab's own, not the hospital plan's.
#
#   ansible-playbook -i .lab/hospital/inventory ansible/procedures/dr-reinstate.yml
#
# After an interruption, run it again. Steps done by people stop for confirmation; in the lab simulated people perform them.
- name: Preflight, which changes nothing
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [always]
  roles: [{role: replica_only}]
  tasks:
    - name: Require the standby
      ansible.builtin.assert:
        that: groups['standby'] | default([]) | length > 0
        fail_msg: This lab has no standby database. Run `lab up --standby`
        quiet: true

- name: Preflight of the new primary
  hosts: standby
  gather_facts: false
  tags: [always]
  tasks:
    - name: Ask both sites for their roles
      ansible.builtin.command:
        argv: [lab-standby, status, --json]
      changed_when: false
      register: __status
      failed_when: __status.rc not in [0, 1]

    - name: Keep the answer
      ansible.builtin.set_fact:
        __sites: "{{ (__status.stdout | from_json).sites }}"

    - name: Require that a failover has happened
      ansible.builtin.assert:
        that: __sites.dr.role == 'primary' and __sites.dr.activation is match('failover')
        fail_msg: No failover has made the standby server the primary. See `lab-standby status`
        quiet: true

- name: dr-reinstate-A switch on the main computer room # noqa: name[casing]
  hosts: standby
  gather_facts: false
  tags: [A]
  tasks:
    - name: Ask for the repair
      ansible.builtin.import_role:
        name: human_step
      vars:
        human_step_clause: dr-reinstate-A
        human_step_who: system-administrator
        human_step_what: repair the main computer room, and switch on its network, the disk array and then the servers
        human_step_timeout: 3600

    - name: Wait until the pair answers that it is not the primary
      ansible.builtin.command:
        argv: [lab-standby, status, --json]
      changed_when: false
      register: __status
      failed_when: __status.rc not in [0, 1]
      until: (__status.stdout | from_json).sites.main.role not in ['unreachable', 'primary']
      retries: 180
      delay: 1

    - name: Make the main site's application stand by
      ansible.builtin.command:
        argv: [/opt/his/programs, stand-by]
      ignore_unreachable: true
      changed_when: true
      delegate_to: "{{ item }}"
      loop: "{{ groups['appservers'] }}"

- name: dr-reinstate-B save the old primary's extra rows # noqa: name[casing]
  hosts: standby
  gather_facts: false
  tags: [B, D] # nothing is deleted without this step
  tasks:
    - name: Save them, unless an earlier run has begun the copy
      when: (__status.stdout | from_json).sites.main.role not in ['empty', 'standby']
      block:
        - name: Open the old primary read-only
          ansible.builtin.command:
            argv: [lab-standby, edit, --read-only, "on"]
          changed_when: true

        - name: Write the file
          ansible.builtin.command:
            argv: [lab-failover, save-extra-rows]
          changed_when: true
          register: __saved

- name: dr-reinstate-C compare the saved rows # noqa: name[casing]
  hosts: standby
  gather_facts: false
  tags: [C]
  tasks:
    - name: Ask for the comparison
      ansible.builtin.import_role:
        name: human_step
      vars:
        human_step_clause: dr-reinstate-C
        human_step_who: information-centre
        human_step_what: >-
          compare the saved rows on {{ inventory_hostname }} with what was entered again. The next step deletes the old primary's
          data. {{ __saved.stdout | default('') }}

- name: dr-reinstate-D copy the new primary over the old one # noqa: name[casing]
  hosts: standby
  gather_facts: false
  tags: [D]
  tasks:
    - name: Reinstate
      ansible.builtin.command:
        argv: [lab-standby, reinstate, --discard]
      changed_when: true

    - name: Wait until neither site has a problem
      ansible.builtin.command:
        argv: [lab-standby, status, --prove]
      changed_when: false
      register: __verified
      until: __verified is succeeded
      retries: 30
      delay: 1
