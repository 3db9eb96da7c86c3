# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All traffic uses TLS, and the migration lost no write."""

from __future__ import annotations

import os
from pathlib import Path

from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = ["test_no_acknowledged_write_is_lost", "test_write_gaps_are_reported"]

# Bootstrap, installing certificates, enabling peer TLS, and disabling plaintext.
STARTS = 4


def test_members_advertise_only_https_urls(node):
    for member in node.members():
        assert all(url.startswith("https://") for url in [*member["peerURLs"], *member["clientURLs"]]), member


def test_plaintext_requests_are_rejected(node):
    for port in (2379, 2380):
        url = f"http://{node.variables['etcd_address']}:{port}/version"
        response = node.host.run(f"python3 -c \"import urllib.request; urllib.request.urlopen('{url}', timeout=5)\"")
        assert response.rc != 0
        assert any(text in response.stderr for text in ("Connection reset", "RemoteDisconnected", "HTTP Error 400")), (
            response.stderr
        )


def test_ca_keys_are_encrypted():
    directory = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"]) / "lab" / "ca"
    keys = {str(path.relative_to(directory)): path.read_text() for path in directory.rglob("*.key")}
    assert set(keys) == {"ca.key", "peer-ca.key"}
    assert all(text.startswith("-----BEGIN ENCRYPTED PRIVATE KEY-----") for text in keys.values())


def test_member_starts_once_per_stage(node):
    started = node.host.check_output("journalctl --no-pager --unit etcd | grep --count 'Started etcd.service'")
    assert int(started) == STARTS
