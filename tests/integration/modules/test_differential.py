# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a random workload, every restore equals the cluster or is refused.

QUORUM_ETCD_SEED selects the first seed, and QUORUM_ETCD_WORKLOADS the number of workloads for each cluster. With `-rP`,
each test prints its outcomes.
"""

from __future__ import annotations

import itertools
import os
from collections import Counter

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import raft_index_of
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import comparison

from etcd_testbed import Cluster, catalogue, releases
from tests.integration.modules.replays import from_archive, from_wal
from tests.integration.modules.workload import Workload
from tests.support.archives import ArchivingHost, collect_for
from tests.support.differences import one_of_each_minor

FIRST_SEED = int(os.environ.get("QUORUM_ETCD_SEED", "0"))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("QUORUM_ETCD_WORKLOADS", "1")))
REQUESTS = 60


class Experiment:
    """A cluster under a random workload, whose hosts take backups and upload increments to one directory."""

    def __init__(self, cluster, folder, seed):
        self.cluster = cluster
        self.version = cluster.version
        self.began_with_3_4 = cluster.minor == "3.4"
        self.client = Workload(cluster.members[-1], f"{seed} {cluster.version} {len(cluster.members)}")
        self.draw = self.client.draw
        self.others = self.client.watch(cluster.members[0])
        self.offsite = folder / "offsite"
        self.hosts = []
        # The first entry that the client's member has not applied as a replay does.
        self.diverges_at = None
        self.outcomes = Counter()
        self.offsite.mkdir()
        for member in cluster.members:
            # Each host has its own names for the backups.
            command = ["cp", "{path}", f"{self.offsite}/{member.name}-{{name}}"]
            connection = {**cluster.connection, "endpoints": [member.client_url]}
            self.hosts.append(ArchivingHost(folder / member.name, connection, member.data_dir, offsite_command=command))

    def run(self, diverges, upgrades):
        """Sends the requests, with the jobs and the two optional events at random moments."""
        self.client.put()
        self.archive()
        divergence, upgrade = sorted(self.draw.sample(range(REQUESTS), 2), reverse=len(self.hosts) > 1)
        for number in range(REQUESTS):
            self.client.send_any()
            if diverges and number == divergence:
                self.diverge()
            if upgrades and number == upgrade:
                self.upgrade()
            event = self.draw.random()
            if event < 0.1:
                self.archive([self.draw.choice(self.hosts)])
            elif event < 0.13 and not self.has_diverged_members:
                self.draw.choice(self.hosts).back_up()
        self.archive()

    def diverge(self):
        """Gives the client's member a state that its log does not determine, except in a 3.7 cluster of three."""
        index = self.client.member.status()["index"] + 1
        self.client.put_with_rejected_read()
        if releases.numbers(self.version) < (3, 7):
            self.diverges_at = index
        elif len(self.hosts) == 1:
            self.diverges_at = index + 1
            self.client.put_twice()

    @property
    def has_diverged_members(self):
        return bool(self.diverges_at and len(self.hosts) > 1)

    def archive(self, hosts=()):
        for host in hosts or self.hosts:
            # The job fails if it must wait for its next backup.
            host.archive(exit_code=None)

    def upgrade(self):
        later = [
            version
            for version in one_of_each_minor("3.4")
            if releases.numbers(version) > releases.numbers(self.version)
        ]
        # etcd 3.7 is the last minor version, so it gets another patch release.
        self.version = later[0] if later else f"{catalogue.minor(self.version)}.0"
        for member in self.cluster.members:
            member.stop()
            member.install(self.version)
            member.restart()
            self.cluster.wait_healthy()
            self.client.send_any()

    def restore_all(self):
        """Restores the oldest and the newest backup from both sources, to the end and to a random entry."""
        backups = sorted(self.offsite.glob("*.db"), key=lambda path: (raft_index_of(str(path)), path))
        for backup in dict.fromkeys((backups[0], backups[-1])):
            start = raft_index_of(str(backup))
            archive = collect_for(backup, self.offsite.with_name("bundle"))
            assert not archive["is_ambiguous"]
            if archive["gap"]:
                self.outcomes["archive: wal_incomplete"] += 1
            self.check(
                "archive",
                lambda until, path=backup: from_archive(path, self.version, until),
                start,
                archive["last_index"],
            )
            end = max(self.client.states)
            self.check("WAL", lambda until, path=backup: from_wal(path, self.version, self.cluster, until), start, end)

    def check(self, source, restore, start, end):
        for until in ["end", *([self.draw.randrange(start + 1, end)] if end > start + 1 else [])]:
            restored = restore(until)
            if restored.state:
                self.outcomes[f"{source}: {self.judge(restored, start)}"] += 1
                continue
            self.outcomes[f"{source}: refused with {restored.run.refusal}"] += 1
            assert self.diverges_at, restored.run
            if not self.has_diverged_members:
                advised = restore(restored.advised_index)
                assert advised.run.ok, advised.run
                assert self.judge(advised, start) == "verified and equal"

    def judge(self, restored, start):
        """Returns the outcome of a restore that was not refused. Raises AssertionError if it is wrong."""
        expected = self.client.state_at(restored.last_index)
        if self.began_with_3_4 and expected.revision == self.client.state_at(start).revision:
            # A backup of etcd 3.4 has the index of its last key, and the leases of the time when it was taken.
            expected = expected._replace(leases=restored.state.leases)
        is_verified = restored.run["verified_index"] == restored.last_index
        if restored.state == expected:
            return "verified and equal" if is_verified else "unverified and equal"
        if self.has_diverged_members and restored.last_index >= self.diverges_at:
            assert restored.state == self.others.state_at(restored.last_index)
            return "equal to the members that disagree with the client's"
        # Only a compaction of the entry's revision may leave a difference undetected.
        assert not is_verified, (restored, expected)
        assert self.client.compacted > expected.revision, (restored, expected)
        return "UNVERIFIED AND DIFFERENT"


def outcomes_of(version, size, seed, folder, diverges, upgrades):
    with Cluster(size, version=version, auth=seed % 2 == 1, timing="default", flags={"bcrypt_cost": 4}) as cluster:
        experiment = Experiment(cluster, folder, seed)
        experiment.run(diverges, upgrades)
        experiment.restore_all()
    return experiment.outcomes


def cases():
    """Four consecutive seeds have all combinations of authentication and divergence, and eight also of an upgrade."""
    for version, size, seed in itertools.product(one_of_each_minor("3.4"), (1, 3), SEEDS):
        variant = seed // 2 + size // 2 + 2 * (releases.numbers(version)[1] + 1)
        upgrades = variant % 4 > 1
        marks = [pytest.mark.several_releases] if upgrades else []
        yield pytest.param(version, size, seed, variant % 2 == 0, upgrades, marks=marks, id=f"{version}-{size}-{seed}")


@pytest.mark.parametrize(("version", "size", "seed", "diverges", "upgrades"), list(cases()))
def test_every_restore_equals_the_cluster_or_is_refused(version, size, seed, diverges, upgrades, tmp_path):
    outcomes = outcomes_of(version, size, seed, tmp_path, diverges, upgrades)

    print(*(f"outcome: {count} {name}" for name, count in outcomes.items()), sep="\n")
    assert outcomes.total() >= 2


@pytest.mark.parametrize("version", one_of_each_minor("3.6"))
def test_without_the_comparison_a_restore_differs(version, tmp_path, monkeypatch):
    monkeypatch.setattr(comparison.Original, "stops", lambda _self: [])

    with pytest.raises(AssertionError, match=r"Restored\("):
        outcomes_of(version, 1, 0, tmp_path, diverges=True, upgrades=False)
