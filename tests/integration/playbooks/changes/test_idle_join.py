# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role rebuilds and starts a member that needs a snapshot, on a cluster without client traffic."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from etcd_testbed.filling import put_mebibyte
from tests.integration.playbooks.deployment import deployed
from tests.support.findings import findings_in
from tests.support.site import codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive]

COMPACTING = {"snapshot-count": 100, "unsafe-no-fsync": True}
SLOW_LINK = "INPUT -p tcp --dport 2380 -m hashlimit --hashlimit-above 200kb/s --hashlimit-name slow -j DROP"
REVISION = "etcdctl get key --write-out=fields | grep '\"Revision'"


def test_a_member_catches_up_without_a_write(tmp_path):
    with deployed(tmp_path, tls=False, settings=COMPACTING) as site:
        site.shell("n3", "systemctl stop etcd")
        site.shell("n1", "etcdctl --command-timeout=30s endpoint health")
        gateway = site.cluster.live[0].gateway
        with ThreadPoolExecutor(10) as writers:
            list(writers.map(lambda _: gateway.put("key", "value", 30), range(6000)))
        revision = site.shell("n1", REVISION)
        assert site.failures("deploy") == []
        site.shell("n2", "systemctl stop etcd && rm -r /var/lib/etcd/data/member")
        assert site.failures("replace", member="n2") == []
        assert set(site.on_all(REVISION).values()) == {revision}


def test_replace_continues_a_slow_transfer_without_restarting_the_member(tmp_path):
    with deployed(tmp_path, tls=False, settings=COMPACTING, capabilities=("NET_ADMIN",)) as site:
        gateway = site.cluster.live[0].gateway
        for number in range(12):
            put_mebibyte(gateway, f"large{number}/")
        with ThreadPoolExecutor(10) as writers:
            list(writers.map(lambda _: gateway.put("key", "value", 30), range(6000)))

        with site.firewall("n3", SLOW_LINK):
            assert codes(site.failures("replace", member="n3", wait_timeout=15)) == {"learner_not_ready"}
            pid = site.pids["n3"]
            assert "receiving_snapshot" in [finding["code"] for finding in findings_in(site.run("status"))]
            assert site.failures("replace", member="n3", wait_timeout=600, stall_timeout=10) == []

        assert site.pids["n3"] == pid
        assert len(set(site.on_all(REVISION).values())) == 1
