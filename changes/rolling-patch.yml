# Rolling maintenance: drain, patch, reboot, rejoin, wait until healthy, next server. See docs/how-to/verify.md.
title: the monthly patch, one server at a time
packages: [lsof]
playbook: rolling-patch/patch.yml
back: {playbook: rolling-patch/remove.yml}
