#!/bin/bash
# Usage: inject PYTHON_PROGRAM | heal | shows. The VIPs are taken too, because clients of the SCAN name use them.
set -eu
read -ra wanted <<<"${service_address:?} ${vips:?}"

list_taken() {
  for taken in "${wanted[@]}"; do ip -brief -4 addr show to "$taken"; done
}

case $1 in
  inject) for taken in "${wanted[@]}"; do python3 -c "$2" "$taken" "${address:?}"; done ;;
  heal) list_taken | while read -r device _ taken; do ip addr del "$taken" dev "${device%@*}"; done ;;
  shows) list_taken | grep . ;;
esac
