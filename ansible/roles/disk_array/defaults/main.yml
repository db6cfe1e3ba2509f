# Which part of the array this server is: controller or disk.
disk_array_part: controller
# Size of the LUN in bytes; a multiple of 4096.
disk_array_lun_bytes: 2147483648
# Directory of a disk's blocks, or of a controller's persistent state.
disk_array_folder: "{{ '/srv/disk' if disk_array_part == 'disk' else '/var/lib/array' }}"
# Addresses of a controller's disks, in the order of their slots, and of the other controller on each network.
disk_array_disks: []
disk_array_peers: []
# Whether this controller owns the array when both are healthy.
disk_array_preferred: false
# Timings in seconds that override those in lab/services/array/settings.py.
disk_array_timing: {}
# Packages that the programs need.
disk_array_packages: [python3]
