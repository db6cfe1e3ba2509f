title: from the next boot, the nodes send no ICMP redirects
playbook: enable-harmless-unit.yml
back: {playbook: remove-unit.yml}
