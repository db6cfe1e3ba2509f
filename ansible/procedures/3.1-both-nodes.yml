---
# Plan 3.1, both database nodes fail: what people do, since nothing can take over. Each play is one lettered step.
#
#   ansible-playbook -i .lab/hospital/inventory ansible/procedures/3.1-both-nodes.yml
#
# synchronise_seconds: the plan's wait after both servers are up, at the least; the pair is waited for in any case, and the
# rehearsal leaves it at that. synchronise_patience: tries, a second apart, after which the pair is given up. Steps done by
# people stop for confirmation; in the lab a simulated person answers.
- name: Preflight, which changes nothing
  hosts: dbservers:appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: See that the database servers can be switched
      ansible.builtin.import_role: {name: server_power, tasks_from: preflight}
      when: inventory_hostname in groups['dbservers']

    - name: See that the application servers can be stopped and started
      ansible.builtin.import_role: {name: his_service, tasks_from: preflight}
      when: inventory_hostname in groups['appservers']

- name: 3.1-both-A stop the application servers
  hosts: appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [A]
  roles:
    - role: his_service
      his_service_state: stopped

- name: 3.1-both-B power off both database servers
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [B]
  roles:
    - role: server_power
      server_power_state: "Off"

- name: 3.1-both-C restart the disk array
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [C]
  roles:
    - role: human_step
      human_step_clause: 3.1-both-C
      human_step_who: system-administrator
      human_step_what: repair what failed, restart the disk array and wait until it is healthy

- name: 3.1-both-D start DBServerA
  hosts: dbservers[0]
  gather_facts: false
  tags: [D]
  roles: &start
    - role: server_power
      server_power_state: "On"
  post_tasks: &booted
    - name: Wait until it looks for the other server
      ansible.builtin.command: # asks, changes nothing
        argv: [systemctl, is-active, corosync.service]
      register: __started
      changed_when: false
      until: __started is succeeded
      retries: 60
      delay: 1

- name: 3.1-both-E start DBServerB
  hosts: dbservers[1]
  gather_facts: false
  tags: [E]
  roles: *start
  post_tasks: *booted

- name: 3.1-both-F give the databases time to synchronise
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [F]
  tasks:
    - name: Forget the failures of before
      ansible.builtin.command: # Ansible's Pacemaker modules need pcs, which is not installed
        argv: [crm_resource, --cleanup]
      register: __forgotten
      changed_when: true
      until: __forgotten is succeeded # it answers once both are there
      retries: 60
      delay: 1
      run_once: true

    - name: Wait at least as long as the plan says
      ansible.builtin.pause:
        seconds: "{{ synchronise_seconds }}"
      when: synchronise_seconds | default(0) | int > 0

    - name: See one of them with the database open
      ansible.builtin.command: # Ansible's Pacemaker modules need pcs, which is not installed
        argv: [crm_mon, "-1", --output-as=xml]
      register: __cluster_view
      changed_when: false
      failed_when: false # step I is for that
      until: >-
        (__cluster_view.stdout | regex_findall('<node [^>]*online="true"[^>]*pending="false"') | length)
        == (groups['dbservers'] | length) and __cluster_view.stdout is not search('role="Stopped"')
      retries: "{{ synchronise_patience | default(90) | int }}"
      delay: 1

- name: 3.1-both-G try to connect to the database
  hosts: dbservers
  gather_facts: false
  tags: [G, H, I] # its answer decides between those two
  tasks:
    - name: Ask who has the storage
      ansible.builtin.command:
        argv: [lab-storage, status]
      register: __storage
      changed_when: false
      failed_when: false

    - name: Write through the listener, and commit
      ansible.builtin.command:
        argv: [lab-engine, probe]
      register: __probe
      changed_when: false
      failed_when: false
      when: __storage.stdout is search('owned')

    - name: Note whether it answers
      ansible.builtin.set_fact:
        database_answers: "{{ __probe.rc | default(1) == 0 }}"

    - name: Show the answer
      ansible.builtin.debug:
        msg: The database {{ 'answers' if database_answers else 'does not answer' }} on {{ inventory_hostname }}

- name: 3.1-both-H restart the application servers
  hosts: appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [H]
  roles:
    - role: his_service
      his_service_state: started
      when: groups['dbservers'] | map('extract', hostvars, 'database_answers') | map('default') | select | length > 0

- name: 3.1-both-I move outpatient work to a fallback system
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [I]
  roles:
    - role: human_step
      human_step_clause: 3.1-both-I
      human_step_timeout: 3600 # a procedure of its own
      human_step_who: information-centre
      human_step_what: declare that the main database does not come back, and start dr-failover, 3.2.1 or 3.3.1
      when: groups['dbservers'] | map('extract', hostvars, 'database_answers') | map('default') | select | length == 0
