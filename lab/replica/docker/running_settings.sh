#!/bin/bash
# Prints what a server is running with, as `name<tab>value` lines, for facts.py. A value that begins with `?` may hold a secret.
# Interface names and process ids change at each boot, and are left out.
exec 2>/dev/null
fact() { printf '%s\t%s\n' "$1" "${2//$'\n'/ }"; }
# A fact of several lines. Each ends with the ASCII unit separator, which facts.py turns into a line break again.
listing() { printf '%s\t%s\n' "$1" "${2:+${2//$'\n'/$'\037'}$'\037'}"; }

# Prints each rule after its table and chain. The table `ip nat` is Docker's.
firewall_rules() {
  nft --stateless list ruleset | awk '
    /^table ip nat/, /^}/ { next }
    { $1 = $1 }
    !NF { next }
    $0 == "}" { depth--; next }
    sub(/ [{]$/, "") { print place[depth] $0; place[depth + 1] = place[depth] $0 ": "; depth++; next }
    { print place[depth] $0 }' depth=0
}

fact "time zone" "$(date +%z)"
[ ! -L /opt/his/lib ] || fact release "$(basename "$(readlink /opt/his/lib)")"
fact "name resolution" "?$(grep -hvE "^\s*(#|$)|\s$HOSTNAME$" /etc/hosts /etc/resolv.conf | sort -u)"
listing "firewall rules" "$(firewall_rules)"
fact routes "$(ip route | sed -E 's/ dev [^ ]+//' | sort)"
fact links "$(ip -o link show up | grep -oE 'mtu [0-9]+ qdisc [^ ]+' | sort -u)"
awk '$2 !~ "^/(dev|proc|sys|run|srv)(/|$)|^/oracle/(dev|proc|sys|run|tmp)(/|$)|^/oracle/.*/dpdump/|/oradata" { print "mount " $2 "\t" $3, substr($4, 1, 2) }' /proc/1/mounts
grep . /proc/sys/net/{core/somaxconn,ipv4/{tcp,ip,icmp}_*,ipv4/conf/all/*} | sed '/_key:/d; s|^/proc/sys/|sysctl |; s/:/\t/'

units=(/etc/systemd/system/multi-user.target.wants/*.service)
systemctl show -p Id,MainPID,DropInPaths,Restart,RestartUSec,MemoryMax,CPUQuotaPerSecUSec,TasksMax,User "${units[@]##*/}" |
  {
    declare -A unit
    while IFS='=' read -r key value || [ "${unit[Id]}" ]; do
      [ -z "$key" ] || { unit[$key]=$value; continue; }
      name=${unit[Id]} process=/proc/${unit[MainPID]}
      unset 'unit[Id]' 'unit[MainPID]'
      for key in "${!unit[@]}"; do fact "$name $key" "${unit[$key]}"; done
      mapfile -d '' words <"$process/cmdline" || continue
      fact "$name" up
      command=${words[*]}
      [ "$name" = haproxy.service ] || fact "$name command" "?$command" # a reload changes HAProxy's
      listing "$name limits" "$(<"$process/limits")"
      read -ra words <"$process/stat" && fact "$name nice" "${words[18]}"
      while IFS='=' read -rd '' key value; do
        [[ $key =~ ^(INVOCATION_ID|JOURNAL_STREAM|.*PID|HAPROXY_.*)$ ]] || fact "$name environment $key" "?$value"
      done <"$process/environ"
    done
  }

if command -v corosync-cmapctl >/dev/null; then
  # Any reload drops bindnetaddr, which is only a copy of the node's address in the nodelist.
  corosync-cmapctl runtime.config. totem. quorum. nodelist. | sed -E '/\.bindnetaddr /d; s/^/corosync /; s/ \(\w+\) = /\t/'
fi
[ ! -S /run/haproxy/admin.sock ] || python3 -IS -c '
import socket
console = socket.socket(socket.AF_UNIX)
console.settimeout(5)
console.connect("/run/haproxy/admin.sock")
console.sendall(b"show stat; show info\n")
table, info = console.makefile().read().split("\n\n")[:2]
header, *rows = (line.split(",") for line in table[2:].splitlines())
for row in (dict(zip(header, values)) for values in rows):
    name = "haproxy {pxname}/{svname}".format(**row)
    if row["status"].startswith(("UP", "OPEN")):
        print(name + "\tup")
    for key in ("slim", "rate_lim", "uweight", "addr", "algo", "check_rise", "check_fall"):
        print(f"{name} {key}\t{row[key]}")
for key, _, value in (line.partition(": ") for line in info.splitlines()):
    if key == "Maxconn" or key.endswith("Limit"):
        print(f"haproxy {key}\t{value}")'
exit 0
