argument_specs:
  main:
    short_description: Shared storage with one owner at a time
    description: Installs lab-storage, which acquires and releases exclusive ownership of a volume or of a disk array's LUN.
    options:
      db_storage_kind: {type: str, default: volume, choices: [volume, array], description: What the storage is.}
      db_storage_payload: {type: path, description: Tarball of lab.services.array on the control machine; needed for `bake`.}
      db_storage_path: {type: path, default: /opt/oracle/oradata, description: Mount point of the shared storage.}
      db_storage_uid: {type: int, default: 54321, description: Numeric owner of the files in it.}
      db_storage_gid: {type: int, default: 54321, description: Numeric group of the files in it.}
      db_storage_attach_timeout: {type: int, description: Seconds that attach waits for a dying owner or for the array.}
      db_storage_controllers: {type: list, elements: str, default: [], description: "The array's addresses, one for each path."}
      db_storage_file_system: {type: str, default: ext4, description: The file system on the LUN.}
      db_storage_timing: {type: dict, default: {}, description: "Timings by name, in seconds, that override the program's defaults."}
      db_storage_loop_devices: {type: int, default: 128, description: Number of loop devices to create on the server.}
      db_storage_packages: {type: list, elements: str, default: [python3, util-linux, mount, e2fsprogs], description: Packages needed to attach a LUN.}
