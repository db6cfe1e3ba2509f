#!/bin/bash
# Runs the SQL on standard input as SYSDBA, and prints the answer.
set -eu
harmless='ORA-(00942|00904|00955|01430|00001|02380):' # it is not there any more, or there already
statements=$(printf 'ALTER SESSION SET CONTAINER = XEPDB1;\n%s\nEXIT' "$(cat)")
lab-engine status >/dev/null || { echo "the database is not open there" >&2; exit 1; }
output=$(runuser -u oracle -- sqlplus -s / as sysdba <<<"$statements")
if grep ORA- <<<"$output" | grep -vE "$harmless" >&2; then exit 1; fi
echo "$output"
