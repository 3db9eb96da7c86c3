# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Address selection for an existing member."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.member_address import PLACEHOLDER, kept_address

OWN, SECOND, GONE, IN_CERTIFICATE = "10.0.0.1", "10.1.0.1", "10.2.0.1", "10.3.0.1"


def urls(hosts):
    return [f"https://{host}:2380" for host in hosts.split()]


@pytest.mark.parametrize(
    ("wanted", "configured", "expected"),
    [
        pytest.param((PLACEHOLDER, PLACEHOLDER), (OWN, OWN), OWN, id="default URLs"),
        pytest.param((PLACEHOLDER, PLACEHOLDER), ("[fd00::1]", "[fd00::1]"), "fd00::1", id="IPv6"),
        pytest.param((PLACEHOLDER, PLACEHOLDER), (GONE, GONE), None, id="renumbered host"),
        pytest.param((PLACEHOLDER, PLACEHOLDER), ("", ""), None, id="new host"),
        pytest.param((PLACEHOLDER, PLACEHOLDER), (OWN, SECOND), OWN, id="peer URL first"),
        pytest.param((SECOND, PLACEHOLDER), (SECOND, OWN), OWN, id="separate peer network"),
        pytest.param((PLACEHOLDER, SECOND), (OWN, SECOND), OWN, id="separate client network"),
        pytest.param((f"{SECOND} {PLACEHOLDER}", SECOND), (f"{SECOND} {OWN}", SECOND), OWN, id="additional URL"),
        pytest.param((SECOND, SECOND), (SECOND, SECOND), IN_CERTIFICATE, id="all URLs set"),
        pytest.param((PLACEHOLDER, PLACEHOLDER), ("n1 127.0.0.1", "0.0.0.0 [fe80::1]"), None, id="not routable"),
    ],
)
def test_kept_address(wanted, configured, expected):
    flags = {"initial-advertise-peer-urls": urls(wanted[0]), "advertise-client-urls": urls(wanted[1])}
    variables = {
        "ETCD_INITIAL_ADVERTISE_PEER_URLS": ",".join(urls(configured[0])),
        "ETCD_ADVERTISE_CLIENT_URLS": ",".join(urls(configured[1])),
    }
    assert kept_address(flags, variables, IN_CERTIFICATE, lambda address: address != GONE) == expected


@pytest.mark.parametrize("value", [None, 5, "https://[", {"a": 1}])
def test_malformed_urls_are_left_to_option_validation(value):
    assert kept_address({"listen-peer-urls": value}, {}, "", lambda _: True) is None
