# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Isolates the unit tests from other hosts, from running members and from the speed of the disk."""

from __future__ import annotations

import ipaddress
import os
import socket

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import member_disks


def _is_loopback(host):
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


@pytest.fixture(scope="module", autouse=True)
def _blocked_addresses():
    """Refuses and collects connections outside loopback. The scripted members' addresses may be someone's hosts."""
    blocked = []
    connect = socket.socket.connect

    def connect_to_loopback(client, address):
        if isinstance(address, tuple) and not _is_loopback(address[0]):
            blocked.append(address)
            raise ConnectionRefusedError("a unit test may connect only to a loopback address")
        connect(client, address)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(socket.socket, "connect", connect_to_loopback)
        yield blocked


@pytest.fixture(autouse=True)
def _fail_on_blocked_connections(_blocked_addresses):
    """Fails the test afterwards, because the code under test usually tolerates a refused connection."""
    yield
    addresses = _blocked_addresses.copy()
    _blocked_addresses.clear()
    assert addresses == [], "replace the function that opens this connection"


@pytest.fixture(scope="module", autouse=True)
def _without_running_members():
    """An etcd that runs on this machine would change how much disk space a snapshot needs."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(member_disks, "pids_matching", lambda _accepts: [])
        yield


@pytest.fixture(scope="module", autouse=True)
def _without_fsync():
    """A test of durability replaces fsync again, for example with `StrictDisk`."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(os, "fsync", lambda _descriptor: None)
        yield
