# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore after a return to a VM snapshot must give what the cluster had when it was lost."""

from __future__ import annotations

import shutil
import time

import pytest

from etcd_testbed import Cluster
from tests.integration.modules.replays import from_archive
from tests.integration.modules.test_point_in_time import put_many, save, wait_stored
from tests.integration.modules.workload import state_in
from tests.support.archives import ArchivingHost, collect_for


class Machines:
    """A cluster whose hosts upload to one directory, each with its own prefix."""

    def __init__(self, cluster, folder):
        self.cluster = cluster
        self.folder = folder
        self.offsite = folder / "offsite"
        self.offsite.mkdir()
        self.hosts = []
        for member in cluster.members:
            command = ["cp", "{path}", f"{self.offsite}/{member.name}-{{name}}"]
            connection = {**cluster.connection, "endpoints": [member.client_url]}
            self.hosts.append(ArchivingHost(folder / member.name, connection, member.data_dir, offsite_command=command))

    def back_up(self):
        """Runs each backup job, and returns the off-site copy of the first."""
        names = [host.back_up().name for host in self.hosts]
        return self.offsite / f"{self.cluster.members[0].name}-{names[0]}"

    def work(self, prefix, *counts):
        for number, count in enumerate(counts):
            put_many(self.cluster, f"{prefix}{number}-", count, prefix)
            self.hosts[number % len(self.hosts)].archive()

    def take_snapshots(self):
        wait_stored(self.cluster)
        for member, host in zip(self.cluster.members, self.hosts):
            member.copy_data()
            shutil.copytree(host.folder, host.folder.with_suffix(".snapshot"))

    def revert(self, with_jobs):
        for member in self.cluster.members:
            member.kill()
            member.roll_back()
        for host in self.hosts if with_jobs else ():
            shutil.rmtree(host.folder)
            host.folder.with_suffix(".snapshot").rename(host.folder)
        # A backup is named after its second, and must not replace the off-site copy of one that the host has lost.
        time.sleep(1)
        for member in self.cluster.members:
            member.restart(wait=False)
        self.cluster.wait_healthy()


@pytest.mark.parametrize(
    ("size", "with_jobs", "counts"),
    [
        pytest.param(1, True, (5, 5), id="whole host"),
        pytest.param(1, False, (10,), id="only the data"),
        pytest.param(3, True, (10, 20, 10), id="three hosts", marks=pytest.mark.expensive),
    ],
)
def test_restore_takes_the_history_that_the_cluster_has_continued(size, with_jobs, counts, tmp_path):
    with Cluster(size) as cluster:
        machines = Machines(cluster, tmp_path)
        backup = machines.back_up()
        machines.work("shared", 3)
        machines.take_snapshots()
        machines.work("abandoned", 4, 8, 10)
        machines.revert(with_jobs)
        machines.work("current", *counts)
        expected = state_in(save(cluster, tmp_path / "expected.db"))

    archive = collect_for(backup, tmp_path / "bundle")
    restored = from_archive(backup, cluster.version)

    assert (bool(archive["fork"]), archive["gap"]) == (True, "")
    assert (restored.state, restored.run["verified_index"]) == (expected, restored.last_index)


def test_backups_of_both_histories(tmp_path):
    with Cluster(1) as cluster:
        machines = Machines(cluster, tmp_path)
        machines.back_up()
        machines.work("shared", 3)
        machines.take_snapshots()
        machines.work("abandoned", 15)
        abandoned = machines.back_up()
        machines.work("abandoned later", 15)
        machines.revert(with_jobs=True)
        machines.work("current", 3)
        current = machines.back_up()
        machines.work("current later", 3)
        expected = state_in(save(cluster, tmp_path / "expected.db"))

    archive = collect_for(abandoned, tmp_path / "bundle")

    assert (archive["is_ambiguous"], archive["count"]) == (True, 0)
    assert collect_for(current, tmp_path / "bundle")["gap"] == ""
    assert from_archive(current, cluster.version).state == expected
