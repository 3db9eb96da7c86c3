# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a member of a new cluster starts with, as our own readers read it. What etcd's own tool writes, and what etcd
makes of it, is in the integration tests.
"""

from __future__ import annotations

import tracemalloc

from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import (
    initial_snapshot,
    initial_wal,
    new_cluster,
    restored_cluster,
)
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.raft_log import read_wal
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.snapshot_file import (
    parse_snapshot_name,
    read_snapshot,
)
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.stored_members import members_in_v2
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.write_ahead_log import identity_of

URLS = {f"n{number}": [f"http://127.0.0.1:{number}2380"] for number in (1, 2, 3)}
CLUSTER = new_cluster(URLS, "tok")


def test_ids_are_those_that_etcd_gives():
    """As `etcdutl snapshot restore` of 3.5.34 prints them for these URLs and this token."""
    assert f"{CLUSTER.cluster_id:x}" == "f7d1d29ba4cd2368"
    assert [(member.name, f"{member.member_id:x}") for member in CLUSTER.members] == [
        ("n2", "117b9266988c4966"),
        ("n3", "ca7a34e16cff9c1b"),
        ("n1", "d622127685879b3c"),
    ]


def test_the_log_begins_with_all_members():
    log = initial_wal(CLUSTER, "n1")
    assert identity_of(log) == (CLUSTER.member("n1").member_id, CLUSTER.cluster_id)
    found = read_wal([("the log", [log])])
    assert (found.commit, found.last_index, found.snapshots) == (3, 3, ((0, 0), (1, 3)))
    assert [change.member.name for change in found.changes] == ["n2", "n3", "n1"]


def test_revocations_are_committed_and_take_little_more_memory_than_the_log():
    tracemalloc.start()
    try:
        log = initial_wal(CLUSTER, "n1", range(1, 2001))
        _current, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    found = read_wal([("the log", [log])])
    assert (found.commit, found.last_index) == (2003, 2003)
    assert peak < 2 * len(log)


def test_the_snapshot_names_all_members():
    name, content = initial_snapshot(CLUSTER)
    found = read_snapshot(content)
    assert parse_snapshot_name(name) == (found.term, found.index) == (1, 3)
    members = members_in_v2(found.v2_store)
    assert members
    assert {one.peer_urls for one in members.present.values()} == {tuple(urls) for urls in URLS.values()}


def test_another_snapshot_another_token_and_other_keys_make_another_cluster():
    made = [restored_cluster(URLS, *what) for what in (("a", "1f"), ("a", "2f"), ("b", "1f"), ("a", "1f", 0))]
    assert len({cluster.cluster_id for cluster in made}) == 4
    assert restored_cluster(URLS, "a", "1f") == made[0]
