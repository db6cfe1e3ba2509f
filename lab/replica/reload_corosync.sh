#!/bin/sh
# Usage: CONFIGURATION. Fails while a running Corosync does not have the token time-out of this file.
set -eu
pgrep -x corosync || exit 0
token=$(awk '$1 == "token:" { last = $2 } END { print last }' "$1")
corosync-cfgtool -R
corosync-cmapctl -g runtime.config.totem.token | grep -q "= $token$"
