#!/bin/bash
# Open the stand-in's database, and set it up if it is new. With `--nowait`, end as soon as it is open.
# The variables, the folders of scripts and the next three lines are the interface of gvenzl/oracle-xe: programs read them.
readonly READY_LINE="DATABASE IS READY TO USE!"
readonly FAILED_LINE="DATABASE STARTUP FAILED!"
readonly PASSWORD_LINE="ORACLE PASSWORD FOR SYS AND SYSTEM:"
. /opt/oracle/bin/standin-env.sh
shopt -s nullglob

report() { echo "standin: $*"; }
refuse() { report "$@" >&2; exit 1; }

close_database() {
  report "closing the database"
  /opt/oracle/bin/dbstop && report "the database is closed"
}

abort_start() {
  close_database
  refuse "$@"
}

refuse_both() {
  [ -z "${!1:-}" ] || [ -z "${!2:-}" ] || refuse "$1 and $2 contradict each other. Remove one of them."
}

require_second() {
  [ -z "${!1:-}" ] || [ -n "${!2:-}" ] || refuse "$1 needs $2. Set that too."
}

read_settings_of_new_database() {
  local name file identifier='[A-Za-z][A-Za-z0-9_]{0,29}'
  for name in ORACLE_PASSWORD APP_USER_PASSWORD ORACLE_DATABASE; do
    file=${name}_FILE
    [ -n "${!file:-}" ] || continue
    refuse_both "$name" "$file"
    export "$name=$(cat "${!file}" 2>/dev/null)"
    [ -n "${!name}" ] || refuse "$file: ${!file} cannot be read, or is empty."
  done
  [ -n "${ORACLE_PASSWORD:-}${ORACLE_RANDOM_PASSWORD:-}" ] ||
    refuse "a new database needs a password. Set ORACLE_PASSWORD, or ORACLE_RANDOM_PASSWORD=yes."
  refuse_both ORACLE_PASSWORD ORACLE_RANDOM_PASSWORD
  require_second APP_USER APP_USER_PASSWORD
  require_second APP_USER_PASSWORD APP_USER
  [ -n "${ORACLE_DATABASE:-}" ] || return 0
  [[ $ORACLE_DATABASE =~ ^$identifier(,$identifier)*$ ]] || refuse "ORACLE_DATABASE is not a list of names, separated by commas."
  tr ',' '\n' <<<"${ORACLE_DATABASE^^}" >"$ORADATA/services" || refuse "$ORADATA cannot be written."
}

# The names of ORACLE_DATABASE are kept on the volume, so that another container serves them too.
configure_services() {
  [ -e "$ORADATA/services" ] || return 0
  local listed
  listed=$(sed 's/.*/, "&"/' "$ORADATA/services" | tr -d '\n')
  sed "s/^services = .*/services = [\"XEPDB1\", \"XE\"$listed]/" "$CONFIG/standin.toml" >"$CONFIG/standin.toml.new" &&
    cat "$CONFIG/standin.toml.new" >"$CONFIG/standin.toml" && rm -f "$CONFIG/standin.toml.new"
}

create_accounts() {
  local password=${ORACLE_PASSWORD:-$(head -c 12 /dev/urandom | base64 | tr -d '+/=')}
  /opt/oracle/bin/resetPassword <<<"$password" || return 1
  [ -n "${ORACLE_PASSWORD:-}" ] || echo "$PASSWORD_LINE $password"
  [ -z "${APP_USER:-}" ] || /opt/oracle/bin/createAppUser "$APP_USER" <<<"$APP_USER_PASSWORD"
}

run_scripts() {
  local script
  for script; do
    if [ -d "$script" ]; then
      run_scripts "$script"/*
    elif [[ $script =~ \.(sh|sql|sql\.gz|sql\.zip)$ ]]; then
      report "script $script"
      run_script "$script" || abort_start "$script failed"
    else
      report "$script is left out: it is neither SQL nor a shell script"
    fi
  done
}

run_script() {
  local as_sys=(/opt/oracle/bin/sqlplus -s / as sysdba)
  case "${1##*.}" in
    sh) if [ -x "$1" ]; then "$1"; else . "$1"; fi ;;
    sql) "${as_sys[@]}" @"$1" ;;
    gz) (set -o pipefail; gunzip -c "$1" | "${as_sys[@]}") ;;
    zip) (set -o pipefail; unzip_all "$1" | "${as_sys[@]}") ;;
  esac
}

unzip_all() {
  python3 -c 'import sys, zipfile
archive = zipfile.ZipFile(sys.argv[1])
[sys.stdout.buffer.write(archive.read(name)) for name in archive.namelist()]' "$1"
}

open_database() {
  configure_services || refuse "the server's configuration cannot be written."
  /opt/oracle/bin/dbstart || { echo "$FAILED_LINE"; exit 1; }
}

trap 'close_database; exit 0' TERM INT
if [ -e "$PGDATA/PG_VERSION" ] && [ ! -e "$PGDATA/.unconfigured" ]; then
  report "opening the database in $ORADATA"
  [ -z "${ORACLE_PASSWORD:-}" ] || report "it keeps its passwords, whatever ORACLE_PASSWORD says. resetPassword changes them."
  open_database
else
  read_settings_of_new_database
  report "creating a database in $ORADATA"
  open_database
  create_accounts || abort_start "the users could not be made"
  run_scripts /{container,docker}-entrypoint-initdb.d/*
  rm -f "$PGDATA/.unconfigured"
fi
run_scripts /{container,docker}-entrypoint-startdb.d/*
printf '\n%s\n' "$READY_LINE"
[ "${1:-}" != --nowait ] || exit 0
tail -qn0 -F "$LOGS/postgres.log" "$LOGS/server.log" &
wait $!
