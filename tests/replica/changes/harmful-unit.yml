title: from the next boot, a firewall blocks the quorum device
playbook: enable-harmful-unit.yml
back: {playbook: remove-unit.yml}
