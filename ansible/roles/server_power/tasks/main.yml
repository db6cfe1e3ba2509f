---
- name: Check the BMC
  ansible.builtin.import_tasks: preflight.yml

- name: Switch the server through its BMC
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __server_power_url: "https://{{ server_power_address }}/redfish/v1/Systems/{{ server_power_system }}"
  delegate_to: localhost
  block:
    - name: Send the reset request
      ansible.builtin.uri:
        url: "{{ __server_power_url }}/Actions/ComputerSystem.Reset"
        method: POST
        body_format: json
        body: {ResetType: "{{ 'On' if server_power_state == 'On' else 'GracefulShutdown' if server_power_graceful else 'ForceOff' }}"}
        url_username: "{{ server_power_user }}"
        url_password: "{{ server_power_password }}"
        force_basic_auth: true
        ca_path: "{{ server_power_authority }}"
        use_proxy: false
        timeout: "{{ server_power_timeout }}"
        status_code: [200, 202, 204]
      when: server_power_now.json.PowerState != server_power_state
      changed_when: true

    - name: Wait for the power state
      ansible.builtin.uri:
        url: "{{ __server_power_url }}"
        url_username: "{{ server_power_user }}"
        url_password: "{{ server_power_password }}"
        force_basic_auth: true
        ca_path: "{{ server_power_authority }}"
        use_proxy: false
      register: __server_power_after
      until: __server_power_after.json.PowerState == server_power_state
      retries: "{{ server_power_timeout }}"
      delay: 1
