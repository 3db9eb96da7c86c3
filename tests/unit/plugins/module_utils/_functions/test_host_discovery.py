# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The member's address, read from real files."""

from __future__ import annotations

import errno
import socket
from unittest import mock

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._functions import host_discovery
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.local_address import is_local


@pytest.mark.parametrize(("host", "expected"), [("address.invalid", "10.0.0.1"), ("10.0.0.1", "10.0.0.9")])
def test_the_address_comes_from_the_settings_or_else_the_certificate(tmp_path, monkeypatch, host, expected):
    monkeypatch.setattr(host_discovery, "is_local", lambda _: True)
    settings, certificate = tmp_path / "etcd.env", tmp_path / "server.crt"
    urls = {"listen-peer-urls": [f"http://{host}:1"]}
    assert host_discovery.find_address(urls, str(settings), str(certificate)) is None
    settings.write_text('ETCD_LISTEN_PEER_URLS="http://10.0.0.1:1"\n')
    trustme.CA().issue_cert("10.0.0.9", "10.0.0.1", "n1").cert_chain_pems[0].write_to_path(certificate)
    assert host_discovery.find_address(urls, str(settings), str(certificate)) == expected


def test_an_address_is_local_unless_the_kernel_denies_it():
    assert is_local("127.0.0.1")
    with mock.patch.object(socket.socket, "bind", side_effect=OSError(errno.EADDRNOTAVAIL, "not assigned")):
        assert not is_local("127.0.0.1")


def test_another_error_does_not_count_as_a_lost_address():
    denied = mock.patch.object(socket.socket, "bind", side_effect=OSError(errno.EACCES, "denied"))
    with denied, pytest.raises(PermissionError):
        is_local("127.0.0.1")
