---
- name: 6.1-list-A print the note
  hosts: appserver-1
  gather_facts: false
  tags: [A]
  tasks:
    - name: Print the note, and fail
      ansible.builtin.shell: cat /run/note; cat /run/note >&2; exit 1
      changed_when: false
