#!/bin/bash
# Makes /var/cache/lab-packages an apt repository, in a temporary container of the servers' base image.
# It gets the package files in /given, the packages in the arguments (NAME or NAME=VERSION), and their dependencies.
# Nothing is installed or unpacked, so no script of any package runs.
set -euo pipefail
shopt -s nullglob
repository=/var/cache/lab-packages
mkdir -p "$repository/partial" /tmp/sources
cd "$repository"
: >Newer # the offered packages that would upgrade an installed one

write_index() {
  for file in *.deb; do
    dpkg-deb --field "$file" | sed -E '/^(Filename:|Size:|SHA256:|\s*$)/Id'
    printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "$file" "$(stat -c %s "$file")" "$(sha256sum <"$file")"
  done >Packages
}
apt_get() { apt-get -qy -o Dir::Etc::SourceParts=/tmp/sources -o Dir::Cache::pkgcache=pkgcache.bin "$@"; }

for file in /given/*/*; do
  # shellcheck disable=SC2016 # the fields of dpkg-deb
  package=$(dpkg-deb --show --showformat '${Package}=${Version}' "$file") || package=
  [[ $package =~ ^[a-z0-9][a-z0-9+.-]+=[[:alnum:].+~:-]+$ ]] || { echo "E: ${file##*/} is not a Debian package"; exit 1; }
  cp "$file" "${package//[=:]/_}.deb"
  set -- "$@" "$package"
done
write_index

if [ $# -gt 0 ]; then
  eval "$(apt-config shell parts Dir::Etc::SourceParts/d)"
  [ ! -d "${parts:-}" ] || cp -r "$parts/." /tmp/sources
  echo "deb [trusted=yes] file:$repository ./" >/tmp/sources/given.list
  apt_get update --error-on=any -o Acquire::Languages=none
  # A change may need two versions of a package, or two packages that conflict, so apt is asked for each separately.
  # Packages with the same version stay together: a program often needs exactly that version of its library.
  declare -A requests
  for package; do requests[${package#*=}]+=" $package"; done
  for request in "${requests[@]}"; do
    read -ra packages <<<"$request"
    apt_get install --download-only --reinstall --allow-downgrades --no-install-recommends \
      -o APT::Cmd::Pattern-Only=true -o Dir::Cache::Archives="$repository" -- "${packages[@]}" >/tmp/log 2>&1 ||
      { sed -E 's/^ (\S+ : )/E: \1/' /tmp/log; exit 1; }
  done
  # A rollback needs the versions that are installed now. The mirror may no longer have them.
  for file in *.deb; do
    installed=$(dpkg-query --show --showformat '${Version}' "${file%%_*}" 2>/dev/null) || continue
    if dpkg --compare-versions "$(dpkg-deb --field "$file" Version)" gt-nl "$installed"; then
      { dpkg-deb --field "$file" Package Version; echo; } >>Newer
    fi
    [ -z "$installed" ] || apt_get download "${file%%_*}=$installed" >/dev/null 2>&1 || true
  done
  for file in *%*.deb; do mv "$file" "${file//%/_}"; done
  write_index
fi

cp /var/lib/dpkg/status Installed
rm -rf partial lock
chmod -R a+rX .
