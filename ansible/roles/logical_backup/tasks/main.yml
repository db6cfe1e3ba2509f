---
- name: Count the schema's rows and objects
  ansible.builtin.command: # no module queries Oracle
    argv: [bash, -c, "{{ lookup('ansible.builtin.file', 'schema-rows') }}", schema-rows, count, "{{ logical_backup_schema }}"]
  register: __logical_backup_counted
  changed_when: false

- name: Read the current SCN, so that the export has all counted rows
  ansible.builtin.command: # no module queries Oracle
    argv: [sqlplus, -s, /, as, sysdba]
    stdin: "SELECT 'flashback_scn=' || current_scn AS argument FROM v$database;\nEXIT"
  register: __logical_backup_scn
  changed_when: false
  failed_when: __logical_backup_scn.stdout is not search('flashback_scn=[0-9]')

- name: Export the schema, and prove that it can be restored
  vars:
    __logical_backup_dump:
      - 'userid="/ as sysdba"' # Data Pump splits its arguments again, so the quotes have to reach it
      - "directory={{ logical_backup_directory }}"
      - "dumpfile={{ logical_backup_dumpfile }}"
      - "parallel={{ logical_backup_parallel }}"
      - "parfile={{ logical_backup_secret }}"
    __logical_backup_remap: ["remap_schema={{ logical_backup_schema }}:{{ logical_backup_proof_schema }}", "transform=oid:n"]
    __logical_backup_export:
      - "schemas={{ logical_backup_schema }}"
      - reuse_dumpfiles=y
      - "{{ __logical_backup_scn.stdout | regex_search('flashback_scn=[0-9]+') }}"
    __logical_backup_sealed: "{{ ['encryption=all', 'encryption_mode=password'] if logical_backup_encryption_password else [] }}"
  block:
    - name: Write the encryption password file
      ansible.builtin.copy:
        content: |
          {{ 'ENCRYPTION_PASSWORD="%s"' % logical_backup_encryption_password if logical_backup_encryption_password else '# not encrypted' }}
        dest: "{{ logical_backup_secret }}"
        owner: "{{ logical_backup_user }}"
        mode: "0400"
      no_log: true

    - name: Export the schema
      ansible.builtin.command: # Data Pump has no module
        argv: "{{ ['expdp'] + __logical_backup_dump + __logical_backup_export + __logical_backup_sealed }}"
      register: __logical_backup_exported
      changed_when: true
      failed_when: __logical_backup_exported.rc not in [0, 5]

    - name: Import the dump into the test schema
      ansible.builtin.command: # Data Pump has no module
        argv: "{{ ['impdp'] + __logical_backup_dump + __logical_backup_remap + ['table_exists_action=replace'] }}"
      register: __logical_backup_import
      changed_when: true
      failed_when: __logical_backup_import.rc not in [0, 5]

    - name: Check that Data Pump lost no rows or objects
      ansible.builtin.assert:
        that: __output | data_pump_losses | length == 0
        fail_msg: "Data Pump reported {{ __output | data_pump_errors }}"
        success_msg: "Warnings: {{ __output | data_pump_errors }}"
        quiet: "{{ __output | data_pump_errors | length == 0 }}"
      vars:
        __output: |
          {{ __logical_backup_exported.stdout }}
          {{ __logical_backup_exported.stderr }}
          {{ __logical_backup_import.stdout }}
          {{ __logical_backup_import.stderr }}

    - name: Compare the import with the dump
      ansible.builtin.command: # the lab's own comparison; prints JSON
        argv: "{{ ['lab-dumpcheck'] + __logical_backup_dump + __logical_backup_remap }}"
      register: __logical_backup_check
      changed_when: false
      failed_when: __logical_backup_check.rc not in [0, 1] or not __logical_backup_check.stdout

    - name: List the rows and objects that are missing from the backup
      ansible.builtin.command: # no module queries Oracle
        argv: [bash, -c, "{{ lookup('ansible.builtin.file', 'schema-rows') }}", schema-rows, missing, "{{ logical_backup_proof_schema }}"]
        stdin: "{{ __logical_backup_counted.stdout }}"
      register: __logical_backup_missing
      changed_when: false

    - name: Record the comparison's results
      ansible.builtin.set_fact:
        logical_backup_figures: "{{ __compared | combine({'counted': __counted, 'missing': __logical_backup_missing.stdout_lines}) }}"
      vars:
        __compared: "{{ __logical_backup_check.stdout_lines | last | from_json }}"
        __counted: "{{ __logical_backup_counted.stdout_lines | reject('match', '[a-z]') | list | length }}"

    - name: Check that the restored data match
      ansible.builtin.assert:
        that:
          - __logical_backup_check.rc == 0
          - logical_backup_figures.counted | int > 0
          - logical_backup_figures.missing | length == 0
        fail_msg: "The backup does not match the database: {{ logical_backup_figures }}"
        quiet: true
  always:
    - name: Remove the encryption password file
      ansible.builtin.file:
        path: "{{ logical_backup_secret }}"
        state: absent

    - name: Drop the test schema, which contains patient data
      ansible.builtin.command: # no module queries Oracle
        argv: [sqlplus, -s, /, as, sysdba]
        stdin: "DROP USER {{ logical_backup_proof_schema }} CASCADE;\nEXIT"
      register: __logical_backup_dropped
      changed_when: __logical_backup_dropped.stdout is not search('ORA-')
      failed_when: __logical_backup_dropped.rc != 0 or __logical_backup_dropped.stdout is search('ORA-(?!01918)') # no such user

- name: Copy the dump to a second server
  when: logical_backup_keeper | length > 0
  block:
    - name: Measure the dump
      ansible.builtin.stat:
        path: "{{ logical_backup_path }}/{{ logical_backup_dumpfile }}"
        get_checksum: false
      register: __logical_backup_made

    - name: Fetch the dump on the second server
      ansible.builtin.command: # lab-emergency has no module (role emergency_server)
        argv: [lab-emergency, keep, "{{ logical_backup_dumpfile }}", --size, "{{ __logical_backup_made.stat.size }}"]
      changed_when: true
      delegate_to: "{{ logical_backup_keeper or inventory_hostname }}" # a skipped task needs a name too
