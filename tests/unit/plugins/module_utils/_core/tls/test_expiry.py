# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages about certificates and CAs that expire soon."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.expiry import (
    ExpiringCertificate,
    days_left,
    expiring_on,
    expiry_lines,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.renewal import SECONDS_PER_DAY, IssuedCertificate
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.trust import CertificateIdentity


@pytest.mark.parametrize(("days", "left"), [(0, 10), (9.5, 0), (10, 0), (10.1, -1), (12, -2)])
def test_days_left_rounds_down(days, left):
    issued = IssuedCertificate(10 * SECONDS_PER_DAY, frozenset(), CertificateIdentity("n1", "ca"))
    assert days_left(issued, days * SECONDS_PER_DAY) == left


def test_hosts_are_grouped_and_sorted_by_expiry():
    assert expiry_lines(
        [
            ExpiringCertificate("n2", "ca.crt", 12, True, "orders ca"),
            ExpiringCertificate("n1", "ca.crt", 12, True, "orders ca"),
            ExpiringCertificate("n1", "peer-ca.crt", 400, True),
            ExpiringCertificate("n1", "server.crt", 1, False, "n1"),
            ExpiringCertificate("n1", "peer.crt", 0),
            ExpiringCertificate("n2", "peer.crt", -3),
        ]
    ) == (
        "The certificate peer.crt on n2 has expired.",
        "The certificate peer.crt on n1 expires in less than a day.",
        "The certificate server.crt on n1 expires in 1 day.",
        "The CA orders ca in ca.crt on n1, n2 expires in 12 days.",
        "A CA in peer-ca.crt on n1 expires in 400 days.",
    )


def test_etcd_host_info_result_is_parsed():
    found = {
        "host": {"name": "n1"},
        "expiring": [{"path": "/etc/etcd/pki/ca.crt", "days": 3, "ca": True, "common_name": "orders ca"}],
    }
    assert list(expiring_on(found)) == [ExpiringCertificate("n1", "ca.crt", 3, True, "orders ca")]
