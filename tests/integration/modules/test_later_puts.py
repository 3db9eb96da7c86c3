# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The WAL of a real member shows which selected keys were put after a backup and then deleted."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.later_puts import Present, best_state, missing_keys
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Selection
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.sources import Extent, Source
from ansible_collections.quorum.etcd.plugins.module_utils._formats.spill import SpilledPartitions
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_replay_search
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.sources import add_saved_writes, read_history
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.history_check import read_ending

from etcd_testbed import Cluster, waiting
from tests.integration.modules.driver import call_function
from tests.integration.modules.test_key_restore import counts, plan, put, stored, write
from tests.integration.modules.test_point_in_time import choose, put_many, replay, save, wait_stored
from tests.support.differences import one_of_each_minor
from tests.support.log_sources import log_source


def lost_puts(cluster, backup):
    """Returns the state with the lost puts, or None if there are none."""
    wait_stored(cluster)
    saved = backup.with_name("writes")
    saved.unlink(missing_ok=True)
    start = read_ending(str(backup)).raft_index
    entries = {"start": start, "committed": choose(backup, cluster.members).last_index}
    log = log_source(cluster.leader.data_dir)
    run = call_function(member_replay_search.save_writes, log=log, staging=saved, patterns=["/app/*"], **entries)
    assert run.ok, run
    history = read_history(str(backup), Selection(["/app/*"]))
    source = Source(history.selection, Extent("", "", start, start), SpilledPartitions(), history)
    add_saved_writes(source, str(saved))
    missing = dict(missing_keys(history, [source], Present(source, lambda lease: lease not in source.revoked_leases)))
    return best_state([source], missing) if any(key.is_lost for key in missing.values()) else None


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_only_puts_that_a_replay_brings_back_are_lost(version, tmp_path):
    with Cluster(1, version=version, flags={"unsafe_no_fsync": True}) as cluster:
        put_many(cluster, "/app/", 5, "saved")
        backup = save(cluster, tmp_path / "backup.db")
        put(cluster, b"/app/session", b"expires", int(cluster.leader.gateway.call("/lease/grant", {"TTL": 2})["ID"]))
        waiting.until("the expiry", lambda: "the key exists" if b"/app/session" in stored(cluster) else None)
        cluster.etcdctl("del", "--prefix", "/app/")
        assert lost_puts(cluster, backup) is None

        assert counts(write(cluster, plan(cluster, backup)[1])) == {"create": 5}
        cluster.etcdctl("del", "--prefix", "/app/")
        assert lost_puts(cluster, backup) is None

        put_many(cluster, "/app/", 10, "later")
        expected = stored(cluster)
        cluster.etcdctl("del", "--prefix", "/app/")
        lost = lost_puts(cluster, backup)
        assert len(lost.keys) == 10

        _run, replayed = replay(cluster, backup, cluster.leader, lost.position, only_keys=True)
        write(cluster, plan(cluster, backup, database=replayed)[1])
        assert (stored(cluster), lost_puts(cluster, backup)) == (expected, None)
