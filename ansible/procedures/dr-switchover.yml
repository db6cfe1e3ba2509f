---
# Planned switchover between the sites, without loss. The steps are the lab's own, not the hospital plan's.
#
#   ansible-playbook -i .lab/hospital/inventory ansible/procedures/dr-switchover.yml -e switch_to=dr
#
# switch_to: the new primary, dr (the disaster-recovery centre) or main (the pair).
# If it fails after the primary was closed, run it with the old primary's site: that is the way back.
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

    - name: Require the direction
      ansible.builtin.assert:
        that: switch_to | default('') in ['dr', 'main']
        fail_msg: Give -e switch_to=dr or -e switch_to=main
        quiet: true

- name: dr-switchover-A check that the other site can serve # noqa: name[casing]
  hosts: standby
  gather_facts: false
  any_errors_fatal: true
  tags: [A]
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

    - name: Check, unless an earlier run has begun the switchover
      when: __sites[switch_to].role != 'primary' and __sites.values() | selectattr('role', 'in', ['closed', 'activating']) | length == 0
      vars:
        __new: "{{ groups['appservers' if switch_to == 'main' else 'standby_appservers'] }}"
      block:
        - name: Prove that the standby follows, and could open
          ansible.builtin.command:
            argv: [lab-standby, validate]
          changed_when: false

        - name: Check that its application servers could serve
          ansible.builtin.command:
            argv: [/opt/his/programs, check]
          changed_when: false
          delegate_to: "{{ item }}"
          loop: "{{ __new }}"

        - name: Check that their port can be reached
          ansible.builtin.wait_for:
            host: "{{ hostvars[item].app_server_address }}"
            port: 80
            timeout: 5
            msg: Not ready for a switchover ({{ item }} does not answer on port 80)
          loop: "{{ __new }}"

        - name: Read the checksum of each application server's database password
          ansible.builtin.shell: printf %s "$(cat /etc/his/password)" | sha256sum # noqa: risky-shell-pipe
          changed_when: false
          delegate_to: "{{ item }}"
          loop: "{{ groups['appservers'] + groups['standby_appservers'] }}"
          register: __passwords
          ignore_unreachable: true # the old site's may be the reason for the switchover
          no_log: true

        - name: Require the same password in both sites
          ansible.builtin.assert:
            that: __passwords.results | selectattr('stdout', 'defined') | map(attribute='stdout') | unique | length == 1
            fail_msg: Not ready for a switchover (/etc/his/password differs between the application servers)
            quiet: true

- name: dr-switchover-B close the primary and open the standby # noqa: name[casing]
  hosts: standby,{{ 'appservers' if switch_to | default('') == 'main' else 'standby_appservers' }}
  gather_facts: false
  any_errors_fatal: true
  tags: [B]
  tasks:
    - name: Mark the beginning of the planned stop
      ansible.builtin.set_fact:
        lab_planned_stop: begin
      when: "'standby' in group_names"

    - name: Swap the roles
      ansible.builtin.command:
        argv: [lab-standby, switchover, --to, "{{ switch_to }}", --no-follow]
      register: __swapped
      changed_when: __swapped.stdout | length > 0
      when: "'standby' in group_names"

    - name: Start the application, and wait for it
      ansible.builtin.command:
        argv: [/opt/his/programs, "{{ 'restart' if hostvars[groups['standby'][0]]['__swapped'] is changed else 'start' }}"]
      ignore_unreachable: "{{ switch_to == 'main' }}" # one lost server must not stop the way back
      changed_when: true
      when: "'standby' not in group_names"

- name: dr-switchover-C redirect the clients # noqa: name[casing]
  hosts: standby
  gather_facts: false
  any_errors_fatal: true
  tags: [C]
  tasks:
    - name: Ask for the redirection
      ansible.builtin.import_role:
        name: human_step
      vars:
        human_step_clause: dr-switchover-C
        human_step_who: information-centre
        human_step_what: redirect all clients to the site {{ switch_to }}, and check that they can work

    - name: Mark the end of the planned stop
      ansible.builtin.set_fact:
        lab_planned_stop: end

- name: dr-switchover-D make the old primary the standby # noqa: name[casing]
  hosts: standby,{{ 'standby_appservers' if switch_to | default('') == 'main' else 'appservers' }}
  gather_facts: false
  any_errors_fatal: true
  tags: [D]
  tasks:
    - name: Finish the switchover
      ansible.builtin.command:
        argv: [lab-standby, switchover, --to, "{{ switch_to }}"]
      changed_when: true
      when: "'standby' in group_names"

    - name: Make the old site's application stand by
      ansible.builtin.command:
        argv: [/opt/his/programs, stand-by]
      ignore_unreachable: true
      changed_when: true
      when: "'standby' not in group_names"

- name: dr-switchover-E check both sites # noqa: name[casing]
  hosts: standby
  gather_facts: false
  tags: [E]
  tasks:
    - name: Wait until neither site has a problem
      ansible.builtin.command:
        argv: [lab-standby, status, --prove]
      changed_when: false
      register: __verified
      until: __verified is succeeded
      retries: 30
      delay: 1
