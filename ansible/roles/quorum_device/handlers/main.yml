# Does nothing if the service is stopped, as it is during an image build.
- name: Restart the quorum device
  ansible.builtin.command: systemctl try-restart {{ __quorum_device_end.unit }} # noqa: command-instead-of-module
  changed_when: true
