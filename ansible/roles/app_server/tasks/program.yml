---
# The code and its Python environment; also used by the role his_schema.
- name: Create the account
  ansible.builtin.user:
    name: "{{ app_server_user }}"
    system: true
    home: /nonexistent
    create_home: false
    shell: /usr/sbin/nologin

- name: Create the directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: root
    group: root
    mode: "0755"
  loop:
    - "{{ app_server_directory }}"
    - "{{ app_server_directory }}/releases"
    - /etc/his

- name: Create the release's directory
  ansible.builtin.file:
    path: "{{ app_server_directory }}/releases/{{ __app_server_release }}"
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Unpack the code
  ansible.builtin.unarchive:
    src: "{{ app_server_payload }}"
    dest: "{{ app_server_directory }}/releases/{{ __app_server_release }}"
    owner: root
    group: root

- name: Record the latest release
  ansible.builtin.copy:
    content: "{{ __app_server_release }}\n"
    dest: "{{ app_server_directory }}/releases/.latest"
    owner: root
    group: root
    mode: "0644"

- name: Install the release and httpserver commands
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ app_server_directory }}/{{ item }}"
    owner: root
    group: root
    mode: "0755"
  loop: [release, httpserver]

- name: Read the lock file
  ansible.builtin.stat:
    path: "{{ app_server_directory }}/releases/{{ __app_server_release }}/lab/sample/his/requirements.lock"
    checksum_algorithm: sha256
  register: __app_server_lock

- name: Read the record of the installed lock file
  ansible.builtin.slurp:
    src: "{{ app_server_directory }}/venv/.lock"
  register: __app_server_made_from
  failed_when: false

- name: Build the virtual environment
  ansible.builtin.include_tasks: environment.yml
  when: __app_server_made_from.content | default('') | b64decode != __app_server_lock.stat.checksum

- name: Activate the release if no program is running
  ansible.builtin.command: "{{ app_server_directory }}/release use latest --when-idle"
  register: __app_server_used
  changed_when: (__app_server_used.stdout | from_json).changed
