"""What must hold on the servers before and after every rehearsal, in testinfra's words."""

testinfra_hosts = ["ansible://dbservers"]


def test_the_disk_has_room(host) -> None:
    free = int(host.check_output("df --output=avail --block-size=1M / | tail -n 1"))
    assert free > 500
