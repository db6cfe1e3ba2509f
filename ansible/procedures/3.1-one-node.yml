---
# Plan 3.1, one database node fails: what people do after the other node has taken over. Each play is one lettered step.
#
#   ansible-playbook -i .lab/hospital/inventory ansible/procedures/3.1-one-node.yml -e failed_server=dbserver-a
#
# failed_server: the node that failed. Steps done by people stop for confirmation; in the lab a simulated person answers
# (human_step_desk).
- name: Preflight, which changes nothing
  hosts: dbservers:appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Require the name of the failed server
      ansible.builtin.assert:
        that: failed_server is defined and failed_server in groups['dbservers']
        fail_msg: "failed_server must name one of {{ groups['dbservers'] | join(', ') }}"
        quiet: true
      run_once: true

    - name: See that the failed server can be switched
      ansible.builtin.import_role: {name: server_power, tasks_from: preflight}
      when: inventory_hostname == failed_server

    - name: See that the other one has the database, and room for a backup
      ansible.builtin.import_role: {name: logical_backup, tasks_from: preflight}
      when: inventory_hostname in groups['dbservers'] and inventory_hostname != failed_server

    - name: See that the application servers can be stopped and started
      ansible.builtin.import_role: {name: his_service, tasks_from: preflight}
      when: inventory_hostname in groups['appservers']

- name: 3.1-one-A take a logical backup of the whole database
  hosts: "dbservers:!{{ failed_server | default('failed_server') }}"
  gather_facts: false
  tags: [A]
  roles:
    - role: logical_backup

- name: 3.1-one-B stop the application servers
  hosts: appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [B]
  pre_tasks:
    - name: Say that the stop is planned
      ansible.builtin.set_fact:
        lab_planned_stop: begin
  roles:
    - role: his_service
      his_service_state: stopped

- name: 3.1-one-C power off the failed server
  hosts: "{{ failed_server | default('failed_server') }}"
  gather_facts: false
  tags: [C]
  pre_tasks:
    - name: See the database at work on the other one
      ansible.builtin.command: &probe # lab-engine is the server's own (role db_engine)
        argv: [lab-engine, probe]
      changed_when: false
      delegate_to: &other "{{ groups['dbservers'] | difference([failed_server]) | first }}"
  roles:
    - role: server_power
      server_power_state: "Off"
  post_tasks:
    - name: See it still at work there
      ansible.builtin.command: *probe
      changed_when: false
      delegate_to: *other

- name: 3.1-one-D start the application servers again
  hosts: appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [D]
  roles:
    - role: his_service
      his_service_state: started
  post_tasks:
    - name: Say that the planned stop is over
      ansible.builtin.set_fact:
        lab_planned_stop: end

- name: 3.1-one-E repair the failed server
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [E]
  roles:
    - role: human_step
      human_step_clause: 3.1-one-E
      human_step_who: vendor-engineer
      human_step_what: "repair {{ failed_server }}"

- name: 3.1-one-F at night, start the repaired server
  hosts: "{{ failed_server | default('failed_server') }}"
  gather_facts: false
  tags: [F]
  roles:
    - role: human_step
      human_step_clause: 3.1-one-F
      human_step_who: system-administrator
      human_step_what: "wait until night, then confirm that {{ failed_server }} may be switched on"
    - role: server_power
      server_power_state: "On"

- name: 3.1-one-G restart the application servers
  hosts: appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [G]
  pre_tasks:
    - name: Say that the stop is planned
      ansible.builtin.set_fact:
        lab_planned_stop: begin
  roles:
    - role: his_service
      his_service_state: restarted
  post_tasks:
    - name: Say that the planned stop is over
      ansible.builtin.set_fact:
        lab_planned_stop: end

- name: 3.1-one-H verify that both nodes are in service
  hosts: "dbservers:!{{ failed_server | default('failed_server') }}"
  gather_facts: false
  tags: [H]
  tasks:
    - name: Forget the failures of before the repair
      ansible.builtin.command: # Ansible's Pacemaker modules need pcs, which is not installed
        argv: [crm_resource, --cleanup]
      changed_when: true

    - name: See both nodes in service
      ansible.builtin.command: # Ansible's Pacemaker modules need pcs, which is not installed
        argv: [crm_mon, "-1", --output-as=xml]
      register: cluster_view
      changed_when: false
      until: >-
        cluster_view.stdout is regex('nodes_configured number="' ~ (groups['dbservers'] | length) ~ '"')
        and (cluster_view.stdout | regex_findall('<node [^>]*online="true"[^>]*pending="false"') | length)
        == (groups['dbservers'] | length)
        and cluster_view.stdout is not search('role="Stopped"')
      retries: 60
      delay: 1

    - name: Hand the service to the repaired server, which proves that it can take over
      block:
        - name: Say that the stop is planned
          ansible.builtin.set_fact:
            lab_planned_stop: begin

        - name: Move the service away from this server
          ansible.builtin.command: # Ansible's Pacemaker modules need pcs, which is not installed
            argv: [crm_resource, --ban, -r, g-db, -N, "{{ inventory_hostname }}"]
          changed_when: true

        - name: See the service at work on the repaired server
          ansible.builtin.command: # Ansible's Pacemaker modules need pcs, which is not installed
            argv: [crm_resource, --locate, --quiet, -r, vip]
          register: __holder
          changed_when: false
          until: __holder.stdout == failed_server
          retries: 120
          delay: 1
      always:
        - name: Let this server take over again
          ansible.builtin.command: # Ansible's Pacemaker modules need pcs, which is not installed
            argv: [crm_resource, --clear, -r, g-db, -N, "{{ inventory_hostname }}"]
          changed_when: true

        - name: Say that the planned stop is over
          ansible.builtin.set_fact:
            lab_planned_stop: end
