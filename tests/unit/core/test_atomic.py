"""A file is whole or absent, on the disk with its name, and private from its first byte."""

import errno
import os
import stat
from concurrent.futures import ThreadPoolExecutor

import pytest

from lab.core.atomic import open_atomically, write_atomically
from lab.core.ownership import replace_file


@pytest.fixture
def path(tmp_path):
    (tmp_path / "state").write_text("old")
    return tmp_path / "state"


@pytest.mark.parametrize("write", [write_atomically, replace_file])
def test_the_file_is_synced_before_it_gets_its_name_and_the_folder_afterwards(path, monkeypatch, write):
    synced = []
    monkeypatch.setattr(os, "fsync", lambda descriptor: synced.append((os.fstat(descriptor), path.read_bytes())))
    write(path, "状态\n")
    (file, before), (folder, after) = synced
    assert (file.st_ino, file.st_size, before) == (path.stat().st_ino, 7, b"old")
    assert (folder.st_ino, after) == (path.parent.stat().st_ino, "状态\n".encode())


def test_a_secret_is_private_from_its_first_byte_and_what_a_killed_call_left_is_gone(path):
    path.with_name(".state.part").write_text("half of it, which all may read")
    with open_atomically(path, 0o600, only_writer=True) as file:
        assert stat.S_IMODE(os.fstat(file.fileno()).st_mode) == 0o600
        file.write(b"new")
    assert (os.listdir(path.parent), path.read_text()) == (["state"], "new")


def test_an_interrupted_write_leaves_only_the_old_file(path):
    with pytest.raises(KeyboardInterrupt), open_atomically(path) as file:
        file.write(b"half")
        raise KeyboardInterrupt
    assert (os.listdir(path.parent), path.read_text()) == (["state"], "old")


def test_a_link_does_not_replace_a_file_and_leaves_no_second_name(path):
    with pytest.raises(FileExistsError):
        write_atomically(path, "new", publish=os.link)
    write_atomically(path.with_name("other"), "new", publish=os.link)
    assert {file.name: file.read_text() for file in path.parent.iterdir()} == {"state": "old", "other": "new"}


def test_threads_may_write_the_same_file(path):
    texts = [letter * 100_000 for letter in "abcdefgh"]
    with ThreadPoolExecutor(len(texts)) as pool:
        list(pool.map(write_atomically, [path] * len(texts), texts))
    assert path.read_text() in texts
    assert os.listdir(path.parent) == ["state"]


def test_a_folder_that_cannot_be_synced_is_no_error_but_a_failing_disk_is(path, monkeypatch):
    def fail_for_folders(descriptor):
        if stat.S_ISDIR(os.fstat(descriptor).st_mode):
            raise OSError(code, os.strerror(code))

    monkeypatch.setattr(os, "fsync", fail_for_folders)
    code = errno.EINVAL
    write_atomically(path, "new")
    assert path.read_text() == "new"
    code = errno.EIO
    with pytest.raises(OSError, match="Input/output"):
        write_atomically(path, "newer")
