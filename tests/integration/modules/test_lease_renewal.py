# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The maintenance modules keep the lease of their run."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.transport_endpoint import TransportEndpoint
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import Holder, Lease
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease import lease_file

from etcd_testbed import waiting

from .driver import run_main

pytestmark = pytest.mark.etcd(size=1)
HOLDER = Holder("ours", "controller", "user", "maintain", "play", "", 1, "", "", "")


@pytest.fixture
def lease(tmp_path):
    lease_file.update_lease(str(tmp_path), "etcd", lambda _found, now: Lease(HOLDER, 0.3, now))
    return {"name": "etcd", "run_id": "ours", "directory": str(tmp_path)}


@pytest.mark.parametrize("taken_over", [False, True])
def test_lease_outlasts_a_long_defragmentation(etcd_cluster, lease, monkeypatch, taken_over):
    def change(decide):
        return lease_file.update_lease(lease["directory"], "etcd", lambda found, _now: decide(found))

    def defragment(*_arguments, **_options):
        end = lease_file.now().uptime + 0.3
        waiting.until(
            "a renewal after the first TTL",
            lambda: None if change(lambda found: found).renewed_at.uptime > end else "none yet",
            waiting.DEADLINE_SECONDS,
        )
        if taken_over:
            change(lambda found: replace(found, holder=replace(HOLDER, run_id="theirs")))

    # Each physical compaction commits, which releases the pages that the previous one has freed.
    for value in ("x" * 500_000, "", "", ""):
        etcd_cluster.etcdctl("compact", "--physical", str(etcd_cluster.put("key", value)))
    monkeypatch.setattr(TransportEndpoint, "defragment", defragment)
    options = {"threshold": 0, "min_size": 0, "accept": ["would_stop_writes"], "lease": lease}
    run = run_main("etcd_defrag", {"endpoints": etcd_cluster.endpoints, **options})
    assert (len(run["done"]), run.refusal) == (1, "lease_lost" if taken_over else None)


@pytest.mark.follows("lease_lost")
def test_nothing_starts_without_the_lease(etcd_cluster, lease):
    for other in ({"run_id": "theirs"}, {"name": "missing"}):
        options = {"endpoints": etcd_cluster.endpoints, "state": "absent", "lease": {**lease, **other}}
        assert run_main("etcd_alarm", options).refusal == "lease_lost"
    assert run_main("etcd_alarm", {**options, "lease": lease}).ok
