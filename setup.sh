#!/usr/bin/env bash
# Make or repair the Python environment in $1 from the lock file $2. Safe to run again after any interruption.
# It fetches the Python that .python-version names, if that is missing. `setup.sh --python` installs it for the whole machine.
set -euo pipefail
venv=${1:-.venv}
lock=${2:-requirements.lock}
cd "$(dirname "$0")"
version=$(<.python-version)
fetched=${venv%/}-python

die() { echo "setup: $1" >&2; exit 2; }
has_apt() { command -v apt-get >/dev/null; }
has_version() { "$1" -c "import sys; sys.exit(not sys.version_info[:2] $2 (${version/./, }))" 2>/dev/null; } # PYTHON ==|>=

find_python() { # ==|>=
  local name candidates=("python$version" "$fetched/cpython-$version".*/bin/python3 python3)
  mapfile -t -O ${#candidates[@]} candidates < <(compgen -c python3. | grep -xE 'python3\.[0-9]+' | sort -uV)
  for name in "${candidates[@]}"; do
    if has_version "$name" "$1"; then echo "$name"; return; fi
  done
  return 1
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
  touch "$venv/.unfinished"
}

install() { "$venv/bin/python" -I lab/replica/images/installer.py "$@"; }
install_lock() { install --only-binary :all: --require-hashes -r "$1"; }

install_uv() {
  awk '/^uv==/ { found = 1 } found { print } found && !/\\$/ { exit }' requirements.lock >"$venv/uv.lock"
  install_lock "$venv/uv.lock" || die "uv could not be installed. See pip's message above"
}

# Debian 12 and 13 have no package of it. Leaves $venv with the best Python at hand, and on failure sets $why.
fetch_python() { # FOLDER OPTION...
  local python output source="releases.astral.sh or github.com"
  [ -z "${UV_PYTHON_INSTALL_MIRROR:-}" ] || source="the mirror in UV_PYTHON_INSTALL_MIRROR"
  python=$(find_python '>=') || python=python3
  "$python" -c 'import sys; sys.exit(sys.version_info < (3, 9))' 2>/dev/null || { has_apt && apt_install python3-venv; } ||
    die "Python $version is missing, and so is a python3 that could fetch it. $(advise_package python3-venv)"
  echo "setup: fetching Python $version into $1"
  make_venv "$python"
  install_uv
  # Behind a firewall that drops packets, uv's own limits would take over a minute to fail.
  output=$(UV_HTTP_CONNECT_TIMEOUT=${UV_HTTP_CONNECT_TIMEOUT:-5} UV_HTTP_RETRIES=${UV_HTTP_RETRIES:-1} \
    "$venv/bin/uv" python install --quiet --no-config --no-cache --system-certs --install-dir "$@" "$version" 2>&1) && return
  output=${output##*cause: } # the last one is the root
  why="Python $version could not be fetched from $source (${output%%$'\n'*})"
  return 1
}

advise_package() { # DEBIAN'S PACKAGE
  if has_apt; then echo "Run this with sudo, or install $1"; else echo "Run: sudo dnf install python$version. A replica also needs Docker CE"; fi
}

die_without_python() {
  has_apt || die "$why. $(advise_package)"
  die "$why. Name a mirror with UV_PYTHON_INSTALL_MIRROR=URL, or a Python of your own with PYTHON=PATH"
}

# The system's python3 stays as it is.
install_python() {
  ! has_version "python$version" '==' || return 0
  export UV_PYTHON_BIN_DIR=${UV_PYTHON_BIN_DIR:-/usr/local/bin}
  [ -w "$UV_PYTHON_BIN_DIR" ] || die "$UV_PYTHON_BIN_DIR cannot be written. Run: sudo make python"
  umask 022
  venv=$(mktemp -d)
  trap 'rm -rf "$venv"' EXIT
  fetch_python "${UV_PYTHON_INSTALL_DIR:-/opt/uv-python}" || die "$why. Name a mirror: sudo make python UV_PYTHON_INSTALL_MIRROR=URL"
}

make_environment() {
  local python=${PYTHON:-}
  if [ -n "$python" ]; then
    has_version "$python" '>=' || die "PYTHON=$python is not Python $version or newer. Leave PYTHON out, and one is fetched"
  elif ! python=$(find_python '=='); then
    if ! fetch_python "$fetched" --no-bin; then
      has_version "$venv/bin/python" '>=' || die_without_python
      echo "setup: $why. With $("$venv/bin/python" -V), everything runs but the sample's cashier PCs: see docs/how-to/install.md"
      touch "$makeshift"
      return
    fi
    python=$(find_python '==') || die "the Python in $fetched does not run here. Name one of your own with PYTHON=PATH"
  fi
  echo "setup: making the Python environment in $venv"
  make_venv "$python"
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
# The environment has a newer Python, because the right one could not be fetched. The Makefile looks for this file too.
makeshift=$venv/.makeshift

if [ -e "$unfinished" ] || ! "$venv/bin/python" -m pip --version >/dev/null 2>&1 || ! has_version "$venv/bin/python" '>='; then
  make_environment
elif [ -e "$makeshift" ] && has_version "${PYTHON:-python$version}" '=='; then
  make_environment
fi
touch "$unfinished"

echo "setup: installing the packages of $lock"
install_uv
advice="See pip's message above"
[ -e "$venv/bin/python$version" ] || advice="$advice. If one has no wheel for this Python, run: sudo make python"
install_lock "$lock" || die "the locked packages could not be installed. $advice"
install --no-deps --no-build-isolation -e lab/standin -e . || die "the lab itself could not be installed. See pip's message above"
# Without a Chinese font the lab still works, and warns when it writes a PDF.
"$venv/bin/python" -m lab.core.fonts 2>/dev/null || apt_install fonts-wqy-microhei || true
if [ "$lock" = requirements-dev.lock ] && ! command -v shellcheck >/dev/null; then
  apt_install shellcheck || true # `make lint` fails without it, and says so
fi
has_apt || command -v dockerd >/dev/null || echo "setup: a replica needs Docker CE, not podman. Install it with dnf"
rm -f "$unfinished" # another `make` may have been quicker
