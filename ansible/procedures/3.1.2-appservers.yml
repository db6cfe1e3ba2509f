---
# Plan 3.1.2, a whole application server fails: what people do. Each play is one lettered step.
#
#   ansible-playbook -i .lab/hospital/inventory ansible/procedures/3.1.2-appservers.yml -e failed_server=appserver-1
#
# other_server_failed_too: true where all have failed, all named in failed_server, separated by commas; the spare server is
# then brought up.
# Where only one program fails there is nothing to do: the server's HttpServer goes on with the other one.
- name: Preflight, which changes nothing
  hosts: appservers:spares
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Require the name of the failed server
      ansible.builtin.assert:
        that: failed_server is defined and failed_server.split(',') is subset(groups['appservers'])
        fail_msg: "failed_server must name one of {{ groups['appservers'] | join(', ') }}, or several, separated by commas"
        quiet: true
      run_once: true

    - name: See that the failed server can be switched, and the spare one where it is needed
      ansible.builtin.import_role: {name: server_power, tasks_from: preflight}
      when: inventory_hostname in failed_server.split(',') or (inventory_hostname in groups['spares'] and __both)

    - name: See that the other server serves
      ansible.builtin.uri:
        url: "{{ his_service_url }}"
        use_proxy: false
        timeout: 5
      register: __other
      until: __other.status == 200
      retries: 5
      delay: 1
      when: inventory_hostname in groups['appservers'] | difference(failed_server.split(',')) and not __both
  vars:
    __both: "{{ other_server_failed_too | default(false) | bool }}"

- name: 3.1.2-A shut down the failed application server
  hosts: "{{ failed_server | default('failed_server') }}"
  gather_facts: false
  tags: [A]
  roles:
    - role: server_power
      server_power_state: "Off"
  post_tasks:
    # Ours, not the plan's. A server without power closes no connection, so its open transactions keep their row locks.
    - name: End its sessions in the database
      ansible.builtin.shell: # no module reaches the database as its administrator
        cmd: if lab-engine status; then kills=$(sqlplus -s / as sysdba) && sqlplus -s / as sysdba <<<"$kills"; fi
        executable: /bin/bash
        stdin: |
          WHENEVER SQLERROR EXIT FAILURE
          SET HEADING OFF
          SET FEEDBACK OFF
          SELECT 'ALTER SYSTEM KILL SESSION ''' || sid || ',' || serial# || ''' IMMEDIATE;' AS command
          FROM v$session WHERE machine IN ('{{ ansible_play_hosts | join("', '") }}');
      register: sessions_ended
      changed_when: true
      # ORA-00030 and ORA-00031: the session has ended already, or is marked for kill.
      failed_when: sessions_ended.rc != 0 or sessions_ended.stdout is search('SP2-|ORA-(?!0003[01])')
      delegate_to: "{{ item }}"
      loop: "{{ groups['dbservers'] }}"
      ignore_unreachable: true
      run_once: true

- name: 3.1.2-B tell every unit the other server's address
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [B]
  vars:
    other_server: "{{ groups['appservers'] | reject('in', failed_server.split(',')) | first | default('') }}"
  roles:
    - role: human_step
      human_step_clause: 3.1.2-B
      human_step_who: information-centre
      human_step_what: >-
        tell every unit that uses {{ failed_server }} to change its address to
        {{ other_server }}
      when: not other_server_failed_too | default(false) | bool

- name: 3.1.2-C bring up the spare application server
  hosts: spares
  gather_facts: false
  any_errors_fatal: true
  tags: [C]
  roles:
    - role: server_power
      server_power_state: "On"
      when: other_server_failed_too | default(false) | bool
    - role: his_service
      his_service_state: started
      when: other_server_failed_too | default(false) | bool
    - role: human_step
      human_step_clause: 3.1.2-C
      human_step_who: information-centre
      human_step_what: tell every department to use the address of {{ inventory_hostname }}, {{ app_server_address }}
      when: other_server_failed_too | default(false) | bool
