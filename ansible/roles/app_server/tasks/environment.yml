---
# The libraries come whole from the control machine, which has checked them against the lock: pip is not needed here.
- name: Create the virtual environment
  ansible.builtin.command:
    argv: [/usr/bin/python3, -m, venv, --clear, --without-pip, "{{ app_server_directory }}/venv"]
  changed_when: true
  notify: Restart the programs

- name: Unpack the locked libraries
  ansible.builtin.unarchive:
    src: "{{ app_server_libraries }}"
    dest: "{{ app_server_directory }}/venv/lib/python3.11/site-packages"
    owner: root
    group: root

# The service account cannot write bytecode there. faker is skipped: it is large, and only generates the initial data.
- name: Compile the libraries
  ansible.builtin.command:
    argv: ["{{ app_server_directory }}/venv/bin/python", -m, compileall, -q, -x, /faker/, "{{ app_server_directory }}/venv/lib"]
  changed_when: true

- name: Record the installed lock file
  ansible.builtin.copy:
    content: "{{ __app_server_lock.stat.checksum }}"
    dest: "{{ app_server_directory }}/venv/.lock"
    owner: root
    group: root
    mode: "0644"
