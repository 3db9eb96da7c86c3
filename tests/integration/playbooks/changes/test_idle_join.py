# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role rebuilds and starts a member that needs a snapshot, on a cluster without client traffic."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.integration.playbooks.deployment import deployed

pytestmark = [pytest.mark.slow, pytest.mark.expensive]

COMPACTING = {"snapshot-count": 100, "unsafe-no-fsync": True}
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
