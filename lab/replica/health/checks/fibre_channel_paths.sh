#!/bin/sh
# Usage: SYSFS. Prints for each Fibre Channel path of a multipath disk: the disk's WWID, the path's state, its fabric,
# the array's node name, and the bytes of its device identification page.

for path in "$1"/block/dm-*/slaves/*; do
  grep -qs '^mpath-' "${path%/slaves/*}/dm/uuid" || continue
  device=$(readlink -f "$path/device")
  address=${device##*/} # host:channel:target:LUN
  adapter=host${address%%:*}
  fabric=$(cat "$1/class/fc_host/$adapter/fabric_name" 2>/dev/null) || continue
  case $fabric in '' | 0x0 | 0xffffffffffffffff) fabric=$adapter ;; esac # a cable without a switch
  array=$(cat "$1/class/fc_transport/target${address%:*}/node_name" 2>/dev/null)
  page=$(od -An -v -tx1 "$device/vpd_pg83" 2>/dev/null | tr -d ' \n')
  echo "$(cut -c7- "${path%/slaves/*}/dm/uuid") $(cat "$device/state") $fabric ${array:--} $page"
done
