"""Define the subcommands of `lab`: each module has one, as `command`."""
