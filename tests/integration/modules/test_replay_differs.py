# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests that a replay treats differently than the cluster did. Each shifts all later revisions."""

from __future__ import annotations

import shutil

import pytest

from etcd_testbed import Cluster, catalogue, releases
from etcd_testbed.gateway import Gateway
from etcd_testbed.writer import Writer
from tests.integration.modules.replays import from_archive, from_wal
from tests.integration.modules.test_point_in_time import save, wait_stored
from tests.integration.modules.workload import KEYS, Workload, put
from tests.support.ansible_playbook import ROOT
from tests.support.archives import ArchivingHost, collect_for
from tests.support.differences import one_of_each_minor


def archiving(cluster, folder):
    """Returns a client of the only member, its host, and a backup that has all keys."""
    (member,) = cluster.members
    client = Workload(member, 0)
    for key in KEYS:
        client.put(key)
    host = ArchivingHost(folder, cluster.connection, member.data_dir)
    host.archive()
    return client, host, host.newest_backup


def update_all(client):
    for key in KEYS * 3:
        client.update(key)


def diverge(client, version):
    """Returns the last entry that a replay applies as the member did."""
    index = client.member.status()["index"]
    if releases.numbers(version) < (3, 7):
        client.put_with_rejected_read()
    else:
        client.put_twice()
    return index


@pytest.mark.follows("replay_differs")
@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_a_difference_is_refused_with_the_last_verified_entry(version, tmp_path):
    with Cluster(1, version=version) as cluster:
        client, host, backup = archiving(cluster, tmp_path)
        update_all(client)
        last_equal = diverge(client, version)
        update_all(client)
        host.archive()

        for restore in (
            lambda **options: from_archive(backup, version, **options),
            lambda **options: from_wal(backup, version, cluster, **options),
        ):
            refused = restore()
            assert refused.run.refusal == "replay_differs"
            advised = restore(until=refused.advised_index)
            assert last_equal <= advised.run["verified_index"] == refused.advised_index
            assert advised.state == client.state_at(refused.advised_index)
            accepted = restore(accept=["replay_differs"])
            assert accepted.run.warnings
            assert accepted.state.keys != client.state.keys


@pytest.mark.parametrize("version", one_of_each_minor("3.6"))
def test_a_shift_of_one_revision_is_refused_under_load(version, tmp_path):
    with Cluster(1, version=version) as cluster:
        client, host, backup = archiving(cluster, tmp_path)

        def archive_under_load():
            with Writer(cluster, rate=500) as writer:
                for _run in range(3):
                    writer.wait_acknowledged(150)
                    host.archive()

        archive_under_load()
        equal = from_archive(backup, version)
        assert equal.run["verified_index"] == equal.last_index
        last_equal = diverge(client, version)
        archive_under_load()

        refused = from_archive(backup, version)
        assert refused.run.refusal == "replay_differs"
        assert refused.advised_index in (last_equal, last_equal + 1)


@pytest.mark.several_releases
def test_a_stored_checkpoint_still_verifies_its_replay(tmp_path):
    """A changed computation of a digest would refuse every archive that an earlier release has written."""
    stored = shutil.copytree(ROOT / "tests/unit/stored_formats/fixtures/checkpoint", tmp_path / "offsite")
    (backup,) = stored.glob("*.db")

    restored = from_archive(backup, catalogue.exact("3.6"))

    assert (restored.run["verified_index"], restored.last_index) == (21, 21)


@pytest.mark.several_releases
def test_a_request_that_only_the_older_release_permits_is_not_lost_in_an_upgrade(tmp_path):
    newer = catalogue.exact("3.5")
    with Cluster(1, version="3.5.16", auth=True, flags={"bcrypt_cost": 4}) as cluster:
        client, host, backup = archiving(cluster, tmp_path)
        for command in (
            "role add app",
            "role grant-permission app readwrite a/ --prefix",
            "user add app:password",
            "user grant-role app app",
        ):
            cluster.etcdctl(*command.split())
        lease = client.call("/lease/grant", {"TTL": 3600})["ID"]
        client.call("/kv/put", put("z/0", "root", lease=lease)["request_put"])
        token = client.member.gateway.authenticate("app", "password")
        as_app = Gateway(client.member.client_url, login=lambda _refused: token)
        as_app.call("/kv/txn", {"success": [put("a/leased", "app", lease=lease)]})
        update_all(client)
        host.archive()
        before_upgrade = client.state
        client.member.stop()
        client.member.install(newer)
        client.member.restart()
        host.archive()
        update_all(client)
        host.archive()

        assert from_wal(backup, newer, cluster).run.refusal == "replay_differs"
        assert from_archive(backup, newer).run.refusal == "replay_differs"
        assert from_archive(backup, "3.5.16").state.keys == before_upgrade.keys
        assert collect_for(backup, tmp_path / "bundle")["gap"]
        assert from_archive(host.newest_backup, newer).state.keys == client.state.keys


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_the_final_compaction_keeps_the_keys_that_the_last_transaction_has_recreated(version, tmp_path):
    with Cluster(1, version=version) as cluster:
        client = Workload(cluster.members[0], 0)
        for key in KEYS:
            client.put(key)
        backup = save(cluster, tmp_path / "backup.db")
        client.recreate()
        client.recreate()
        wait_stored(cluster)

        restored = from_wal(backup, version, cluster)

    assert restored.state == client.state
    assert not restored.run.warnings
