- ansible.builtin.import_playbook: enable-unit.yml
  vars: {servers: dbservers, command: "sh -c 'echo 0 >/proc/sys/net/ipv4/conf/all/send_redirects'"}
