#!/bin/sh
# Usage: FOLDER. Makes it the only source of apt.
set -e
echo "deb [trusted=yes] file:$1 ./" >/etc/apt/lab.list
echo 'Dir::Etc::SourceList "lab.list"; Dir::Etc::SourceParts "/dev/null";' >/etc/apt/apt.conf.d/99lab-packages
# What is written between a `begin` and an `end` is a package's own work; see access_times.py.
cat >/etc/dpkg/dpkg.cfg.d/lab-runs <<'EOF'
pre-invoke=echo begin $(date +%s%N) >>/var/lib/dpkg/lab-runs
post-invoke=echo end $(date +%s%N) >>/var/lib/dpkg/lab-runs
EOF
# In Debian's published image, this keeps a package from restarting its service, as it does on a server.
rm -f /usr/sbin/policy-rc.d
[ ! -s "$1/Packages" ] || apt-get update -qq
