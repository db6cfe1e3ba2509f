---
# The main database anew, after its storage was lost with everything on it: both nodes are switched on, the empty storage is
# made ready, a new database is filled from a logical backup and compared with it, and the cluster starts it.
#
#   ansible-playbook -i .lab/hospital/inventory ansible/restore.yml -e restore_on=dbserver-a -e db_restore_dumpfile=backup-DATE.dmp
#
# restore_on: the node whose disk has the dump; the emergency server keeps the same one in the same place
# (logical_backup_keeper), should both nodes' disks be gone. db_restore_dumpfile: the name that the backup step recorded.
# The applications stay off: what was done since the backup is carried in first (3.2.1-P, 3.3.1-H). Storage with anything on it is refused.
- name: Preflight, which changes nothing
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Require what the new database is told
      ansible.builtin.assert:
        that: restore_on is defined and restore_on in groups['dbservers'] and oracle_password is defined
        fail_msg: "restore_on must name one of {{ groups['dbservers'] | join(', ') }}, and oracle_password must be given"
        quiet: true

    - name: Require the dump's name, because the newest dump may be a bad one
      ansible.builtin.assert:
        that: db_restore_dumpfile is defined
        fail_msg: "Add -e db_restore_dumpfile=NAME, with the name that step 3.1-one-A or 3.1.1-C recorded"
        quiet: true

    - name: See that both servers can be switched
      ansible.builtin.import_role: {name: server_power, tasks_from: preflight}

- name: Switch both database servers on, without the cluster
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [power]
  roles:
    - role: server_power
      server_power_state: "On"
  post_tasks:
    - name: Wait until it has booted
      ansible.builtin.command: # asks, changes nothing
        argv: [systemctl, is-active, multi-user.target]
      register: __booted
      changed_when: false
      until: __booted is succeeded
      retries: 60
      delay: 1

    - name: Stop the cluster
      ansible.builtin.systemd_service:
        name: pacemaker.service
        state: stopped

- name: Restore the database
  hosts: "{{ restore_on | default('restore_on') }}"
  gather_facts: false
  tags: [restore]
  roles:
    - role: db_restore
      db_restore_admin_password: "{{ oracle_password }}"

- name: Have the cluster start it
  hosts: dbservers
  gather_facts: false
  any_errors_fatal: true
  tags: [cluster]
  tasks:
    - name: Start the cluster
      ansible.builtin.systemd_service:
        name: pacemaker.service
        state: started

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
      until: >-
        (__cluster_view.stdout | regex_findall('<node [^>]*online="true"[^>]*pending="false"') | length)
        == (groups['dbservers'] | length) and __cluster_view.stdout is not search('role="Stopped"')
      retries: 120
      delay: 1
