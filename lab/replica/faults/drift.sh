#!/bin/bash
# Usage: inject|heal|shows BACKUP FILE [COMMAND...]. The command gets the file as its last argument.
set -eu
backup=$2
file=$3

state() {
  stat -c %a%N "$1" | sed "s|$1||"
  md5sum <"$1"
} 2>&1

case $1 in
  inject)
    [ -e "$backup" ] || cp -a "$file" "$backup"
    "${@:4}" "$file"
    ;;
  heal) [ ! -e "$backup" ] || mv "$backup" "$file" ;;
  shows) [ -e "$backup" ] && [ "$(state "$file")" != "$(state "$backup")" ] && echo "$file was changed" ;;
esac
