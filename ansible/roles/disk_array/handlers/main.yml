---
# Does nothing if the service is stopped, as it is during an image build.
- name: Restart disk-array
  ansible.builtin.shell: systemctl daemon-reload && systemctl try-restart disk-array.service # noqa: command-instead-of-module
  changed_when: true
