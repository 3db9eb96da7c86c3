# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client on a member's host, from no TLS to provided certificates."""

from __future__ import annotations

import shlex

import pytest

from tests.integration.playbooks.deployment import deployed

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

CLIENTS = [{"name": "app", "hosts": "n1", "dest": "/etc/app"}]
TLS = {"tls": True, "allow_plaintext": False}
WRITE = "set -a; . /etc/app/client.env; etcdctl put a b >/dev/null 2>&1 && echo $ETCDCTL_ENDPOINTS"


def test_a_client_follows_the_migration_and_brings_its_own_certificate(tmp_path):
    with deployed(tmp_path, tls=False, names=["n1"], clients=CLIENTS) as deployment:

        def on_client(command):
            return deployment.shell("n1", command)

        assert (on_client("ls -A /etc/app"), on_client(WRITE).count("http://")) == ("client.env", 1)

        assert deployment.failures("migrate_tls", **TLS) == []
        assert on_client("ls -A /etc/app").split() == ["ca.crt", "client.env"]
        assert ["app on n1" in failure["msg"] for failure in deployment.failures("check", **TLS)] == [True]

        files = deployment.certificates
        for name, path in (("client.crt", files.client), ("client.key", files.client_key)):
            on_client(f"printf %s {shlex.quote(path.read_text())} > /etc/app/{name}")
        assert on_client(WRITE).count("https://") == 1
        (failure,) = deployment.failures("check", **TLS)
        assert [one["code"] for one in failure["findings"] if one["severity"] == "failure"] == ["tls_disabled"]
