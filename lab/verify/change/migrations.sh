#!/bin/sh
# Usage: WORK_FOLDER TOOL MAIN_CLASS [ARGUMENT...]. Starts Flyway or Liquibase. The password is on standard input.
set -e
IFS= read -r password
folder=$1
launcher=$folder/tool/$2
main=$3
shift 3
export FLYWAY_PASSWORD="$password" LIQUIBASE_COMMAND_PASSWORD="$password" HOME=/tmp LC_ALL=C.UTF-8
export LIQUIBASE_ANALYTICS_ENABLED=false REDGATE_DISABLE_TELEMETRY=true JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1
cd "$folder/migrations"
if [ -f "$launcher" ]; then exec bash "$launcher" "$@"; fi
exec java -cp "$(find "$folder/tool" -name '*.jar' | sort | paste -sd:)" "$main" "$@"
