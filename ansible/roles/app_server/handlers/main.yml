---
# These handlers do nothing if the service is stopped, as it is during an image build.
- name: Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true
  listen: [Restart the programs, Restart the HttpServer]

- name: Restart the programs one after the other
  ansible.builtin.command: "{{ app_server_directory }}/release restart"
  register: __app_server_restarted
  changed_when: (__app_server_restarted.stdout | from_json).changed
  listen: Restart the programs

- name: Restart the HttpServer if it is running
  ansible.builtin.command: systemctl try-restart haproxy.service # noqa: command-instead-of-module
  changed_when: true
  listen: Restart the HttpServer

- name: Reload the HttpServer
  ansible.builtin.command: systemctl try-reload-or-restart haproxy.service # noqa: command-instead-of-module
  changed_when: true
