#!/usr/bin/env bash
# Make or repair the Python environment in $1 from the lock file $2. Safe to run again after any interruption.
# `setup.sh --python` only installs the Python that .python-version names, if it is missing.
set -euo pipefail
venv=${1:-.venv}
lock=${2:-requirements.lock}
cd "$(dirname "$0")"
version=$(<.python-version)

die() { echo "setup: $1" >&2; exit 2; }
has_apt() { command -v apt-get >/dev/null; }
is_new_enough() { "$1" -c 'import sys; sys.exit(sys.version_info < (3, 14))' 2>/dev/null; }

find_python() {
  local name candidates=("python$version" python3)
  mapfile -t -O 2 candidates < <(compgen -c python3. | grep -xE 'python3\.[0-9]+' | sort -uV)
  [ -z "${PYTHON:-}" ] || candidates=("$PYTHON")
  for name in "${candidates[@]}"; do
    if is_new_enough "$name"; then echo "$name"; return; fi
  done
  local advice="run: sudo make python"
  has_apt || advice="run \`sudo dnf install python$version\` or \`sudo make python\`. A replica also needs Docker CE"
  die "${PYTHON:+PYTHON=$PYTHON does not fit: }the lab needs Python $version. To install it, $advice"
}

apt_install() {
  [ "$(id -u)" = 0 ] && has_apt || return 1
  echo "setup: installing $1 with apt"
  apt-get update -qq >/dev/null || true # may fail because of an unrelated source; the installation decides
  local output
  output=$(DEBIAN_FRONTEND=noninteractive apt-get install -qq -y -o DPkg::Lock::Timeout=300 "$1" 2>&1) ||
    { echo "$output" >&2; return 1; }
}

make_venv() { # PYTHON
  if ! "$1" -m venv --clear "$venv" >/dev/null 2>&1; then
    local name
    name=$("$1" -c 'import sys; print("python%d.%d" % sys.version_info[:2])')
    has_apt || die "$1 cannot make virtual environments. Run: sudo dnf install $name-pip"
    apt_install "$name-venv" || die "$1 cannot make virtual environments. Run this with sudo, or install $name-venv"
    "$1" -m venv --clear "$venv" >/dev/null 2>&1 || die "$1 still cannot make virtual environments. Set PYTHON to one that can"
  fi
}

install() { "$venv/bin/python" -I lab/replica/images/installer.py "$@"; }

install_uv() {
  awk '/^uv==/ { found = 1 } found { print } found && !/\\$/ { exit }' requirements.lock >"$venv/uv.lock"
  install --require-hashes -r "$venv/uv.lock" || die "uv could not be installed. See pip's message above"
}

# Debian 12 and 13 have no package of it. The system's python3 stays as it is.
install_python() {
  ! is_new_enough "python$version" || return 0
  export UV_PYTHON_INSTALL_DIR=${UV_PYTHON_INSTALL_DIR:-/opt/uv-python} UV_PYTHON_BIN_DIR=${UV_PYTHON_BIN_DIR:-/usr/local/bin}
  [ -w "$UV_PYTHON_BIN_DIR" ] || die "$UV_PYTHON_BIN_DIR cannot be written. Run: sudo make python"
  echo "setup: installing Python $version in $UV_PYTHON_INSTALL_DIR"
  umask 022
  venv=$(mktemp -d)
  trap 'rm -rf "$venv"' EXIT
  make_venv python3
  install_uv
  "$venv/bin/uv" python install --quiet --no-config --no-cache --system-certs "$version" ||
    die "Python $version could not be installed. Without access to github.com, set UV_PYTHON_INSTALL_MIRROR"
}

# Downloads print nothing, and can take minutes. The loop ends with this script, which holds its input open.
report_time() { while read -r -t 20 || [ $? -gt 128 ]; do echo "setup: still working, $SECONDS s so far"; done; }
exec 3> >(report_time)

if [ "$venv" = --python ]; then
  install_python
  exit
fi

[ ! -e "$venv" ] || [ -w "$venv" ] || die "$venv belongs to another user. Run this with sudo, or in a clone of your own"

# Its being there means that an installation was cut off: what that left cannot be trusted.
unfinished=$venv/.unfinished

if [ -e "$unfinished" ] || ! "$venv/bin/python" -m pip --version >/dev/null 2>&1 || ! is_new_enough "$venv/bin/python"; then
  python=$(find_python)
  echo "setup: making the Python environment in $venv"
  make_venv "$python"
fi
touch "$unfinished"

echo "setup: installing the packages of $lock"
install_uv
advice="See pip's message above"
[ -e "$venv/bin/python$version" ] || advice="Some have wheels only for Python $version. To install it, run: sudo make python"
install --require-hashes -r "$lock" || die "the locked packages could not be installed. $advice"
install --no-deps --no-build-isolation -e lab/standin -e . || die "the lab itself could not be installed. See pip's message above"
# Without a Chinese font the lab still works, and warns when it writes a PDF.
"$venv/bin/python" -m lab.core.fonts 2>/dev/null || apt_install fonts-wqy-microhei || true
if [ "$lock" = requirements-dev.lock ] && ! command -v shellcheck >/dev/null; then
  apt_install shellcheck || true # `make lint` fails without it, and says so
fi
has_apt || command -v dockerd >/dev/null || echo "setup: a replica needs Docker CE, not podman. Install it with dnf"
rm -f "$unfinished" # another `make` may have been quicker
