# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a power cut, the only database is older than its raft snapshot, and its unit keeps failing."""

from __future__ import annotations

import re

import pytest

from tests.integration.playbooks.client_site import client, client_site
from tests.integration.playbooks.incidents import MEMBER, fails_after
from tests.support import findings

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

WRITE = "for number in $(seq {} {}); do client app put /app/key$number x; done"


def test_recover_returns_every_key(tmp_path):
    variables = {"clients": [client("app")], "root_password": "root-secret", "settings": {"snapshot-count": 20}}
    with client_site(tmp_path, ["n1"], client_hosts=["c1"], **variables) as site:
        site.play("deploy")
        site.add_neighbor("n1")
        site.shell("c1", WRITE.format(1, 26))
        site.shell("n1", f"systemctl stop etcd && cp {MEMBER}/snap/db /root/db && systemctl start etcd")
        site.shell("c1", WRITE.format(27, 71))
        site.shell("n1", fails_after(f"cp /root/db {MEMBER}/snap/db"))

        cause = findings.failures_in(site.run("status", exit_code=2))[0]
        assert (cause["code"], "quorum.etcd.recover" in cause["next_step"]) == ("data_damaged", True), cause
        refusal = site.failure("recover")["refusal"]
        assert refusal["code"] == "recovery_unconfirmed"
        options = re.findall(r"(-e) (\S+)", refusal["next_step"])[0]
        site.play("recover", *options)

        assert len(site.shell("c1", "client app get --prefix --keys-only /app/key").split()) == 71
