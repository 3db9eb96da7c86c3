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
from etcd_testbed.verification.starts import starts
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
    assert starts(node) == 0
