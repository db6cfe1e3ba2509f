#!/bin/sh
# Usage: SYSFS. Prints each multipath disk's WWID, and then a line for each of its paths: the WWID, the device, its state,
# its Fibre Channel fabric, the array's node name, and the bytes of its device identification page. `-` is for none.

for disk in "$1"/block/dm-*; do
  grep -qs '^mpath-' "$disk/dm/uuid" || continue
  wwid=$(cut -c7- "$disk/dm/uuid" | tr ' ' _)
  echo "$wwid"
  for path in "$disk"/slaves/*; do
    [ -L "$path" ] || [ -e "$path" ] || continue
    device=$(readlink -f "$path/device")
    address=${device##*/} # host:channel:target:LUN
    adapter=host${address%%:*}
    fabric=$(cat "$1/class/fc_host/$adapter/fabric_name" 2>/dev/null) || fabric=-
    case $fabric in '' | 0x0 | 0xffffffffffffffff) fabric=$adapter ;; esac # a cable without a switch
    state=$(cat "$device/state" 2>/dev/null)
    array=$(cat "$1/class/fc_transport/target${address%:*}/node_name" 2>/dev/null)
    page=$(od -An -v -tx1 "$device/vpd_pg83" 2>/dev/null | tr -d ' \n')
    echo "$wwid ${path##*/} ${state:--} $fabric ${array:--} ${page:--}"
  done
done
