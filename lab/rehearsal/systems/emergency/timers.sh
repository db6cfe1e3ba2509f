#!/bin/bash
# Usage: shorten SETTINGS LIMIT_HOURS TIMER:SECONDS... | restore SETTINGS
set -eu
settings=$2
if [ "$1" = shorten ]; then
  for timer in "${@:4}"; do
    folder=/run/systemd/system/${timer%:*}.d
    mkdir -p "$folder"
    printf '[Timer]\nOnCalendar=\nOnActiveSec=%s\nAccuracySec=100ms\n' "${timer#*:}" >"$folder/soon.conf"
  done
  [ -e "$settings.soon" ] || cp -a "$settings" "$settings.soon"
  sed -i "s/\"limit_hours\": [0-9.]*/\"limit_hours\": $3/" "$settings"
else
  rm -f /run/systemd/system/*.timer.d/soon.conf
  [ ! -e "$settings.soon" ] || mv -f "$settings.soon" "$settings"
fi
systemctl daemon-reload
