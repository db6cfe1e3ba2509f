#!/bin/sh
# Usage: PARTNER. Runs the fence agent as Pacemaker does, but with the action `status`.

print_parameters() {
  echo action=status
  cibadmin --query --xpath "//instance_attributes[@id='fence-$1-params']" |
    sed -nE '/pcmk_/d; s/.* name="([^"]*)" value="([^"]*)".*/\1=\2/p'
}

environment=$(systemctl show -p Environment --value pacemaker)
# shellcheck disable=SC2086 # one word for each variable
print_parameters "$1" | env $environment timeout 8 fence_lab_bmc | grep 'Status: ON'
