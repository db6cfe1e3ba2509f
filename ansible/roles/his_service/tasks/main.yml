---
- name: Stop the HttpServer, then the programs
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
  loop: "{{ [his_service_http_server] + his_service_programs }}"
  when: his_service_state != 'started'

- name: Start the programs, then the HttpServer
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    no_block: true
  loop: "{{ his_service_programs + [his_service_http_server] }}"
  when: his_service_state != 'stopped'

- name: Wait until the server is healthy or stopped
  ansible.builtin.uri:
    url: "{{ his_service_url }}"
    use_proxy: false
    timeout: 5
  register: __his_service_answer
  until: (__his_service_answer.status == 200) == (his_service_state != 'stopped')
  retries: "{{ his_service_timeout }}"
  delay: 1
  failed_when: (__his_service_answer.status == 200) == (his_service_state == 'stopped')
