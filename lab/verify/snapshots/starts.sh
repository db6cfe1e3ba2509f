#!/bin/bash
# Prints when each running service and cluster resource was last started or reloaded, as `name<tab>value` lines, for trace.py.
set -e -o pipefail
systemctl list-units --plain --no-legend --type=service --state=running |
  awk '$1 !~ /^(user@|dump-source@|emergency-nightly)/ { print $1 }' |
  while read -r unit; do
    printf '%s\t%s\n' "$unit" "$(systemctl show --value -p InvocationID -p ExecReload -- "$unit" | tr '\n' ' ')"
  done
systemctl is-active --quiet pacemaker || exit 0
crm_mon -1 --output-as=xml | awk -F '"' '
  /<node_history/, /<\/node_history/ {
    if (/<node /) node = $2
    if (/<resource_history /) resource = $2
    if (/task="start"/) print resource " on " node "\t" $2
  }'
