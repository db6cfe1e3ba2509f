---
- name: Write the request file
  ansible.builtin.copy:
    content: "{{ {'clause': human_step_clause, 'who': human_step_who, 'what': human_step_what} | to_json }}"
    dest: "{{ human_step_desk }}/{{ human_step_clause }}.ask.json"
    mode: "0600"
  delegate_to: localhost
  vars: &here {ansible_connection: local, ansible_python_interpreter: "{{ ansible_playbook_python }}"}

- name: Wait for the answer
  ansible.builtin.command: # wait_for polls only once a second, and the default suite has sixty such steps
    argv:
      - timeout
      - --foreground
      - --verbose
      - "{{ human_step_timeout }}"
      - sh
      - -c
      - until [ -e "$0" ]; do sleep 0.1; done; cat "$0"
      - "{{ human_step_desk }}/{{ human_step_clause }}.done.json"
  changed_when: false
  register: __human_step_answer
  delegate_to: localhost
  vars: *here

- name: Check that the step was done
  ansible.builtin.assert:
    that: (__human_step_answer.stdout | from_json).status == 'ok'
    fail_msg: "{{ human_step_clause }} was not done: {{ (__human_step_answer.stdout | from_json).said }}"
    quiet: true
