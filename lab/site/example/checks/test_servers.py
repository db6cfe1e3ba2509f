"""Testinfra checks that run on the servers before and after every rehearsal."""

testinfra_hosts = ["ansible://dbservers"]


def test_the_disk_has_room(host) -> None:
    """Check that the root file system has more than 500 MiB free."""
    free = int(host.check_output("df --output=avail --block-size=1M / | tail -n 1"))
    assert free > 500
