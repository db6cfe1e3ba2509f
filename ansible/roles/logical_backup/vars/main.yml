---
# The errors that lose no row and no object; lab/services/emergency/datapump.py explains them.
__logical_backup_explained: "ORA-(31684|39082|39173|39083: Object type ([A-Z]+_GRANT|DEFAULT_ROLE)|01917|01919)"
