# These handlers do nothing if the cluster is stopped, as it is during an image build.
- name: Restart the cluster
  ansible.builtin.shell: systemctl daemon-reload && systemctl try-restart corosync.service # noqa: command-instead-of-module
  changed_when: true
  throttle: 1

# Reload, because a restart would stop the database.
- name: Reload Corosync
  ansible.builtin.shell: if pgrep -x corosync; then corosync-cfgtool -R; fi
  changed_when: true
