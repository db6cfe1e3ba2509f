#!/bin/sh
# Usage: FILE. Prints its new loop device, which is removed with its last user.
set -e
# Before Linux 6.17 the loop driver takes a FUSE file's cached size, which is 0 until `stat` has asked for it.
stat "$1" >/dev/null
device=$(losetup --find --show --direct-io=on --sector-size 4096 "$1")
# `sleep` keeps it open while the LUN is exported, so a server that is killed leaves nothing on the machine.
exec 3<"$device"
losetup --detach "$device"
echo "$device"
exec sleep infinity
