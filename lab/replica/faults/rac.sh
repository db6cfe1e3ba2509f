#!/bin/bash
# Usage: FUNCTION [ARGUMENT...]. The variables are those of ShellFault.
set -eu
settings=/etc/his/ce.env
backup=/var/lib/misc/.ce.env.orig

# If the database is down, the second node counts as the active one.
active_vip() {
  read -r first second <<<"${vips:?}"
  if timeout 2 bash -c ": </dev/tcp/$first/1521" 2>/dev/null; then echo "$first"; else echo "$second"; fi
}

active_vip_name() { getent hosts "$(active_vip)" | awk '{ print $2 }'; }

passive_vip() { tr ' ' '\n' <<<"$vips" | grep -vxF "$(active_vip)"; }

session_ports() {
  filter="( dst ${vips/ / or dst } or dst ${service_address:?} or dport = :1521 )"
  ports=$(ss -Htn state established "$filter" | awk '{ sub(/.*:/, "", $3); print $3 }')
  paste -sd, <<<"${ports:?the server has no database session}"
}

# A program keeps the string that it was started with. In a container, only its own account may read its environment.
print_connect_strings() {
  {
    cat "$settings" || true
    setpriv --reuid his --regid his --clear-groups cat /proc/[0-9]*/environ 2>/dev/null | tr '\0' '\n'
  } | sed -n 's/^HIS_DSN=//p' | tr -d "\"'" | sort -u
}

restart_programs() {
  systemctl try-restart ce@00
  systemctl try-restart ce@01
}

edit_connect_string() {
  [ -e "$backup" ] || cp -a "$settings" "$backup"
  sed -i "/^HIS_DSN=/$1" "$settings"
  restart_programs
}

restore_connect_string() {
  [ -e "$backup" ] || return 0
  cp -a "$backup" "$settings"
  restart_programs
  rm "$backup"
}

grep_edited_connect_string() { [ -e "$backup" ] && print_connect_strings | grep -Ei "$@"; }

# /etc/hosts is a mount point, so it cannot be replaced.
save_hosts() { echo "${1:?}" >/etc/hosts; }

hide_further_scan_addresses() {
  : "${scan:?}"
  save_hosts "$(awk -v scan="^#*(${scan// /|})$" '$1 ~ scan && lines_of_name[$2]++ { printf "#" } 1' /etc/hosts)"
}

hide_passive_vip() { save_hosts "$(awk -v vip="$(passive_vip)" '$1 == vip { printf "#" } 1' /etc/hosts)"; }

restore_hosts() { save_hosts "$(awk -v hidden="^#*(${1// /|})$" '$1 ~ hidden { sub(/^#+/, "") } 1' /etc/hosts)"; }

list_unnamed_vips() {
  for vip in $vips; do
    getent -s files hosts "$vip" >/dev/null || echo "$vip has no name"
  done | grep .
}

vip_resource() { crm_resource --resource "vip-${node:?}" "$@"; }

move_vip_for_good() {
  vip_resource --meta --set-parameter resource-stickiness --parameter-value INFINITY
  vip_resource --ban --node "$node"
  trap 'vip_resource --clear --node "$node"' EXIT
  until vip_resource --locate --quiet | grep -vx "$node"; do
    [ "$SECONDS" -lt 30 ]
    sleep 0.3
  done
}

"$@"
