- name: Unlock and mount the storage
  ansible.builtin.systemd_service:
    name: lab-seal.service
    state: started
