# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The time and the write availability of membership playbooks: etcd_member compared with etcdctl tasks.

Each change is one run of ansible-playbook on a new cluster with etcd's default timeouts, while a writer puts 100 keys
per second through all endpoints. Versions, changes and operators are interleaved, so that machine load affects them
equally.
"""

from __future__ import annotations

import json
import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from etcd_testbed import Cluster, Member, releases
from etcd_testbed.session import current
from etcd_testbed.writer import Report, Writer
from tests.support.ansible_playbook import TaskEnded, run
from tools.demo.hosts import Hosts

from .figures import Target, print_targets
from .operators import BASELINE, CAREFUL_ETCDCTL, MODULE, OPERATORS, Operator

WRITES_PER_SECOND = 100
SETTLE_SECONDS = 1.0
BASELINE_SECONDS = 3.0
MEDIAN_GAP_SECONDS = 0.15
ELECTION_SECONDS = 1.0
STALLED_START_SECONDS = 7.0
"""etcd often loses a new member's first proposal, whatever has added the member, and retries it after this time."""


@dataclass(frozen=True)
class Change:
    """A membership change: the initial cluster, the number of hosts that join, and the member that leaves first.

    `time_ratio` is the target for the playbook's time, relative to that of careful etcdctl tasks.
    """

    name: str
    start: dict[str, Any]
    new_hosts: int = 0
    leaving: Callable[[Cluster], Member] | None = None
    time_ratio: float | None = None
    operators: tuple[Operator, ...] = OPERATORS


@dataclass(frozen=True)
class Sample:
    """One measurement of one change."""

    release: str
    change: str
    operator: str
    report: Report
    seconds: float
    tasks: Sequence[TaskEnded]

    @property
    def stalls(self) -> tuple[bool, ...]:
        """Whether each start of etcd has stalled."""
        return tuple(task.seconds >= STALLED_START_SECONDS for task in self.tasks if task.name.startswith("Start etcd"))


def _dead_member(cluster: Cluster) -> Member:
    return next(member for member in cluster.members if member.condition == "dead")


CHANGES = (
    # The baseline: gaps caused by the machine alone.
    Change("nothing", {"size": 3}, operators=(BASELINE,)),
    Change("grow 1 to 2 to 3", {"size": 1}, new_hosts=2, time_ratio=1.0),
    Change("remove a follower", {"size": 3}, leaving=lambda cluster: cluster.followers[0]),
    Change("remove the leader", {"size": 3}, leaving=lambda cluster: cluster.leader, time_ratio=0.8),
    Change("replace a dead member", {"size": 3, "dead": 1}, new_hosts=1, leaving=_dead_member, time_ratio=1.0),
)


def measure(rounds: int, versions: Sequence[str], profile: bool) -> tuple[list[Sample], list[Target]]:
    """Prints each sample, then a summary table. `profile` adds the time of each task."""
    samples = []
    total = rounds * len(versions) * sum(len(change.operators) for change in CHANGES)
    print(
        f"\nA writer puts {WRITES_PER_SECOND} keys a second while the membership changes: {total} changes, 2 to "
        "25 s each\n"
    )
    for sample in _samples(rounds, versions):
        samples.append(sample)
        print(
            f"{len(samples):3}/{total} etcd {sample.release:7} {sample.change:22} {sample.operator:17} "
            f"{sample.seconds:5.1f} s {_summary(sample.report)}",
            flush=True,
        )
        if profile:
            _print_tasks(sample)
    _print_table(samples)
    targets = [*_availability_targets(samples), *_time_targets(samples)]
    print_targets(targets)
    return samples, targets


def _samples(rounds: int, versions: Sequence[str]) -> Iterator[Sample]:
    for _ in range(rounds):
        for release in versions:
            for change in CHANGES:
                for operator in change.operators:
                    yield _once(release, change, operator)


def _once(release: str, change: Change, operator: Operator) -> Sample:
    """Makes the change on a new cluster. Raises RuntimeError unless it ends with the expected voting members."""
    with Cluster(version=release, timing="default", **change.start) as cluster:
        leaving = change.leaving(cluster) if change.leaving else None
        joining = [cluster.spare() for _ in range(change.new_hosts)]
        endpoints = [member.client_url for member in cluster.members]
        directory = current().new_directory()
        arguments = _playbook_arguments(cluster, release, operator, leaving, joining)
        cluster.wait_settled()
        hosts = Hosts(cluster.members, directory)
        with hosts, Writer(cluster, rate=WRITES_PER_SECOND, endpoints=endpoints) as writer:
            time.sleep(SETTLE_SECONDS)
            began = time.monotonic()
            tasks = run(["-i", str(hosts.inventory), *arguments], directory) if leaving or joining else []
            seconds = time.monotonic() - began
            time.sleep(SETTLE_SECONDS if tasks else BASELINE_SECONDS)
            report = writer.stop()
        failures = [task.result.get("msg") for task in tasks if task.outcome not in ("ok", "skipped")]
        voters = {record["name"] for record in cluster.member_list() if not record["isLearner"]}
        if failures or voters != {member.name for member in cluster.members if member is not leaving}:
            raise RuntimeError(f"{operator.name} did not {change.name}: {failures or voters}")
    return Sample(release, change.name, operator.name, report, seconds, tasks)


