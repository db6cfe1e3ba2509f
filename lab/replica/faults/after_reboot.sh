#!/bin/bash
# Usage: install NAME RESTORE SHOWS | remove NAME
# A replica's server keeps its logs and firewall rules in memory, where a real one has them on disk.
# So a unit runs the script RESTORE at each boot, until the script SHOWS fails: then the fault has been repaired.
set -eu
unit=/etc/systemd/system/$2.service
script=/var/lib/misc/.$2
if [ "$1" = install ]; then
  cat >"$script" <<END
shows() { $4; } &>/dev/null
if [ "\$1" = restore ]; then
  shows || $3
else
  while shows; do sleep 0.5; done
  systemctl disable --quiet --no-reload $2
fi
END
  cat >"$unit" <<END
[Unit]
Before=haproxy.service
[Service]
ExecStartPre=/bin/bash $script restore
ExecStart=/bin/bash $script watch
[Install]
WantedBy=multi-user.target
END
  systemctl enable --quiet --no-reload --now "$2"
elif [ -e "$unit" ]; then
  systemctl disable --quiet --no-reload --now "$2"
  rm -f "$unit" "$script"
fi
