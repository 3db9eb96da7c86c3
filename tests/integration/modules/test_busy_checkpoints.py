# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checkpoints of a member that commits its database for each revoked lease."""

from __future__ import annotations

import contextlib
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.checkpoints import (
    read_changes,
    read_checkpoint,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import database_path

from etcd_testbed import Cluster
from tests.integration.modules.test_point_in_time import put_many, wait_stored
from tests.support.differences import one_of_each_minor

LEASES = 12_000
KEYS = 500


@pytest.mark.parametrize("version", one_of_each_minor("3.5"))
def test_no_checkpoint_is_lost_to_200_revocations_per_second(version):
    with Cluster(1, version=version, flags={"unsafe_no_fsync": True}) as cluster:
        path = database_path(str(cluster.leader.data_dir))
        is_done = threading.Event()

        def call_for_leases(request, pause, **fields):
            with contextlib.closing(cluster.gateway_of(cluster.leader.client_url, keeps_alive=True)) as gateway:
                for lease in range(LEASES, 0, -1):
                    gateway.call(request, {"ID": str(lease), **fields})
                    if is_done.wait(pause):
                        return

        call_for_leases("/lease/grant", 0, TTL=3600)
        put_many(cluster, "/app/", KEYS, "x" * 4000)
        wait_stored(cluster)
        quiet = read_checkpoint(path)
        versions = list(read_changes(path, 1, quiet).unpacked())
        with ThreadPoolExecutor() as pool:
            revoking = pool.submit(call_for_leases, "/lease/revoke", 0.004)
            try:
                checkpoints = [read_checkpoint(path) for _number in range(10)]
                changes = read_changes(path, 1, quiet)
            finally:
                is_done.set()
            revoking.result()

    assert (bool(quiet.leases), len(versions)) == (True, KEYS)
    assert None not in checkpoints
    assert {(checkpoint.revision, checkpoint.auth) for checkpoint in checkpoints} == {(quiet.revision, quiet.auth)}
    assert checkpoints[-1].index > quiet.index
    assert list(changes.unpacked()) == versions