def _playbook_arguments(
    cluster: Cluster, release: str, operator: Operator, leaving: Member | None, joining: Sequence[Member]
) -> list[str]:
    """Returns the arguments of the run that removes one member and adds others. etcdctl gets only working endpoints."""
    variables = {
        "member": leaving.name if leaving else "",
        "etcdctl": str(releases.find(release).etcdctl),
        "running": {member.name: member.client_url for member in cluster.live},
        "is_careful": operator.is_careful,
    }
    playbooks = [name for name, is_needed in (("remove.yml", leaving), ("join.yml", joining)) if is_needed]
    limit = ",".join(("localhost", *(host.name for host in joining)))
    return [*(str(operator.playbooks / name) for name in playbooks), "--limit", limit, "-e", json.dumps(variables)]


def _print_tasks(sample: Sample) -> None:
    for task in sample.tasks:
        waits = "".join(f"; waited {wait['seconds']} s ({wait['code']})" for wait in task.result.get("waits", ()))
        print(f"{task.seconds:14.2f} s  {task.name}{waits}")


def _summary(report: Report) -> str:
    return f"{report.failed:4} failed, {report.lost} lost, gap {report.longest_gap * 1000:5.0f} ms"


def samples_for(samples: Sequence[Sample], release: str, change: str, operator: str) -> list[Sample]:
    """The samples of one combination."""
    return [
        sample for sample in samples if (sample.release, sample.change, sample.operator) == (release, change, operator)
    ]


def reports_for(samples: Sequence[Sample], release: str, change: str, operator: str) -> list[Report]:
    return [sample.report for sample in samples_for(samples, release, change, operator)]


def _print_table(samples: Sequence[Sample]) -> None:
    print(f"\n{'':44}{'playbook, s':^22}{'longest pause, ms':^22}")
    print(f"{'':44}" + f"{'median':>8}{'min':>7}{'max':>7}" * 2 + f"{'failed':>8}{'stalls':>8}")
    for release in dict.fromkeys(sample.release for sample in samples):
        print(f"\netcd {release}")
        for change in CHANGES:
            for operator in change.operators:
                row = _row(samples_for(samples, release, change.name, operator.name))
                print(f"  {change.name:24}{operator.name:18}{row}")


def _row(samples: Sequence[Sample]) -> str:
    times = [sample.seconds for sample in samples]
    gaps = [sample.report.longest_gap * 1000 for sample in samples]
    failed = statistics.median(sample.report.failed for sample in samples)
    stalls = sum(any(sample.stalls) for sample in samples)
    return (
        f"{statistics.median(times):8.2f}{min(times):7.2f}{max(times):7.2f}"
        f"{statistics.median(gaps):8.0f}{min(gaps):7.0f}{max(gaps):7.0f}{failed:8.0f}{stalls:8}"
    )


def comparable_times(ours: Sequence[Sample], theirs: Sequence[Sample]) -> tuple[list[float], list[float]]:
    """Returns the times of both sides' runs with the same stalls, which are random and would decide a median.

    It takes the most frequent stalls that both sides have, or all runs if they have none in common.
    """
    shared = {sample.stalls for sample in ours} & {sample.stalls for sample in theirs}
    frequent = statistics.multimode(sample.stalls for sample in (*ours, *theirs) if sample.stalls in shared)[:1]
    first, second = ([one.seconds for one in side if not frequent or one.stalls in frequent] for side in (ours, theirs))
    return first, second


def _time_targets(samples: Sequence[Sample]) -> Iterator[Target]:
    for release in dict.fromkeys(sample.release for sample in samples):
        for change in CHANGES:
            if change.time_ratio is None:
                continue
            sides = (samples_for(samples, release, change.name, one.name) for one in (MODULE, CAREFUL_ETCDCTL))
            ours, theirs = map(statistics.median, comparable_times(*sides))
            name = f"{change.name} on {release}, {ours:.1f} s against {theirs:.1f} s with the same stalls"
            yield Target(name, change.time_ratio, ours / theirs, "times")


def _availability_targets(samples: Sequence[Sample]) -> list[Target]:
    ours = [sample for sample in samples if sample.operator == MODULE.name]
    medians = [
        statistics.median(report.longest_gap for report in reports_for(ours, release, change, MODULE.name))
        for release, change in dict.fromkeys((sample.release, sample.change) for sample in ours)
    ]
    return [
        Target(
            "acknowledged writes lost, all operators",
            0,
            sum(sample.report.lost for sample in samples),
            "writes",
        ),
        Target("writes failed with quorum.etcd, all runs", 0, sum(sample.report.failed for sample in ours), "writes"),
        Target("longest gap with quorum.etcd, the worst median", MEDIAN_GAP_SECONDS, max(medians), "s"),
        Target(
            "longest gap with quorum.etcd, the worst run",
            ELECTION_SECONDS,
            max(sample.report.longest_gap for sample in ours),
            "s",
        ),
    ]
