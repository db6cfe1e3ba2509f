#!/bin/bash
# Prints a server's units and network settings as `name<tab>value` lines, for reboots.py.
# Left out: units that start on demand, and those that the cluster or a rehearsal starts and stops.
set -e -o pipefail
printf 'boot id\t%s\n' "$(</proc/sys/kernel/random/boot_id)"
systemctl list-units --plain --no-legend --type=service,socket,timer,path |
  awk '$1 !~ /^(systemd-|dbus|user|lab-array-host|lab-storage|dump-source@|emergency-nightly)/ { print $1 }' |
  xargs -r -d '\n' systemctl show -p Id,Type,TriggeredBy,ActiveState -- |
  awk -v RS= '!/Type=dbus|TriggeredBy=[^\n]/ {
    for (i = 1; i <= NF; i++) { split($i, pair, "="); unit[pair[1]] = pair[2] }
    print "unit " unit["Id"] "\t" unit["ActiveState"] }'
find /proc/sys/net -type f -perm -644 ! -path '*/eth*' ! -name '*_key' -exec grep -s . {} + |
  sed 's|^/proc/sys/|sysctl |; s/:/\t/' || true
