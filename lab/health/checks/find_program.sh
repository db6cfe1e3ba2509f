#!/bin/sh
# Usage: PROGRAM FOLDER:FOLDER... Prints its real paths, also where this account may not run it.
case $1 in
  /*) readlink -e "$1" ;;
  *)
    IFS=:
    for folder in $2 /usr/local/sbin $PATH; do readlink -e "$folder/$1"; done
    ;;
esac
