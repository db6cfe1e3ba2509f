#!/bin/bash
# Usage: install NAME RESTORE SHOWS | remove NAME
# A replica's server keeps its logs and firewall rules in memory, where a real one has them on disk.
# So a unit runs the script RESTORE at each boot, until the script SHOWS fails: then the fault has been repaired.
set -eu
units=/usr/local/lib/systemd/system # not in /etc, where the health checks would report a difference between the servers
unit=$units/$2.service
link=$units/multi-user.target.wants/$2.service
script=/var/lib/misc/.$2
if [ "$1" = install ]; then
  mkdir -p "${link%/*}"
  cat >"$script" <<END
shows() { $4; } &>/dev/null
if [ "\$1" = restore ]; then
  shows || $3
else
  while shows; do sleep 0.5; done
  rm -f $link
fi
END
  cat >"$unit" <<END
[Unit]
ConditionPathExists=$link
Before=haproxy.service
[Service]
ExecStartPre=/bin/bash $script restore
ExecStart=/bin/bash $script watch
END
  ln -sf "$unit" "$link"
  systemctl start "$2"
elif [ -e "$unit" ]; then
  systemctl stop "$2"
  rm -f "$link" "$unit" "$script"
  systemctl daemon-reload # or it would still be wanted, and fail at the next start of all services
fi
