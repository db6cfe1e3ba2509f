"""The plan's systems, as a test drives them: the disk array, the fallback systems, the standby and the copies."""
