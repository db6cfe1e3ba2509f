#!/bin/sh
# Usage: FUNCTION [ARGUMENT...]

# Starts $2 when the file $1 exists. Without the BMCs' proxy, that is after ten seconds, with the machine's boot id.
start_after_firmware() {
  for _ in $(seq 200); do
    [ -e "$1" ] && break
    sleep 0.05
  done
  exec "$2"
}

# Blocks until the boot is over, and then runs its arguments. Older systemd has no --wait.
wait_for_boot() {
  state=$({ systemctl is-system-running --wait 2>/dev/null || systemctl is-system-running; } | tail -n 1)
  case $state in
    running | degraded) "$@" ;;
    *) return 1 ;;
  esac
}

# The units that hold up the boot, each with its last log lines.
list_pending_units() {
  for unit in $(systemctl list-jobs --no-legend | awk '$4 == "running" { print $2 }'); do
    echo "$unit:"
    journalctl --no-pager --output=cat --lines=3 --unit="$unit"
  done
}

"$@"
