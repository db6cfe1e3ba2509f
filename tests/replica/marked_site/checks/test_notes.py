"""A check that quotes a server's file when it fails."""

testinfra_hosts = ["ansible://appserver-1"]


def test_no_note_is_left(host) -> None:
    assert host.run("cat /run/note").stdout == ""
