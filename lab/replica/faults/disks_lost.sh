#!/bin/sh
# Usage: inject FOLDER UNIT | heal FOLDER. The disk's files are only moved, so that they can come back.
set -eu
cd "$2"
if [ "$1" = inject ]; then
  systemctl stop "$3"
  mkdir -p lost
  for file in disk.json platters checksums; do
    [ -e "lost/$file" ] || mv "$file" lost/
  done
  systemctl start "$3"
elif [ -d lost ]; then
  mv -f lost/* .
  rmdir lost
fi
