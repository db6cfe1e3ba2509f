---
- name: Check the role's variables
  ansible.builtin.import_tasks: preflight.yml

- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Run
  ansible.builtin.import_tasks: run.yml
  tags: [run]
