# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.robustness mirror`: cluster B follows A, while A replaces all its members and B loses one."""

from __future__ import annotations

import argparse
import hashlib
import sys
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from random import SystemRandom

from etcd_testbed import Cluster, Member, ReleaseMissing, waiting
from etcd_testbed.backend import BackendUnavailable
from tests.integration.modules.driver import ensure, join
from tests.robustness.traffic import Traffic, Violation, check

from .mirror import Mirror, contents

OPERATIONS_BETWEEN_CHANGES = 50
"""The number of acknowledged operations to wait for between two changes to a cluster."""
OPERATIONS_SECONDS = 30.0
ROW = "{:10}{:>22}{:>22}"


class PieceMissing(Exception):
    """A cluster cannot run on this machine. The message says, per cluster, what is missing and how to get it."""


@dataclass(frozen=True)
class Side:
    """The name, etcd version and backend of one of the two clusters."""

    name: str
    release: str | None = None
    backend: str = "processes"

    def cluster(self) -> Cluster:
        """Returns a three-member cluster that is not started yet."""
        # The strict check refuses changes for five seconds after each start, and is tested elsewhere.
        return Cluster(3, version=self.release, backend=self.backend, strict=False)


def clusters_of(sides: Iterable[Side]) -> list[Cluster]:
    """Returns an unstarted cluster for each side. Raises PieceMissing with the missing prerequisites of all sides."""
    clusters, missing = [], []
    for side in sides:
        try:
            clusters.append(side.cluster())
        except (ReleaseMissing, BackendUnavailable) as problem:
            missing.append(f"cluster {side.name}: {problem}")
    if missing:
        for cluster in clusters:
            cluster.close()
        raise PieceMissing("\n".join(missing))
    return clusters


@dataclass(frozen=True)
class Contents:
    """A summary of a cluster's final members and data."""

    members: tuple[str, ...]
    """The names of the running members."""
    keys: int
    digest: str
    """A hash of all keys and values."""

    @classmethod
    def of(cls, cluster: Cluster) -> Contents:
        entries = sorted(contents(cluster))
        running = {member.peer_url: member.name for member in cluster.live}
        members = (running.get(record["peerURLs"][0]) for record in cluster.member_list())
        return cls(
            tuple(sorted(filter(None, members))), len(entries), hashlib.sha256(repr(entries).encode()).hexdigest()[:16]
        )


@dataclass(frozen=True)
class Result:
    """The result of mirroring one cluster to another."""

    source: Contents
    target: Contents
    copied: int
    """The number of keys in the initial copy."""
    followed: int
    """The number of changes replicated after the initial copy."""
    violations: tuple[Violation, ...]
    """The incorrect responses that clients of the source received."""

    @property
    def is_good(self) -> bool:
        return self._contents_match and not self.violations

    @property
    def _contents_match(self) -> bool:
        return (self.source.keys, self.source.digest) == (self.target.keys, self.target.digest)

    def __str__(self) -> str:
        sides = (self.source, self.target)
        rows = (
            ("", "A", "B"),
            ("members", *(" ".join(side.members) for side in sides)),
            ("keys", *(side.keys for side in sides)),
            ("contents", *(side.digest for side in sides)),
        )
        verdict = "Both have the same" if self._contents_match else "FAILED: the contents differ"
        return "\n".join(
            [
                *(ROW.format(*row).rstrip() for row in rows),
                "",
                f"{verdict}, after a copy of {self.copied} keys and {self.followed} changes since.",
                *(f"FAILED: {violation}" for violation in self.violations),
            ]
        )


def run_side_by_side(source: Cluster, target: Cluster, seed: int, tell: Callable[[str], None]) -> Result:
    """Mirrors the source while all of its members are replaced and the target loses its leader.

    Both clusters must be running, and the target must be empty. `tell` receives progress messages.
    """
    with Traffic(source, drivers=2, seed=seed) as traffic:
        _wait_acknowledged(traffic)
        revision = source.revision()
        copied = Mirror(source, target).copy(revision)
        tell(f"B has a copy of A at revision {revision}: {copied} keys")
        first, *others = [source.leader, *source.followers]
        with Mirror(source, target) as mirror:
            _replace(source, first, tell)
            _wait_acknowledged(traffic)
            lost = target.leader
            lost.kill()
            tell(f"B: {lost.name}, its leader, is lost")
            _wait_acknowledged(traffic)
        followed = mirror.changes
        tell(f"the mirror ended after {followed} changes; another one goes on at revision {mirror.revision}")
        with Mirror(source, target) as mirror:
            for member in others:
                _replace(source, member, tell)
                _wait_acknowledged(traffic)
            history = traffic.stop()
            mirror.finish(source.revision())
        followed += mirror.changes
    return Result(Contents.of(source), Contents.of(target), copied, followed, tuple(check(history)))


def _replace(cluster: Cluster, member: Member, tell: Callable[[str], None]) -> None:
    """Replaces a member with the etcd_member module, as an operator would."""
    newcomer = join(cluster)
    removed = ensure(cluster, member, state="absent")
    assert removed.ok, removed
    member.kill()
    tell(f"A: {newcomer.name} has replaced {member.name}")


def _wait_acknowledged(traffic: Traffic) -> None:
    goal = traffic.acknowledged + OPERATIONS_BETWEEN_CHANGES
    waiting.until(
        f"{OPERATIONS_BETWEEN_CHANGES} operations",
        lambda: None if traffic.acknowledged >= goal else f"{goal - traffic.acknowledged} are missing",
        OPERATIONS_SECONDS,
    )


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--seed", type=int, default=SystemRandom().randrange(10**6))
    for side in ("a", "b"):
        parser.add_argument(f"--release-{side}", help="the newest here otherwise")
        parser.add_argument(f"--backend-{side}", choices=("processes", "docker"), default="processes")
    parser.set_defaults(act=run)


def run(arguments: argparse.Namespace) -> int:
    began = time.monotonic()

    def print_progress(line: str) -> None:
        print(f"{time.monotonic() - began:5.1f} s  {line}", flush=True)

    sides = (Side("A", arguments.release_a, arguments.backend_a), Side("B", arguments.release_b, arguments.backend_b))
    try:
        source, target = clusters_of(sides)
    except PieceMissing as missing:
        print(missing, file=sys.stderr)
        return 2
    print(f"seed {arguments.seed}: A is etcd {source.version}, B is etcd {target.version}", flush=True)
    with source, target:
        result = run_side_by_side(source, target, arguments.seed, print_progress)
    print(f"\n{result}")
    return 0 if result.is_good else 1
