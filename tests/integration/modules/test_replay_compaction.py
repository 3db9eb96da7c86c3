# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of a replay must not be larger than the keys in it require."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import read_database_file

from etcd_testbed import Cluster, releases
from tests.integration.modules.driver import run_main
from tests.integration.modules.test_point_in_time import contents, put_many, replay_to_end, save, zero_database
from tests.support.differences import one_of_each_minor

KEYS = 10
VALUE = "v" * 50_000
LIVE_BYTES = KEYS * len(VALUE)


def rewrite_and_compact(cluster):
    """Writes ten times the size of the keys, and returns the compacted revision."""
    for _round in range(10):
        put_many(cluster, "key", KEYS, VALUE)
    revision = cluster.revision()
    cluster.etcdctl("compaction", "--physical", str(revision))
    return revision


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
@pytest.mark.parametrize("ends_with_compaction", [False, True])
def test_a_replayed_backup_has_only_its_current_keys(version, ends_with_compaction, tmp_path):
    with Cluster(1, version=version, auth=True, flags={"bcrypt_cost": 4}) as cluster:
        lease = cluster.etcdctl("lease", "grant", "3600").split()[1]
        cluster.etcdctl("put", "leased", "value", "--lease", lease)
        backup = save(cluster, tmp_path / "backup.db")
        rewrite_and_compact(cluster)
        put_many(cluster, "key", KEYS, VALUE)
        cluster.etcdctl("del", "key0")
        if ends_with_compaction:
            cluster.etcdctl("compaction", "--physical", str(cluster.revision()))
        expected = save(cluster, tmp_path / "expected.db")

        run, result = replay_to_end(cluster, backup, cluster.members, harmless_size=2**30)

    assert not run.json.get("warnings")
    assert contents(result) == contents(expected)
    assert result.stat().st_size < 1.5 * LIVE_BYTES < expected.stat().st_size
    assert read_database_file(str(result)).members == read_database_file(str(backup)).members


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_a_few_free_pages_are_dropped_only_near_the_quota(version, tmp_path):
    with Cluster(1, version=version) as cluster:
        put_many(cluster, "key", 20 * KEYS, VALUE)
        # The number of free pages depends on how etcd has batched the writes.
        cluster.etcdctl("defrag")
        backup = save(cluster, tmp_path / "backup.db")
        cluster.etcdctl("del", "key0")
        expected = save(cluster, tmp_path / "expected.db")
        sizes = []
        for harmless_size in (0, 2**30):
            run, result = replay_to_end(cluster, backup, cluster.members, harmless_size=harmless_size)
            snapshot = read_snapshot(str(result))
            assert (contents(result), run["contents"]["key_count"]) == (contents(expected), 20 * KEYS - 1)
            assert (snapshot.compacted_revision, run.json.get("warnings")) == (snapshot.revision, None)
            sizes.append(snapshot.size)
            result.unlink()

    assert sizes[0] < sizes[1]


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_the_pages_that_the_last_commit_has_freed_count_as_free(version, tmp_path):
    with Cluster(1, version=version) as cluster:
        put_many(cluster, "key", 20 * KEYS, VALUE)
        backup = save(cluster, tmp_path / "backup.db")
        put_many(cluster, "key", 20 * KEYS, VALUE)
        _run, result = replay_to_end(cluster, backup, cluster.members, harmless_size=2**30)

    assert result.stat().st_size < 1.5 * 20 * LIVE_BYTES


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_a_recovered_database_keeps_only_the_history_that_the_member_had(version, tmp_path):
    with Cluster(1, version=version) as cluster:
        (member,) = cluster.members
        compacted = rewrite_and_compact(cluster)
        cluster.put("key0", "later")
        expected = save(cluster, tmp_path / "expected.db")
        member.stop()
        zero_database(member)
        result = tmp_path / "recovered.db"
        arguments = {"data_dir": str(member.data_dir), "dest": str(result), "program": str(releases.find(version).etcd)}
        assert run_main("etcd_data_dir_snapshot", arguments).changed

    snapshot = read_snapshot(str(result))
    assert snapshot.compacted_revision == compacted < snapshot.revision
    assert contents(result) == contents(expected)
    assert snapshot.size < 1.5 * LIVE_BYTES
