"""What `lab verify` does on its replica: building it, making the change, and rebooting its servers."""
