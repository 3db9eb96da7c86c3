# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how a function's time and memory grow with the WAL, and with the number of restored keys."""

from __future__ import annotations

import itertools
import statistics
import tempfile
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple

from etcd_testbed import Cluster, releases
from etcd_testbed.gateway import Gateway, encoded
from tests.support.log_sources import log_source
from tests.support.peak_memory import ROOT, Measured, run_measured

from .backup_site import VALUE, delete_prefix, put_later_keys
from .figures import Target
from .functions import measure_function
from .restore import KEYS_PER_TRANSACTION, TIMEOUT, VERSION

COUNTS = (10_000, 100_000)
MAX_GROWTH = 12
# It should be 1. The rest allows for noise.
MAX_MEMORY_RATIO = 1.2
PREFIX = "/selected/"
WAL_METHOD = """
WAL:    the function alone, beside one member on loopback without fsync, after
        puts of 1 KiB to new keys. The search must count every put, and the
        result of the replay must have the member's revision."""
KEYS_METHOD = """
Keys:   member_keys alone, with a new member on loopback without fsync in each
        round. It selects, plans and writes all keys of a backup, of 1 KiB each,
        after their deletion. Every key must then have its value."""


class Sample(NamedTuple):
    seconds: float
    mebibytes: float
    is_correct: bool


def of_the_wal(rounds: int) -> list[Target]:
    print(WAL_METHOD, flush=True)
    searches = defaultdict(list)
    replays = defaultdict(list)
    with _new_member() as (cluster, directory):
        (member,) = cluster.members
        backup = _back_up(cluster, directory)
        staging = directory / "staging.db"
        replay = {"program": str(releases.find(VERSION).etcd), "sha256": backup["sha256"], "staging": str(staging)}
        for written, count in itertools.pairwise((0, *COUNTS)):
            put_later_keys(member.client_url, range(written, count))
            status = member.gateway.status(TIMEOUT)
            log = {"log": log_source(member.data_dir), "path": backup["path"], "last_index": status["index"]}
            for _round in range(rounds):
                run = measure_function("member_replay_search.search", committed=status["index"], patterns=["*"], **log)
                searches[count].append(Sample(run.seconds, run.mebibytes, run.result["found"]["write_count"] == count))
                run = measure_function("member_replay.apply", **replay, **log)
                replayed = _run("etcd_snapshot", state="verified", dest=str(staging)).result["snapshot"]
                replays[count].append(Sample(run.seconds, run.mebibytes, replayed["revision"] == status["revision"]))
                staging.unlink()
    return [*report("search", "puts", *searches.values()), *report("replay", "puts", *replays.values())]


def of_the_keys(rounds: int) -> list[Target]:
    print(KEYS_METHOD, flush=True)
    samples = defaultdict(list)
    for count in COUNTS * rounds:
        samples[count].append(_restore_keys(count))
    return report("key restore", "keys", *samples.values())


def report(name: str, unit: str, small: Sequence[Sample], large: Sequence[Sample]) -> list[Target]:
    """Prints the median time and the highest memory for both COUNTS."""
    seconds = []
    memory = []
    for count, samples in zip(COUNTS, (small, large), strict=True):
        seconds.append(statistics.median(sample.seconds for sample in samples))
        memory.append(max(sample.mebibytes for sample in samples))
        print(f"{name} of {count} {unit}: {seconds[-1]:.1f} s, {memory[-1]:.0f} MiB", flush=True)
    return [
        Target(f"{name}, ten times the {unit}: time", MAX_GROWTH, seconds[1] / seconds[0], "times"),
        Target(f"{name}, ten times the {unit}: function memory", MAX_MEMORY_RATIO, memory[1] / memory[0], "times"),
        Target(f"{name}: wrong results", 0, sum(not sample.is_correct for sample in (*small, *large)), "runs"),
    ]


def _restore_keys(count: int) -> Sample:
    with _new_member() as (cluster, directory):
        gateway = cluster.leader.gateway
        for batch in _batches(count):
            gateway.call("/kv/txn", {"success": [{"request_put": entry} for entry in batch]}, TIMEOUT)
        backup = _back_up(cluster, directory)
        delete_prefix(gateway, PREFIX)
        source = {
            "cluster_id": backup["cluster_id"],
            "member_ids": [member["id"] for member in backup["members"]],
            "revision": backup["revision"],
            "has_other_history": False,
        }
        selection = {"path": backup["path"], "sha256": backup["sha256"], "patterns": [f"{PREFIX}*"], "source": source}
        file = str(directory / "planned")
        plan = measure_function("member_keys.plan", connection=cluster.connection, staging=file, **selection)
        write = measure_function("member_keys.write", connection=cluster.connection, path=file)
        print(
            f"{count} keys: select and plan {plan.seconds:.1f} s, {plan.mebibytes:.0f} MiB; "
            f"write {write.seconds:.1f} s, {write.mebibytes:.0f} MiB",
            flush=True,
        )
        is_correct = write.result["outcomes"]["create"]["count"] == count and _has_values(gateway, count)
    return Sample(plan.seconds + write.seconds, max(plan.mebibytes, write.mebibytes), is_correct)


def _batches(count: int) -> Iterator[list[dict[str, str]]]:
    for first in range(0, count, KEYS_PER_TRANSACTION):
        yield [
            {"key": encoded(f"{PREFIX}{number}"), "value": encoded(str(number).ljust(len(VALUE)))}
            for number in range(first, min(count, first + KEYS_PER_TRANSACTION))
        ]


def _has_values(gateway: Gateway, count: int) -> bool:
    comparisons = ([{"target": "VALUE", "result": "EQUAL", **entry} for entry in batch] for batch in _batches(count))
    return all(gateway.call("/kv/txn", {"compare": compare}, TIMEOUT).get("succeeded") for compare in comparisons)


@contextmanager
def _new_member() -> Iterator[tuple[Cluster, Path]]:
    flags = {"unsafe_no_fsync": True, "log_level": "error"}
    with Cluster(1, version=VERSION, flags=flags) as cluster, tempfile.TemporaryDirectory() as directory:
        yield cluster, Path(directory)


def _back_up(cluster: Cluster, directory: Path) -> dict[str, Any]:
    return dict(_run("etcd_snapshot", dest=str(directory / "backup.db"), **cluster.connection).result["snapshot"])


def _run(module: str, /, **arguments: object) -> Measured:
    return run_measured(ROOT / "plugins" / "modules" / f"{module}.py", arguments)
