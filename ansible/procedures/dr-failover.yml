---
# Failover to the disaster-recovery centre. The steps are the lab's own, not the hospital plan's.
#
#   ansible-playbook -i .lab/hospital/inventory ansible/procedures/dr-failover.yml
#
# recover_until: apply nothing after this time, such as 2026-11-23T09:30:00+08:00. Stop the delayed standby's apply first.
# fence_by_hand: true to ask for a confirmation that the pair is off, even if its BMCs answer.
# After an interruption, run it again. Steps done by people stop for confirmation; in the lab simulated people perform them.
- name: Preflight, which changes nothing
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [always]
  tasks:
    - name: Require the standby
      ansible.builtin.assert:
        that: groups['standby'] | default([]) | length > 0
        fail_msg: This lab has no standby database. Run `lab up --standby`
        quiet: true

- name: Preflight of the standby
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

    - name: Require a standby that can be activated
      ansible.builtin.assert:
        that: >-
          __sites.dr.role in ['standby', 'activating', 'primary'] or
          ((__sites.dr.role == 'closed' or __sites.dr.activation | default('') == 'abandoned') and __sites.main.role != 'primary')
        fail_msg: The standby server is {{ __sites.dr.role }}. Use 3.2.1 or 3.3.1
        quiet: true

    - name: Check the time to recover to, before the pair is switched off
      when: recover_until | default('') | length > 0 and __sites.dr.role == 'standby'
      block:
        - name: Compute how many seconds ago it was
          ansible.builtin.command:
            argv:
              - python3
              - -c
              - import datetime, sys, time; print(time.time() - datetime.datetime.fromisoformat(sys.argv[1]).timestamp())
              - "{{ recover_until }}"
          changed_when: false
          register: __seconds_ago

        - name: Require that apply has stopped before it
          ansible.builtin.assert:
            that: not __sites.dr.apply and 0 < __seconds_ago.stdout | float < __sites.dr.lag_s | float
            fail_msg: Run `lab-standby edit --apply off`, and give a past time that the standby has not applied yet
            quiet: true

- name: Preflight of the pair's BMCs, which may be lost too
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Require the password, so that a wrong inventory is not taken for a lost BMC
      ansible.builtin.assert:
        that: server_power_password | length > 0
        quiet: true
      when: not fence_by_hand | default(false) | bool

    - name: Ask the BMC
      ansible.builtin.import_role: {name: server_power, tasks_from: preflight}
      vars: {server_power_answer_timeout: 3}
      ignore_errors: true # noqa: ignore-errors

    - name: Choose how the server is fenced, unless an earlier run has activated the standby
      ansible.builtin.set_fact:
        __fence_by: >-
          {{ 'nothing' if hostvars[groups['standby'][0]]['__sites'].dr.role == 'primary'
             else 'hand' if server_power_now is failed or fence_by_hand | default(false) | bool else 'bmc' }}

- name: dr-failover-A decide on the failover # noqa: name[casing]
  hosts: standby
  gather_facts: false
  tags: [A]
  tasks:
    - name: Ask for the decision
      ansible.builtin.import_role:
        name: human_step
      vars:
        human_step_clause: dr-failover-A
        human_step_who: information-centre
        human_step_what: >-
          decide on the failover. The pair is {{ __sites.main.role }}, and the standby's lag in seconds is {{ __sites.dr.lag_s |
          default('not known', true) }}. What it has not received is lost

- name: dr-failover-B fence the pair # noqa: name[casing]
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [B, C] # the standby is never activated without this step
  tasks:
    - name: Power off through the BMC
      ansible.builtin.include_role:
        name: server_power
      vars: {server_power_state: "Off"}
      when: __fence_by == 'bmc'

    - name: Ask for a confirmation where the BMC is lost
      ansible.builtin.include_role:
        name: human_step
      vars:
        human_step_clause: dr-failover-B
        human_step_who: system-administrator
        human_step_what: >-
          pull the power cables of both database servers, or see that they have no power. If one still runs, two primaries may be
          open
      when:
        - inventory_hostname == ansible_play_hosts[0]
        - "'hand' in ansible_play_hosts | map('extract', hostvars, '__fence_by')"

- name: dr-failover-C activate the standby # noqa: name[casing]
  hosts: standby
  gather_facts: false
  tags: [C]
  tasks:
    - name: Fail over
      ansible.builtin.command:
        argv: "{{ ['lab-standby', 'failover', '--to', 'dr', '--fenced'] + __until }}"
      changed_when: true
      vars:
        __until: "{{ ['--until', recover_until] if recover_until | default('') | length > 0 else [] }}"

- name: dr-failover-D raise every sequence # noqa: name[casing]
  hosts: standby
  gather_facts: false
  tags: [D]
  tasks:
    - name: Raise the sequences
      ansible.builtin.command:
        argv: [lab-failover, raise-sequences]
      changed_when: true
      register: __raised
      failed_when: __raised.rc not in [0, 1] or not __raised.stdout

    - name: Ask for those that the command cannot raise
      ansible.builtin.include_role:
        name: human_step
      vars:
        human_step_clause: dr-failover-D
        human_step_who: database-administrator
        human_step_what: raise these sequences by hand, if their numbers are printed anywhere - {{ __raised.stdout }}
      when: __raised.rc == 1

- name: dr-failover-E set the invoice numbers from paper # noqa: name[casing]
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [E]
  roles:
    - role: human_step
      human_step_clause: dr-failover-E
      human_step_who: cashier
      human_step_what: >-
        report the number of the next invoice in each printer, and have it set. For the sample hospital,
        use `lab-failover invoice-numbers`

- name: dr-failover-F open the database for clients # noqa: name[casing]
  hosts: standby
  gather_facts: false
  tags: [F]
  tasks:
    - name: End the restriction
      ansible.builtin.command:
        argv: [lab-standby, open]
      changed_when: true

    - name: Start the application, and wait for it
      ansible.builtin.command:
        argv: [/opt/his/programs, "{{ 'start' if __sites.dr.role == 'primary' and not __sites.dr.restricted else 'restart' }}"]
      changed_when: true
      delegate_to: "{{ item }}"
      loop: "{{ groups['standby_appservers'] }}"

- name: dr-failover-G redirect the clients # noqa: name[casing]
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [G]
  roles:
    - role: human_step
      human_step_clause: dr-failover-G
      human_step_who: information-centre
      human_step_what: give all clients the address http://{{ hostvars[groups['standby_appservers'][0]].app_server_address }}/

- name: dr-failover-H enter the lost operations again # noqa: name[casing]
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [H]
  roles:
    - role: human_step
      human_step_clause: dr-failover-H
      human_step_timeout: 3600
      human_step_who: departments
      human_step_what: look up your last slips and invoices, and enter again what is missing; take no money twice
