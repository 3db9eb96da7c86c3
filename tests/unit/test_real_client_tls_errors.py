# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tests with real clients ignore a TLS error only if its cause is known."""

import json

import pytest

from tests.integration.real_clients.tls_errors import PLAINTEXT, REPLAYED_MEMBER, unexpected_tls_errors

REPLAYING = "10.0.0.1"
OTHER_MEMBER = "10.0.0.11"
RECEIVER = "10.0.0.3"
CLIENT = "10.0.0.4"


@pytest.mark.parametrize(
    ("sender", "endpoint", "error", "is_reported"),
    [
        (REPLAYING, "peer", PLAINTEXT, False),
        (REPLAYING, "client", PLAINTEXT, True),
        (REPLAYING, "peer", "bad certificate", True),
        (OTHER_MEMBER, "peer", PLAINTEXT, True),
        (CLIENT, "client", PLAINTEXT, False),
        (CLIENT, "client", "bad certificate", True),
    ],
)
def test_only_plaintext_from_a_client_or_a_replaying_peer_is_ignored(sender, endpoint, error, is_reported):
    message = f"rejected connection on {endpoint} endpoint"
    line = json.dumps({"msg": message, "remote-addr": f"{sender}:40000", "error": f"tls: {error}"})
    journals = {REPLAYING: [REPLAYED_MEMBER], OTHER_MEMBER: [], RECEIVER: [line]}
    assert unexpected_tls_errors(journals, [CLIENT]) == ([line] if is_reported else [])
