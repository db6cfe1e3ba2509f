---
# Passwords are passed in temporary files, never on a command line.
- name: Apply the schema and the data
  block:
    - name: Create a directory for the passwords
      ansible.builtin.tempfile:
        state: directory
        suffix: .his
      register: __his_schema_private
      changed_when: false

    - name: Write the passwords
      ansible.builtin.copy:
        content: "{{ item.content }}"
        dest: "{{ __his_schema_private.path }}/{{ item.name }}"
        owner: root
        group: root
        mode: "0600"
      loop:
        - {name: password, content: "{{ his_schema_password }}"}
        - {name: admin_password, content: "{{ his_schema_admin_password }}"}
      loop_control:
        label: "{{ item.name }}"
      no_log: true
      changed_when: false

    - name: Run the schema's steps
      ansible.builtin.command: # lab.sample.his.schema is ours: there is no module for it
        argv: "{{ __his_schema_command + item.argv }}"
      environment: "{{ __his_schema_environment }}"
      register: __his_schema_step
      changed_when: (__his_schema_step.stdout | from_json).changed
      when: item.wanted
      loop: "{{ __his_schema_steps }}"
      loop_control:
        label: "{{ item.argv | join(' ') }}"
  always:
    - name: Remove the passwords
      ansible.builtin.file:
        path: "{{ __his_schema_private.path }}"
        state: absent
      when: __his_schema_private.path is defined
      changed_when: false
