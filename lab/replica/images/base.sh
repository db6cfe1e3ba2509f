#!/bin/sh
# Usage: FUNCTION [ARGUMENT...]. The steps that make the base image. $ROOT is its root, if that is not /.
set -e

# Arguments: dpkg's options.
before_installation() {
  printf '%s\n' "$@" >"$ROOT/etc/dpkg/dpkg.cfg.d/lab"
  # Placeholders stop the SSH package from generating host keys, which takes seconds.
  for kind in rsa ecdsa ed25519; do install -D /dev/null "$ROOT/etc/ssh/ssh_host_${kind}_key"; done
  # Databases are made by the engine.
  mkdir -p "$ROOT/etc/postgresql-common"
  echo create_main_cluster=false >"$ROOT/etc/postgresql-common/createcluster.conf"
  # Python is compiled once at the end, and not for each package.
  chroot "$ROOT/" dpkg-divert --quiet --local --rename --add /usr/bin/py3compile
  ln -s /bin/true "$ROOT/usr/bin/py3compile"
}

install_packages() {
  apt-get update -qq --error-on=any
  DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends "$@"
  rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
}

after_installation() {
  # The roles enable these for each server.
  chroot "$ROOT/" systemctl --quiet disable corosync corosync-qdevice corosync-qnetd haproxy logd pacemaker postgresql ssh
  rm "$ROOT"/etc/ssh/ssh_host_*_key "$ROOT/usr/bin/py3compile"
  chroot "$ROOT/" dpkg-divert --quiet --local --rename --remove /usr/bin/py3compile
  # No server uses the keys that packages generate, and a bundle must hold none.
  chroot "$ROOT/" rm -rf /etc/ssl/private/ssl-cert-snakeoil.key /etc/pacemaker/authkey /etc/corosync/qnetd/nssdb
  # Without this, the programs of a failover take twice as long to start.
  chroot "$ROOT/" python3 -m compileall -q -j 0 /usr/lib/python3 /usr/share/fence
}

require_packages() {
  for name; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$name")" = installed ] || { echo "no $name" >&2; exit 1; }
  done
  ls -L /sbin/init
  python3 -c 'import apt'
}

"$@"
