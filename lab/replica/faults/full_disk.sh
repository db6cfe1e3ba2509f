#!/bin/sh
# Usage: FILE_NAME FOLDER... Only a file system of the server's own is filled, never the machine's disk.
set -eu
filler=$1
shift
for place; do
  [ "$(stat -f -c %T "$place")" = tmpfs ] || { echo "$place is no file system of the server's own" >&2; exit 3; }
  dd if=/dev/zero of="$place/$filler" bs=64k 2>/dev/null || true
  dd if=/dev/zero of="$place/$filler" bs=1 oflag=append conv=notrunc 2>/dev/null || true
  [ "$(stat -f -c %a "$place")" = 0 ] || { echo "$place is not full" >&2; exit 3; }
done
