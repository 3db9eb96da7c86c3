# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write availability during membership changes: etcd_member compared with the etcdctl steps in etcd's guide.

Each change uses a new cluster with etcd's default timeouts, while a writer puts 100 keys per second through all
endpoints. Versions, changes and operators are interleaved, so that machine load affects them equally.
"""

from __future__ import annotations

import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from etcd_testbed import Cluster
from etcd_testbed.writer import Report, Writer

from .figures import Target, print_targets
from .operators import OPERATORS, Baseline, MemberModule, Operator

WRITES_PER_SECOND = 100
SETTLE_SECONDS = 1.0
BASELINE_SECONDS = 3.0
MEDIAN_GAP_SECONDS = 0.15
ELECTION_SECONDS = 1.0


@dataclass(frozen=True)
class Change:
    """A membership change: the initial cluster, the number of joining hosts, the procedure and its operators."""

    name: str
    start: dict[str, Any]
    new_hosts: int
    apply: Callable[[Cluster, Operator], None]
    operators: tuple[type[Operator], ...] = OPERATORS


@dataclass(frozen=True)
class Sample:
    """One measurement of one change."""

    release: str
    change: str
    operator: str
    report: Report


def _change_nothing(_cluster: Cluster, _operator: Operator) -> None:
    time.sleep(BASELINE_SECONDS)


def _grow(cluster: Cluster, operator: Operator) -> None:
    for host in cluster.members[1:]:
        operator.join(host)


def _remove_follower(cluster: Cluster, operator: Operator) -> None:
    operator.remove(cluster.followers[0])


def _remove_leader(cluster: Cluster, operator: Operator) -> None:
    operator.remove(cluster.leader)


def _replace_dead(cluster: Cluster, operator: Operator) -> None:
    operator.remove(next(member for member in cluster.members if member.condition == "dead"))
    operator.join(cluster.members[-1])


CHANGES = (
    # The baseline: gaps caused by the machine alone.
    Change("nothing", {"size": 3}, 0, _change_nothing, (Baseline,)),
    Change("grow 1 to 2 to 3", {"size": 1}, 2, _grow),
    Change("remove a follower", {"size": 3}, 0, _remove_follower),
    Change("remove the leader", {"size": 3}, 0, _remove_leader),
    Change("replace a dead member", {"size": 3, "dead": 1}, 1, _replace_dead),
)


def measure(rounds: int, releases: Sequence[str]) -> tuple[list[Sample], list[Target]]:
    """Prints each sample, then a summary table."""
    samples = []
    total = rounds * len(releases) * sum(len(change.operators) for change in CHANGES)
    print(
        f"\nA writer puts {WRITES_PER_SECOND} keys a second while the membership changes: {total} changes, 2 to "
        "25 s each\n"
    )
    for sample in _samples(rounds, releases):
        samples.append(sample)
        print(
            f"{len(samples):3}/{total} etcd {sample.release:7} {sample.change:22} {sample.operator:17} "
            f"{_summary(sample.report)}",
            flush=True,
        )
    _print_table(samples)
    targets = _targets(samples)
    print_targets(targets)
    return samples, targets


def _samples(rounds: int, releases: Sequence[str]) -> Iterator[Sample]:
    for _ in range(rounds):
        for release in releases:
            for change in CHANGES:
                for operator in change.operators:
                    yield Sample(release, change.name, operator.name, _once(release, change, operator))


def _once(release: str, change: Change, make_operator: Callable[[Cluster], Operator]) -> Report:
    with Cluster(version=release, timing="default", **change.start) as cluster:
        for _ in range(change.new_hosts):
            cluster.spare()
        endpoints = [member.client_url for member in cluster.members]
        cluster.wait_settled()
        with make_operator(cluster) as operator, Writer(cluster, rate=WRITES_PER_SECOND, endpoints=endpoints) as writer:
            time.sleep(SETTLE_SECONDS)
            change.apply(cluster, operator)
            time.sleep(SETTLE_SECONDS)
            return writer.stop()


def _summary(report: Report) -> str:
    return f"{report.failed:4} failed, {report.lost} lost, gap {report.longest_gap * 1000:5.0f} ms"


def reports_for(samples: Sequence[Sample], release: str, change: str, operator: str) -> list[Report]:
    """The reports of one combination."""
    return [
        sample.report
        for sample in samples
        if (sample.release, sample.change, sample.operator) == (release, change, operator)
    ]


def _print_table(samples: Sequence[Sample]) -> None:
    print(f"\n{'longest time without an acknowledged write, ms':50}{'median':>8}{'min':>7}{'max':>7}{'failed':>8}")
    for release in dict.fromkeys(sample.release for sample in samples):
        print(f"\netcd {release}")
        for change in CHANGES:
            for operator in change.operators:
                reports = reports_for(samples, release, change.name, operator.name)
                print(f"  {change.name:28}{operator.name:18}  {_row(reports)}")


def _row(reports: Sequence[Report]) -> str:
    gaps = [report.longest_gap * 1000 for report in reports]
    failed = statistics.median(report.failed for report in reports)
    return f"{statistics.median(gaps):8.0f}{min(gaps):7.0f}{max(gaps):7.0f}{failed:8.0f}"


def _targets(samples: Sequence[Sample]) -> list[Target]:
    ours = [sample for sample in samples if sample.operator == MemberModule.name]
    medians = [
        statistics.median(report.longest_gap for report in reports_for(ours, release, change, MemberModule.name))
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
