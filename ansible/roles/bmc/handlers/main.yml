---
# Does nothing if the service is stopped, as it is during an image build.
- name: Restart bmc
  ansible.builtin.shell: systemctl daemon-reload && systemctl try-restart bmc.service # noqa: command-instead-of-module
  changed_when: true
