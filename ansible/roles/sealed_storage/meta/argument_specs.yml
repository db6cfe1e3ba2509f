argument_specs:
  main:
    short_description: Files that are encrypted at rest
    description: >-
      Installs lab-seal, which creates an ext4 file system in an image and has the kernel encrypt its files (fscrypt, AES-256). This
      needs no device mapper, so it works in a container too. A server whose volume is already encrypted does not need this role.
    options:
      sealed_storage_path: {type: path, default: /opt/oracle/oradata, description: Mount point of the files.}
      sealed_storage_place: {type: path, default: /opt/oracle/sealed, description: Directory of the encrypted image.}
      sealed_storage_key: {type: str, default: "", description: "Encryption key, 32 characters."}
      sealed_storage_uid: {type: int, default: 54321, description: Numeric owner of the files.}
      sealed_storage_gid: {type: int, default: 54321, description: Numeric group of the files.}
      sealed_storage_gib: {type: int, default: 0, description: "Size in GiB; 0: as large as the underlying file system."}
      sealed_storage_for: {type: list, elements: str, default: [], description: Units that do not start without it.}
      sealed_storage_loop_devices: {type: int, default: 128, description: Number of loop devices to create on the server.}
      sealed_storage_packages: {type: list, elements: str, default: [fscrypt, e2fsprogs, util-linux, mount], description: Packages needed to create it.}
