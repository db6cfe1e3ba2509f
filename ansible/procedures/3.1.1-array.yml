---
# Plan 3.1.1, one part of the disk array fails: what people do afterwards. Each play is one lettered step.
#
#   ansible-playbook -i .lab/hospital/inventory ansible/procedures/3.1.1-array.yml
#
# synchronise_patience: tries, a second apart, after which the pair is given up. Steps done by people stop for confirmation; in
# the lab a simulated person answers.
- name: Preflight, which changes nothing
  hosts: dbservers:appservers
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: See that the database servers can be switched
      ansible.builtin.import_role: {name: server_power, tasks_from: preflight}
      when: inventory_hostname in groups['dbservers']
      tags: [always]

    - name: See that the application servers can be stopped and started
      ansible.builtin.import_role: {name: his_service, tasks_from: preflight}
      when: inventory_hostname in groups['appservers']
      tags: [always]

    - name: See that one of them has the database, and room for a backup
      ansible.builtin.import_role: {name: logical_backup, tasks_from: preflight}
      when: inventory_hostname in groups['dbservers']
      tags: [A, B, C]

- name: 3.1.1-A get the spare part
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [A]
  roles:
    - role: human_step
      human_step_clause: 3.1.1-A
      human_step_who: vendor-engineer
      human_step_what: get the spare part from the vendor

- name: 3.1.1-B agree a night-time window
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [B]
  roles:
    - role: human_step
      human_step_clause: 3.1.1-B
      human_step_who: information-centre
      human_step_what: agree on a maintenance window at night with the departments

- name: 3.1.1-C take a full database backup
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [C]
  roles:
    - role: logical_backup
      when: logical_backup_here
  post_tasks:
    - name: Have a person decide, if the backup is not proved
      ansible.builtin.include_role: {name: human_step}
      vars:
        human_step_clause: 3.1.1-C
        human_step_who: information-centre
        human_step_what: >-
          decide whether to shut down although {{ logical_backup_figures.dumpfile }} is not proved ({{ logical_backup_figures.not_proved }}).
          To postpone the repair, press only Enter. To go on, first see that a copy is outside the array
      when: logical_backup_figures.not_proved is defined

- name: 3.1.1-D stop the application programs
  hosts: appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [D]
  pre_tasks:
    - name: Say that the stop is planned
      ansible.builtin.set_fact:
        lab_planned_stop: begin
  roles:
    - role: his_service
      his_service_state: stopped

- name: 3.1.1-E shut down both database servers
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [E]
  pre_tasks:
    - name: Ask whether it is on
      ansible.builtin.import_role: {name: server_power, tasks_from: preflight}

    - name: Stop the database and give the storage back
      ansible.builtin.systemd_service:
        name: pacemaker.service
        state: stopped
      when: server_power_now.json.PowerState == 'On'
  roles:
    - role: server_power
      server_power_state: "Off"
      server_power_graceful: true

- name: 3.1.1-F shut down the disk array and the fibre switches
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [F]
  roles:
    - role: human_step
      human_step_clause: 3.1.1-F
      human_step_who: system-administrator
      human_step_what: shut down the disk array, then the fibre switches

- name: 3.1.1-G replace the failed part
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [G]
  roles:
    - role: human_step
      human_step_clause: 3.1.1-G
      human_step_who: vendor-engineer
      human_step_what: replace the failed part

- name: 3.1.1-H start the fibre switches and the disk array
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [H]
  roles:
    - role: human_step
      human_step_clause: 3.1.1-H
      human_step_who: system-administrator
      human_step_what: start the fibre switches, then the disk array, and check that it accepts the new part

- name: 3.1.1-I start both database servers
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [I, J, K, L]
  roles:
    - role: server_power
      server_power_state: "On"
  post_tasks:
    - name: Wait for the cluster's services
      ansible.builtin.command: # asks, changes nothing
        argv: [systemctl, is-active, pacemaker.service]
      register: __started
      changed_when: false
      until: __started is succeeded
      retries: 60
      delay: 1

    - name: Forget the failures of before
      ansible.builtin.command: # Ansible's Pacemaker modules need pcs, which is not installed
        argv: [crm_resource, --cleanup]
      register: __forgotten
      changed_when: true
      until: __forgotten is succeeded
      retries: 30
      delay: 1
      run_once: true

    - name: See the database open on one of them
      ansible.builtin.command: # Ansible's Pacemaker modules need pcs, which is not installed
        argv: [crm_mon, "-1", --output-as=xml]
      register: __cluster_view
      changed_when: false
      failed_when: false # step L is for that
      until: >-
        (__cluster_view.stdout | regex_findall('<node [^>]*online="true"[^>]*pending="false"') | length)
        == (groups['dbservers'] | length) and __cluster_view.stdout is not search('role="Stopped"')
      retries: "{{ synchronise_patience | default(90) | int }}"
      delay: 1

    - name: Write through the listener, and commit
      ansible.builtin.command:
        argv: [lab-engine, probe]
      register: __probe
      changed_when: false
      failed_when: false

    - name: Note whether it answers
      ansible.builtin.set_fact:
        database_answers: "{{ __probe.rc == 0 }}"

    - name: Show the answer
      ansible.builtin.debug:
        msg: The database {{ 'answers' if database_answers else 'does not answer' }} on {{ inventory_hostname }}

- name: 3.1.1-J start the application servers
  hosts: appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [J]
  roles:
    - role: his_service
      his_service_state: started
      when: groups['dbservers'] | map('extract', hostvars, 'database_answers') | map('default') | select | length > 0
  post_tasks:
    - name: Say that the planned stop is over
      ansible.builtin.set_fact:
        lab_planned_stop: end
      when: groups['dbservers'] | map('extract', hostvars, 'database_answers') | map('default') | select | length > 0

- name: 3.1.1-K confirm that everything works as usual
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [K]
  roles:
    - role: human_step
      human_step_clause: 3.1.1-K
      human_step_timeout: 3600 # a rebuild
      human_step_who: information-centre
      human_step_what: check that the array is rebuilt and healthy, and that every department can work
      when: groups['dbservers'] | map('extract', hostvars, 'database_answers') | map('default') | select | length > 0

- name: 3.1.1-L move outpatient work to a fallback system
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [L]
  roles:
    - role: human_step
      human_step_clause: 3.1.1-L
      human_step_timeout: 3600 # a procedure of its own
      human_step_who: information-centre
      human_step_what: declare that the main database does not come back, and start dr-failover, 3.2.1 or 3.3.1
      when: groups['dbservers'] | map('extract', hostvars, 'database_answers') | map('default') | select | length == 0
