#!/bin/sh
# Prints the used percent of space and of inodes, and the mount point, of each local file system.
# A container's /etc/hosts is mounted from the machine's disk, which is not the server's own.
# Newer container runtimes hide parts of /proc and /sys with a file system that has only one inode.
foreign=$(mountpoint -q /etc/hosts && df --output=source /etc/hosts | tail -n 1)
df -l --output=source,pcent,ipcent,target -x overlay -x devtmpfs -x squashfs -x iso9660 -x efivarfs |
  awk -v foreign="$foreign" 'NR > 1 && $1 != foreign && $4 !~ "^/(proc|sys)/" { $1 = ""; $2 += 0; $3 += 0; print }'
