# The mount point, and the directory or volume that holds the encrypted image.
sealed_storage_path: /opt/oracle/oradata
sealed_storage_place: /opt/oracle/sealed
# Encryption key, 32 characters.
sealed_storage_key: ""
# Owner of the files; the ids are the same on every server.
sealed_storage_uid: 54321
sealed_storage_gid: 54321
# Size in GiB; 0: as large as the underlying file system. The image is sparse.
sealed_storage_gib: 0
# Units that require the storage and start after it.
sealed_storage_for: []
# Loop devices that are made where /dev has none; the kernel picks one of them.
sealed_storage_loop_devices: 128
# Packages for ext4 encryption and loop mounts.
sealed_storage_packages: [fscrypt, e2fsprogs, util-linux, mount]
