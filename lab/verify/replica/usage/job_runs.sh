#!/bin/sh
# Usage: UNIX_TIME. Prints the timers with their services, and the units and cron commands that have run since then.
systemctl show --all -p Id,Unit -- '*.timer' | awk -v RS= '{
  for (i = 1; i <= NF; i++) { split($i, pair, "="); unit[pair[1]] = pair[2] }
  if (unit["Unit"]) print "timer", unit["Id"], unit["Unit"] # a masked timer has none
  delete unit }'
journalctl -q -o cat --since "@$1" --output-fields=UNIT JOB_TYPE=start JOB_RESULT=done | sed 's/^/started /'
journalctl -q -o cat --since "@$1" -t CRON | sed -n 's/^([^)]*) CMD (\(.*[^ ]\) *)$/cron \1/p'
