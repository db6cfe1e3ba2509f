---
- name: Check the preconditions
  ansible.builtin.import_tasks: preflight.yml

- name: Restore
  vars:
    __db_restore_dump:
      - 'userid="/ as sysdba"' # Data Pump splits its arguments again, so the quotes have to reach it
      - "directory={{ db_restore_directory }}"
      - "dumpfile={{ db_restore_dumpfile }}"
      - "parallel={{ db_restore_parallel }}"
      - "parfile={{ db_restore_secret }}"
  block:
    - name: Create the file system
      ansible.builtin.command: # lab-storage has no module (role db_storage)
        argv: [lab-storage, format]
      changed_when: true

    - name: Attach the storage
      ansible.builtin.command:
        argv: [lab-storage, attach]
      changed_when: true

    - name: Make the new database ask the standby before it opens, in case that has become the primary
      ansible.builtin.copy:
        content: '{"role": "primary", "configuration": "restored-{{ now(fmt="%s") }}"}'
        dest: /opt/oracle/oradata/standby.json
        owner: root
        group: root
        mode: "0644"
      when: groups['standby'] | default([]) | length > 0

    - name: Create a new database
      ansible.builtin.command: # lab-engine has no module (role db_engine)
        argv: [lab-engine, start]
      changed_when: true

    - name: Set the administrators' password
      ansible.builtin.command: # part of the engine's image
        argv: [resetPassword]
        stdin: "{{ db_restore_admin_password }}"
      no_log: true
      changed_when: true

    - name: Write the encryption password file
      ansible.builtin.copy:
        content: |
          {{ 'ENCRYPTION_PASSWORD="%s"' % db_restore_encryption_password if db_restore_encryption_password else '# not encrypted' }}
        dest: "{{ db_restore_secret }}"
        owner: "{{ db_restore_user }}"
        mode: "0400"
      no_log: true

    - name: Import the backup
      ansible.builtin.command: # Data Pump has no module
        argv: "{{ ['impdp'] + __db_restore_dump }}"
      register: __db_restore_import
      changed_when: true
      failed_when: __db_restore_import.rc not in [0, 5]

    - name: Check that Data Pump lost no rows or objects
      ansible.builtin.assert:
        that: __output | data_pump_losses | length == 0
        fail_msg: "Data Pump reported {{ __output | data_pump_errors }}"
        success_msg: "Warnings: {{ __output | data_pump_errors }}"
        quiet: "{{ __output | data_pump_errors | length == 0 }}"
      vars:
        __output: "{{ __db_restore_import.stdout }}\n{{ __db_restore_import.stderr }}"

    - name: Compare the import with the dump
      ansible.builtin.command: # the lab's own comparison; prints JSON
        argv: "{{ ['lab-dumpcheck'] + __db_restore_dump + ['remap_schema=' ~ db_restore_schema ~ ':' ~ db_restore_schema] }}"
      register: __db_restore_check
      changed_when: false

    - name: Record the comparison's results
      ansible.builtin.set_fact:
        db_restore_figures: "{{ __db_restore_check.stdout_lines | last | from_json }}"
  always:
    - name: Remove the encryption password file
      ansible.builtin.file:
        path: "{{ db_restore_secret }}"
        state: absent

    - name: Close the database
      ansible.builtin.command:
        argv: [lab-engine, stop]
      changed_when: true

    - name: Detach the storage
      ansible.builtin.command:
        argv: [lab-storage, detach]
      changed_when: true
