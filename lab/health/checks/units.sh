#!/bin/sh
# Usage: FURTHER_UNIT. Prints a block of NAME=VALUE for each unit that is enabled, runs or has failed.
# The last block has the uptime and the stopped processes.
cd /etc/systemd/system || exit

list_units() {
  find multi-user.target.wants sockets.target.wants timers.target.wants -type l -printf '%f\n'
  ls "$1"
  systemctl list-units --state=running,exited,failed --plain --no-legend |
    awk '$3 == "failed" || $1 !~ /^(systemd-|dbus[.]|init[.])/ { print $1 }'
}

properties=Id,Type,RemainAfterExit,ActiveState,UnitFileState,MainPID,NRestarts,InactiveExitTimestampMonotonic
properties=$properties,ConditionResult,ConditionTimestampMonotonic
list_units "$1" 2>/dev/null | sort -u | xargs -d '\n' systemctl show -p "$properties" -- || exit
echo
echo "Uptime=$(cut -d' ' -f1 /proc/uptime)"
echo "Stopped=$(ps -eo s,pid | sed -n 's/^T//p' | xargs)"
