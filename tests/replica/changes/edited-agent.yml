title: the rollback forgets an edited resource agent
playbook: edit-agent.yml
back: {playbook: do-nothing.yml}
