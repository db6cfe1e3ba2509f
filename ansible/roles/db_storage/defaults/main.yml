# What the storage is: a volume that every server has mounted, or the LUN of a disk array.
db_storage_kind: volume
# Where the shared storage appears on a server.
db_storage_path: /opt/oracle/oradata
# Owner of the files in it; the ids are the same on every server.
db_storage_uid: 54321
db_storage_gid: 54321
# Seconds that `lab-storage attach` waits for the array, or for the previous owner to release the storage.
db_storage_attach_timeout: "{{ 15 if db_storage_kind == 'array' else 5 }}"
# Addresses of the array's controllers, one for each path, the preferred first.
db_storage_controllers: []
# The file system on the LUN.
db_storage_file_system: ext4
# Timings in seconds that override those in lab/services/array/settings.py.
db_storage_timing: {}
# Loop devices that are made on the server; the kernel picks one of them for the LUN.
db_storage_loop_devices: 128
# Packages needed to attach a LUN: Python for multipathing, mount, losetup, unshare and the file system's tools.
db_storage_packages: [python3, util-linux, mount, e2fsprogs]
