#!/bin/sh
# Usage: FUNCTION [DEVICE]
set -e

make_loop_devices() {
  for number in $(seq 0 127); do
    [ -e "/dev/loop$number" ] || mknod "/dev/loop$number" b 7 "$number"
  done
}

write_and_read() {
  mke2fs -q -t ext4 -b 4096 "$1"
  mount "$1" /mnt
  echo written >/mnt/file
  umount /mnt
  mount "$1" /mnt
  trap 'umount /mnt' EXIT
  grep -q written /mnt/file
}

"$@"
