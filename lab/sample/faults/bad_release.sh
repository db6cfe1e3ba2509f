#!/bin/bash
# Usage: inject|heal FOLDER_OF_RELEASE
set -eu
release=$2
if [ "$1" = inject ]; then
  current=$(readlink -f /opt/his/lib)
  rm -rf "$release"
  cp -a "$current" "$release"
  touch -d @0 "$release"
  basename "$current" >"$release/.before"
  echo 'raise RuntimeError("this release is broken on purpose")' >>"$release/lab/services/dbclient/operations.py"
  basename "$release" >"$release/../.latest"
  /opt/his/release use latest || [ $? = 2 ] # rejected: the previous release stays in use
else
  cat "$release/.before" >"$release/../.latest"
  /opt/his/release use latest
  rm -rf "$release"
fi
