---
- name: Give the dump a new name
  ansible.builtin.set_fact:
    __logical_backup_name: "backup-{{ now(fmt='%Y%m%d-%H%M%S') }}"

- name: Count the schema's rows and objects, and read the current SCN
  ansible.builtin.command: # lab-dump-source has no module (role dump_source)
    argv: [lab-dump-source, count, "{{ __logical_backup_name }}.dmp"]
  register: __logical_backup_scn
  changed_when: true

- name: Export the schema
  ansible.builtin.command: # Data Pump has no module
    argv:
      - expdp
      - "schemas={{ logical_backup_schema }}"
      - directory=DATA_PUMP_DIR
      - "dumpfile={{ __logical_backup_name }}.dmp"
      - "logfile={{ __logical_backup_name }}.log"
      - "flashback_scn={{ __logical_backup_scn.stdout }}"
      - cluster=n
      - "parallel={{ logical_backup_parallel }}"
      - "parfile={{ logical_backup_parfile }}"
  register: __logical_backup_export
  changed_when: true
  failed_when: __logical_backup_export.rc not in [0, 5]

- name: Check that Data Pump lost no rows or objects
  ansible.builtin.assert:
    that: __output | data_pump_losses | length == 0
    fail_msg: "Data Pump reported {{ __output | data_pump_errors }}"
    success_msg: "Warnings: {{ __output | data_pump_errors }}"
    quiet: "{{ __output | data_pump_errors | length == 0 }}"
  vars:
    __output: "{{ __logical_backup_export.stdout }}\n{{ __logical_backup_export.stderr }}"

- name: Keep and prove the dump on a second server, if that can do it
  when: logical_backup_keeper | length > 0
  delegate_to: "{{ logical_backup_keeper or inventory_hostname }}" # a skipped task needs a name too
  ignore_unreachable: true
  any_errors_fatal: false # or else an unreachable server ends the play all the same
  block:
    - name: See whether the second server answers
      ansible.builtin.ping:
      timeout: 30
      register: __logical_backup_ping
      ignore_errors: true

    - name: Fetch the dump, import it, and compare it with the database
      ansible.builtin.command: # lab-emergency has no module (role emergency_server)
        argv:
          - lab-emergency
          - prove
          - impdp
          - directory=DATA_PUMP_DIR
          - "dumpfile={{ __logical_backup_name }}.dmp"
          - "schemas={{ logical_backup_schema }}"
          - "remap_schema={{ logical_backup_schema }}:HIS_PROOF"
          - transform=oid:n
          - exclude=job,procobj,db_link,trigger,materialized_view,refresh_group,ref_constraint
      register: __logical_backup_proof
      changed_when: true
      failed_when: false
      when: __logical_backup_ping.ping is defined

- name: Check that the proof found no fault in the backup
  ansible.builtin.assert:
    that: __logical_backup_proof.rc | default(1) != 2
    fail_msg: "{{ __logical_backup_proof.stderr | default('') }}"
    quiet: true

- name: Record the dump's name and the proof's result
  ansible.builtin.set_fact:
    logical_backup_figures: "{{ __unproved | combine(__logical_backup_proof.stdout | from_json if __has_answered else __no_answer) }}"
  vars:
    __has_answered: "{{ __logical_backup_proof.stdout | default('') is match('[{]') }}"
    __unproved: {dumpfile: "{{ __logical_backup_name }}.dmp", kept: false, tables: 0, rows_exported: 0, rows_restored: 0, checksums_equal: null}
    __no_answer:
      not_proved: "{{ logical_backup_keeper ~ ' does not answer' if logical_backup_keeper else 'no second server is named' }}"

- name: Show the name that a restore needs
  ansible.builtin.debug:
    msg: >-
      {{ __figures.dumpfile }} on {{ inventory_hostname }} is
      {{ 'not proved: ' ~ __figures.not_proved if 'not_proved' in __figures else 'proved, without ' ~ __figures.excluded | join(', ') }}.
      Write its name down. {{ __figures.warning | default('') }}
  vars:
    __figures: "{{ logical_backup_figures }}"
