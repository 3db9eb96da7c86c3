# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a file or the free space of a host, or connects from it to a port."""

from __future__ import annotations

import binascii
import os
import socket
import time

from .._formats.bounded import read_bytes
from .results import Failed, Outcome

_CONNECT_SECONDS = 5
_RETRY_SECONDS = 0.05


class Content(Outcome):
    # In Base64.
    content: str


class Space(Outcome):
    free: int


def read_file(path: str) -> Content:
    try:
        return {"content": binascii.b2a_base64(read_bytes(os.path.expanduser(path)), newline=False).decode()}
    except OSError as error:
        raise Failed(f"Cannot read {path}: {error.strerror}. Check the path and its permissions.") from error


def free_space(directory: str) -> Space:
    """Returns the bytes that users other than root can still write to the directory's file system."""
    try:
        usage = os.statvfs(directory)
    except OSError as error:
        raise Failed(f"Cannot read the free space of {directory}: {error.strerror}. Check that disk.") from error
    return {"free": usage.f_bavail * usage.f_frsize}


def await_port(host: str, port: int, timeout: float, message: str) -> Outcome:
    """Waits until the port accepts a TCP connection. Fails with `message` after `timeout` seconds."""
    deadline = time.monotonic() + timeout
    while time.monotonic() < deadline:
        try:
            socket.create_connection((host, port), _CONNECT_SECONDS).close()
        except OSError:
            time.sleep(_RETRY_SECONDS)
        else:
            return {}
    raise Failed(message)
