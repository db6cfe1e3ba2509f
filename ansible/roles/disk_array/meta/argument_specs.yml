argument_specs:
  main:
    short_description: One part of a redundant disk array
    description: Installs and runs lab.services.array as one of the array's controllers or one of its disks.
    options:
      disk_array_part: {type: str, default: controller, choices: [controller, disk], description: Which part this server is.}
      disk_array_payload: {type: path, description: Tarball of lab.services.array on the control machine; needed for `bake`.}
      disk_array_lun_bytes: {type: int, default: 2147483648, description: Size in bytes of the LUN that the array presents to its servers.}
      disk_array_folder: {type: path, description: "Directory of a disk's blocks, or of a controller's persistent state."}
      disk_array_disks: {type: list, elements: str, default: [], description: "Addresses of a controller's disks, in the order of their slots."}
      disk_array_peers: {type: list, elements: str, default: [], description: "The other controller's addresses, one on each network that both are on."}
      disk_array_preferred: {type: bool, default: false, description: Whether this controller owns the array when both could.}
      disk_array_timing: {type: dict, default: {}, description: "Timings by name, in seconds, that override the program's defaults."}
      disk_array_packages: {type: list, elements: str, default: [python3], description: Packages the programs need.}
