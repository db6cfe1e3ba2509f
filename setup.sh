#!/usr/bin/env bash
# Make or repair the Python environment in $1 from the lock file $2. Safe to run again after any interruption.
set -euo pipefail
venv=${1:-.venv}
lock=${2:-requirements.lock}
python=${PYTHON:-python3}
cd "$(dirname "$0")"

die() { echo "setup: $1" >&2; exit 2; }
is_new_enough() { "$1" -c 'import sys; sys.exit(sys.version_info < (3, 14))'; }

command -v "$python" >/dev/null || die "no $python found. Install Python 3.14 or newer, or set PYTHON"
is_new_enough "$python" ||
  die "$("$python" --version) is too old. Install Python 3.14 or newer, or set PYTHON"

[ ! -e "$venv" ] || [ -w "$venv" ] || die "$venv belongs to another user. Run this with sudo, or in a clone of your own"

# Its being there means that an installation was cut off: what that left cannot be trusted.
unfinished=$venv/.unfinished

apt_install() {
  [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null || return 1
  echo "setup: installing $1 with apt"
  apt-get update -qq >/dev/null || true # may fail because of an unrelated source; the installation decides
  local output
  output=$(DEBIAN_FRONTEND=noninteractive apt-get install -qq -y -o DPkg::Lock::Timeout=300 "$1" 2>&1) ||
    { echo "$output" >&2; return 1; }
}

make_venv() { "$python" -m venv --clear "$venv" >/dev/null 2>&1; }

# Downloads print nothing, and can take minutes. The loop ends with this script, which holds its input open.
report_time() { while read -r -t 20 || [ $? -gt 128 ]; do echo "setup: still working, $SECONDS s so far"; done; }
exec 3> >(report_time)

if [ -e "$unfinished" ] || ! "$venv/bin/python" -m pip --version >/dev/null 2>&1 || ! is_new_enough "$venv/bin/python"; then
  echo "setup: making the Python environment in $venv"
  if ! make_venv; then
    apt_install python3-venv || die "$python cannot make virtual environments. Run this with sudo, or install python3-venv"
    make_venv || die "$python still cannot make virtual environments. Set PYTHON to one that can"
  fi
fi
touch "$unfinished"

install() { "$venv/bin/python" -P lab/replica/images/installer.py "$@"; }

echo "setup: installing the packages of $lock"
awk '/^uv==/ { found = 1 } found { print } found && !/\\$/ { exit }' requirements.lock >"$venv/uv.lock"
install --require-hashes -r "$venv/uv.lock" || die "uv could not be installed. See pip's message above"
install --require-hashes -r "$lock" || die "the locked packages could not be installed. See pip's message above"
# The distribution's earlier name, which owns the same command.
"$venv/bin/uv" pip uninstall -q --python "$venv/bin/python" lab
rm -rf lab.egg-info
install --no-deps --no-build-isolation -e lab/standin -e . || die "the lab itself could not be installed. See pip's message above"
# Without a Chinese font the lab still works, and warns when it writes a PDF.
"$venv/bin/python" -m lab.core.fonts 2>/dev/null || apt_install fonts-wqy-microhei || true
if [ "$lock" = requirements-dev.lock ] && ! command -v shellcheck >/dev/null; then
  apt_install shellcheck || true # `make lint` fails without it, and says so
fi
rm -f "$unfinished" # another `make` may have been quicker
