#!/bin/bash
# Usage: inject UNIT FOLDER PATCH OTHER_UNIT | heal UNIT FOLDER RECORD_OF_CRASHES
set -eu
unit=$2
folder=$3
drop_in=/etc/systemd/system/$unit.d/hotfix.conf
if [ "$1" = inject ]; then
  path=$(systemctl show -p Environment "$unit" | tr ' ' '\n' | sed -n 's/^\(Environment=\)\?PYTHONPATH=//p')
  mkdir -p "$folder" "${drop_in%/*}"
  printf %s "$4" >"$folder/sitecustomize.py"
  chmod -R a+rX "${folder%/*}"
  printf '[Service]\nEnvironment=PYTHONPATH=%s:%s\n' "$folder" "$path" >"$drop_in"
  systemctl daemon-reload
  # A client stays with the program that served it last, which is now the other one. So that one is restarted too,
  # as in any maintenance, before the patch takes effect.
  /opt/his/release restart "$unit" "$5"
  touch "$folder/now"
else
  rm -rf "$folder" "$drop_in" "$4"
  rmdir "${folder%/*}" "${drop_in%/*}" 2>/dev/null || true # they may hold other files
  systemctl daemon-reload
  /opt/his/release restart "$unit"
fi
