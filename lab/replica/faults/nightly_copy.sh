#!/bin/bash
# Usage: FUNCTION [ARGUMENT...]
set -eu
shadows=/usr/local/sbin # comes first in the PATH of systemd's units
dump_source=/usr/local/bin/lab-dump-source
routes=/run/routes-before-cut
real= # in a program that `install_function` writes: the one that it replaces

# These become programs on the server.

lose_end() { head -c -1024; }

change_byte() {
  head -c 20000
  head -c 1 | tr '\000-\377' '\001-\377\000'
  cat
}

serve() {
  filter=$1
  shift
  case "${SSH_ORIGINAL_COMMAND:-$*}" in
    fetch\ *) "$real" "$@" | "$filter" ;;
    *) exec "$real" "$@" ;;
  esac
}

# Cuts the links after SSH has connected, before any data are sent. The kernel forgets their default route.
cut_links() {
  [[ " $* " == *" fetch "* ]] || exec "$real" "$@"
  ip route show default >>"$routes"
  commands=
  for device in /sys/class/net/*; do
    [ "${device##*/}" = lo ] || commands+="ip link set ${device##*/} down;"
  done
  exec "$real" -o PermitLocalCommand=yes -o "LocalCommand=$commands" "$@"
}

crash_database() {
  /usr/local/sbin/lab-engine kill
  exec "$real" "$@"
}

hang() { exec sleep 3600; }

# These inject, heal and detect.

# Arguments: the new program's path, the function that it calls, and further functions, which that one gets as arguments.
install_function() {
  {
    echo '#!/bin/bash'
    declare -p real routes
    declare -f "${@:2}"
    echo "${*:2} \"\$@\""
  } >"$1.new"
  chmod 755 "$1.new"
  mv -f "$1.new" "$1"
}

put_back() { [ ! -e "$1.before" ] || mv -f "$1.before" "$1"; }

damage_dumps() {
  real=$dump_source.before
  [ -e "$real" ] || cp -a "$dump_source" "$real"
  install_function "$dump_source" serve "$1"
}

are_dumps_damaged() { grep -HoF "serve $1" "$dump_source"; }

repair_dumps() { put_back "$dump_source"; }

replace_program() {
  real=$(type -aP "$1" | grep -v "^$shadows/" | head -n 1)
  install_function "$shadows/$1" "$2"
}

is_replaced() { [ "$(PATH=$2 type -P "$1")" = "$shadows/$1" ] && echo "$1 is now the script $shadows/$1"; }

restore_program() { rm -f "$shadows/$1"; }

restore_links() {
  for device in /sys/class/net/*; do ip link set "${device##*/}" up; done
  [ ! -e "$routes" ] || sed 's/^/route replace /' "$routes" | ip -batch -
  rm -f "$routes"
}

# Arguments: the settings, the record of the copies, and the seconds for the import.
# The stages before the import get twice the time that they took for a stored copy.
shorten_night() {
  stages=$(grep -soP '"(export|copy)": \K[0-9.]+' "$2" | head -n 2)
  hours=$(awk -v import="$3" '{ before += $1 } END { printf "%.6f", (2 * before + import) / 3600 }' <<<"$stages")
  [ -e "$1.before" ] || cp -a "$1" "$1.before"
  sed -i "s/\"limit_hours\": [0-9.]*/\"limit_hours\": $hours/" "$1"
}

export_folder() {
  # shellcheck source=/dev/null
  . /etc/lab-dump-source.env
  case $1 in
    close)
      [ -e "$DIRECTORY.mode" ] || stat -c %a "$DIRECTORY" >"$DIRECTORY.mode"
      chmod 0000 "$DIRECTORY"
      ;;
    open)
      [ ! -e "$DIRECTORY.mode" ] || chmod "$(cat "$DIRECTORY.mode")" "$DIRECTORY"
      rm -f "$DIRECTORY.mode"
      ;;
    is-closed) stat -c '%A %n' "$DIRECTORY" | grep ^d--- ;;
  esac
}

"$@"
