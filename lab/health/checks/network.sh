#!/bin/bash
# Usage: FUNCTION [ARGUMENT...]

dial() { LC_ALL=C timeout 2 bash -c "exec 3<>/dev/tcp/$1/1521 && $2" 2>&1; }

# Prints those of the SCAN addresses ($1) and VIPs ($2) that answer. A refusal is the passive node's normal answer.
list_answering() {
  for address in $1; do
    dial "$address" 'printf "?" >&3 && read -n 1 -u 3' >/dev/null && echo "$address" &
  done
  for address in $2; do
    dial "$address" 'echo accepted' | grep -qE 'accepted|refused' && echo "$address" &
  done
  wait
}

# Asks whether another machine has one of those addresses that this server has.
find_duplicates() {
  for address; do
    device=$(ip -o addr show to "$address" | cut -d' ' -f2)
    [ -n "$device" ] || continue
    timeout 0.5 arping -D -f -I "$device" "$address" &
  done
  wait
}

ping_small_and_large() {
  for size in 56 1472; do timeout -s INT 2 ping -nq -c 50 -f -W 0.5 -s "$size" "$1"; done
}

"$@"
