- ansible.builtin.import_playbook: enable-unit.yml
  vars:
    servers: dbservers
    command: nft 'table inet hardening { chain out { type filter hook output priority 0; tcp dport 5403 reject; }; }'
