# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All certificates were renewed from the same CAs, without a restart or a lost write."""

from __future__ import annotations

import pytest

from etcd_testbed.verification.served import (
    CAS,
    PKI,
    PRESENTED,
    SERVED,
    fingerprint,
    seen,
    test_what_is_served_is_new,
)
from etcd_testbed.verification.starts import ran_before, starts
from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = [
    "test_no_acknowledged_write_is_lost",
    "test_what_is_served_is_new",
    "test_write_gaps_are_reported",
]


@pytest.mark.parametrize("port", [2379, 2380])
def test_ca_is_unchanged_and_old_certificates_are_accepted(node, port):
    ca = CAS[port]
    assert node.host.file(f"{PKI}/{ca}").content == node.host.file(f"/root/first/{ca}").content
    assert seen(node, port, f"{PKI}/{ca}", f"/root/first/{PRESENTED[port]}") == fingerprint(
        node.host, f"{PKI}/{SERVED[port]}"
    )


def test_no_member_was_restarted(node):
    """Fresh hosts have one start, at bootstrap."""
    assert starts(node) == (0 if ran_before(node) else 1)


@pytest.mark.parametrize(
    ("name", "owner", "mode"),
    [
        ("server.key", "etcd", 0o600),
        ("peer.key", "etcd", 0o600),
        ("client.key", "root", 0o600),
        ("server.crt", "etcd", 0o644),
    ],
)
def test_new_files_have_the_expected_owner_and_mode(host, name, owner, mode):
    file = host.file(f"{PKI}/{name}")
    assert (file.user, file.mode) == (owner, mode)


def test_no_stray_keys_remain(host):
    # -xdev excludes the scenario directory, which is mounted from the controller.
    assert sorted(host.check_output("find /etc /var /tmp -xdev -name '*.key'").split()) == [
        f"{PKI}/{kind}.key" for kind in ("client", "peer", "server")
    ]
