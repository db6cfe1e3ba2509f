#!/bin/bash
# Usage: FUNCTION [ARGUMENT...]
set -eu

engine() {
  program=$(sed -nE 's/.*"engine_command": "([^"]*)".*/\1/p' /etc/lab-standby/settings.json)
  $program "$@"
}

# Reads the standby's file, because the broker may be down.
is_off() {
  # shellcheck source=/dev/null
  . /etc/lab-engine.env
  grep -q "\"role\": \"standby\".*\"$1\": false" "$ENGINE_DATA/standby.json" && echo "redo $1 is off"
}

switch_on() {
  if is_off "$1"; then lab-standby edit "--$1" on; fi
}

is_archive_full() { lab-storage status >/dev/null && engine archive-limit | grep -qx 0 && echo 0 MiB for the logs; }

free_archive() {
  if lab-storage status; then engine archive-limit default; fi
}

is_half_switched() {
  [ "$(lab-standby status | grep -cE '^(main +[^ ]+ +closed|dr +[^ ]+ +standby)')" = 2 ] &&
    echo "main is closed, and dr is still the standby"
}

switch_back() {
  if is_half_switched; then lab-standby switchover --to main; fi
}

"$@"
