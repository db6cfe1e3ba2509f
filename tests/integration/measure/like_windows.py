"""The `lab` command with what Windows lacks hidden: Unix modules and constants, links, and UTF-8 and LF as defaults."""

import asyncio  # noqa: F401  These choose their Unix parts by the platform's name, so they are loaded first.
import builtins
import io
import os
import signal
import socket
import sys
import time

MODULES = "fcntl pwd grp resource termios tty pty syslog readline uvloop sqlcipher3 pypinyin"
NAMES = {
    os: "fork getuid geteuid getgid chown fchown fchmod killpg setsid nice getloadavg statvfs sysconf O_NOFOLLOW",
    signal: "SIGHUP SIGTTIN SIGTTOU SIGKILL SIGPIPE SIGALRM SIGUSR1 SIGWINCH SIGSTOP SIGCONT pthread_sigmask alarm",
    socket: "AF_UNIX TCP_INFO TCP_KEEPIDLE TCP_KEEPINTVL TCP_USER_TIMEOUT MSG_DONTWAIT",
    time: "CLOCK_BOOTTIME CLOCK_MONOTONIC clock_gettime tzset",
}
open_on_unix = io.open


def open_like_windows(file, mode="r", buffering=-1, encoding=None, errors=None, newline=None, *more, **options):
    if "b" not in mode:
        encoding = "cp1252" if encoding in (None, "locale") else encoding
        newline = "\r\n" if newline is None and "r" not in mode else newline
    return open_on_unix(file, mode, buffering, encoding, errors, newline, *more, **options)


def refuse_link(*_arguments, **_options):
    raise OSError("A required privilege is not held by the client")


if __name__ == "__main__":
    sys.modules.update(dict.fromkeys(MODULES.split()))
    for module, names in NAMES.items():
        for name in names.split():
            delattr(module, name)
    builtins.open = io.open = open_like_windows
    os.symlink = refuse_link
    sys.stdout.reconfigure(encoding="cp1252")

    from lab.cli import main

    sys.exit(main())
