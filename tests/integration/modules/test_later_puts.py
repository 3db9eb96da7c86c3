# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The WAL of a real member shows which selected keys were put after a backup and then deleted."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_replay_search
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.outline import outline_of, save_outline

from etcd_testbed import Cluster, waiting
from tests.integration.modules.driver import call_function
from tests.integration.modules.test_key_restore import counts, plan, put, stored, write
from tests.integration.modules.test_point_in_time import choose, put_many, replay, save, wait_stored
from tests.support.differences import one_of_each_minor
from tests.support.log_sources import log_source


def lost_puts(cluster, backup):
    """Searches with the outline of the backup, as for a file on the controller."""
    wait_stored(cluster)
    outline = backup.with_name("outline.json")
    outline.unlink(missing_ok=True)
    save_outline(outline_of(str(backup), ["/app/*"]), str(outline))
    last_index = choose(backup, cluster.members).last_index
    entries = {"log": log_source(cluster.leader.data_dir), "last_index": last_index, "committed": last_index}
    run = call_function(member_replay_search.search, staging=outline, patterns=["/app/*"], **entries)
    assert run.ok, run
    return run["found"]["lost_puts"]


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
        assert (lost["keys"]["count"], lost["left"]["count"]) == (10, 0)

        _run, replayed = replay(cluster, backup, cluster.leader, lost["until"], only_keys=True)
        write(cluster, plan(cluster, backup, database=replayed)[1])
        assert (stored(cluster), lost_puts(cluster, backup)) == (expected, None)
