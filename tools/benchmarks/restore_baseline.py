# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times whole restores beside those of another commit, and compares their outages and memory."""

from __future__ import annotations

import contextlib
import os
import shutil
import statistics
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple
from unittest import mock

from etcd_testbed.gateway import Gateway
from etcd_testbed.session import current
from tests.support.ansible_playbook import COLLECTIONS, INSTALLED

from . import backup_rows, peaks, restore, role, snapshot, undo
from .backup_site import LATER, Site, delete_prefix, put_later_keys
from .figures import Target, print_targets
from .timing import Timing

CHECKOUT = "the checkout"
INCREMENTS = 10
# They should be 1. The rest allows for noise.
MAX_OUTAGE_RATIO = 1.2
MAX_MEMORY_RATIO = 1.05
METHOD = f"""
Hosts:      {role.SIZE} systemd containers on one disk; stock Ansible with pipelining;
            etcd with fsync, without TLS or authentication.
Data:       random values of 1 to 4 KiB, in a backup on the controller.
Runs:       quorum.etcd.restore with its defaults, including backup and
            rehearsal. The two commits alternate, also in going first.
whole:      replaces a running cluster that has as much data.
replay:     the same, with {undo.LATER_PUTS} puts from a member's WAL.
increments: installs etcd on new hosts, and replays {undo.LATER_PUTS} puts from {INCREMENTS}
            increments that the same commit has archived.
Outage, memory and keys: as without --baseline."""


class Sample(NamedTuple):
    """One restore. `outage` is in seconds, and None on new hosts."""

    timing: Timing
    outage: float | None
    mebibytes: float
    is_correct: bool


class Data(NamedTuple):
    """A snapshot file, its size in MiB and its number of keys."""

    file: Path
    size: int
    keys: int


Measure = Callable[[], Sample]


class Row(NamedTuple):
    """`prepared` yields a function that measures one restore. `ratio` is the limit for the time of the checkout."""

    name: str
    prepared: Callable[[Data], contextlib.AbstractContextManager[Measure]]
    sizes: Sequence[int]
    ratio: float


@contextlib.contextmanager
def _running_cluster(data: Data) -> Iterator[Site]:
    with role.new_hosts(role.SIZE, "plaintext") as hosts:
        site = Site(hosts, data.file.with_name("backups"), data.size)
        site.play("deploy")
        site.restore(data.file)
        peaks.start_recording(hosts)
        yield site


def _replace_cluster(site: Site, data: Data, file: Path, later_keys: int, **options: str) -> Sample:
    """Restores the file over the running cluster, and deletes all backups afterwards."""
    Gateway(site.urls[0]).put("/bench/later", "not in the result", restore.TIMEOUT)
    peaks.reset(site.hosts)
    timing, outage, _pause = restore.under_writes(
        site.urls, lambda: site.restore(file, backup_before_change=True, **options)
    )
    shutil.rmtree(data.file.with_name("backups"))
    return Sample(timing, outage, peaks.mebibytes(site.hosts), _is_restored(site, data, later_keys))


def _is_restored(site: Site, data: Data, later_keys: int) -> bool:
    return all(
        restore.is_restored(gateway, data.keys)
        and len(gateway.range(LATER, prefix=True, timeout=restore.TIMEOUT)[1]) == later_keys
        for gateway in map(Gateway, site.urls)
    )


@contextlib.contextmanager
def _whole(data: Data) -> Iterator[Measure]:
    with _running_cluster(data) as site:

        def measure() -> Sample:
            # Otherwise the restore would also replace the other commit's files.
            site.play("deploy")
            return _replace_cluster(site, data, data.file, later_keys=0)

        yield measure


@contextlib.contextmanager
def _replay(data: Data) -> Iterator[Measure]:
    with _running_cluster(data) as site:

        def measure() -> Sample:
            site.play("deploy")
            gateway = Gateway(site.urls[0])
            delete_prefix(gateway, LATER)
            site.play("backup")
            put_later_keys(site.urls[0], range(undo.LATER_PUTS))
            until = str(gateway.status(restore.TIMEOUT)["index"])
            return _replace_cluster(site, data, site.only_backup(), undo.LATER_PUTS, restore_until=until)

        yield measure


def _archive(data: Data) -> Path:
    """Has one host take a backup and archive the later writes. Returns the backup, beside its increments."""
    directory = current().new_directory()
    with role.new_hosts(1, "plaintext") as hosts:
        site = Site(hosts, directory, data.size)
        site.play("deploy")
        site.restore(data.file)
        site.play("deploy", backup_schedule="yearly", backup_wal_interval=3600)
        for number in range(INCREMENTS):
            put_later_keys(site.urls[0], range(undo.LATER_PUTS)[number::INCREMENTS])
            hosts.run_tasks([{"ansible.builtin.raw": "systemctl reset-failed; systemctl start etcd-archive"}])
        find = {"ansible.builtin.find": {"paths": "/var/backups/etcd"}, "register": "found"}
        fetch = {"src": "{{ item.path }}", "dest": f"{directory}/", "flat": True}
        hosts.run_tasks([find, {"ansible.builtin.fetch": fetch, "loop": "{{ found.files }}"}])
    return max(directory.glob("*.db"))


@contextlib.contextmanager
def _increments(data: Data) -> Iterator[Measure]:
    backup_by_commit: dict[str, Path] = {}

    def measure() -> Sample:
        commit = os.environ[INSTALLED]
        if commit not in backup_by_commit:
            backup_by_commit[commit] = _archive(data)
        with role.new_hosts(role.SIZE, "plaintext") as hosts:
            site = Site(hosts, data.file.with_name("backups"), data.size)
            peaks.start_recording(hosts)
            timing = site.play("restore", restore_from=str(backup_by_commit[commit]), restore_until="end")
            return Sample(timing, None, peaks.mebibytes(hosts), _is_restored(site, data, undo.LATER_PUTS))

    yield measure


ROWS = (
    Row(backup_rows.WHOLE, _whole, snapshot.SIZES, 0.65),
    Row(backup_rows.REPLAY, _replay, [undo.SIZE], 0.6),
    Row(backup_rows.INCREMENTS, _increments, [undo.SIZE], 0.65),
)


def compare(commit: str, rounds: int, sizes: Sequence[int], only: Collection[str]) -> list[Target]:
    """`sizes` are in MiB; without any, each row uses its own. `only` selects rows by name."""
    print(METHOD, flush=True)
    sides = {commit: role.exported(commit), CHECKOUT: COLLECTIONS}
    targets = []
    for row in ROWS:
        if row.name in only or not only:
            for size in sorted(set(sizes or row.sizes)):
                samples = _run_rounds(row, size, sides, rounds)
                targets += report(f"{row.name}, {size} MiB", row.ratio, samples[commit], samples[CHECKOUT])
    print_targets(targets)
    return targets


def _run_rounds(row: Row, size: int, sides: Mapping[str, Path], rounds: int) -> dict[str, list[Sample]]:
    """Returns the samples of each side. `sides` has their collections directories by name."""
    file = current().new_directory() / "snapshot.db"
    data = Data(file, size, restore.make_snapshot(file, size))
    samples: dict[str, list[Sample]] = {name: [] for name in sides}
    with row.prepared(data) as measure:
        for number in range(1, rounds + 1):
            order = list(sides) if number % 2 else list(sides)[::-1]
            for name in order:
                with mock.patch.dict(os.environ, {INSTALLED: str(sides[name])}):
                    sample = measure()
                samples[name].append(sample)
                print(f"{row.name}, {size} MiB, round {number}, {name}: {sample.timing.seconds:.1f} s", flush=True)
    shutil.rmtree(file.parent)
    for name, runs in samples.items():
        role.print_profile(f"{row.name}, {size} MiB, {name}", [sample.timing for sample in runs])
    return samples


def report(title: str, ratio: float, baseline: Sequence[Sample], checkout: Sequence[Sample]) -> list[Target]:
    """Prints the table of one row, and returns its targets. `ratio` is the limit for the whole run."""
    measures: list[tuple[str, float, Callable[[Sample], float]]] = [
        ("whole run, s", ratio, lambda sample: sample.timing.seconds),
        ("module memory, MiB", MAX_MEMORY_RATIO, lambda sample: sample.mebibytes),
    ]
    if checkout[0].outage is not None:
        measures.append(("outage, s", MAX_OUTAGE_RATIO, lambda sample: sample.outage or 0))
    print(f"\n{'':23}{'baseline':24}checkout\n{title:22}{' median    min    max   ' * 2}{'ratio':>7}")
    targets = []
    for label, limit, value_of in measures:
        old, new = ([value_of(sample) for sample in side] for side in (baseline, checkout))
        cells = "".join(f"{statistics.median(side):7.1f}{min(side):7.1f}{max(side):7.1f}   " for side in (old, new))
        measured = statistics.median(new) / statistics.median(old)
        print(f"{label:22}{cells}{measured:7.2f}", flush=True)
        targets.append(Target(f"{title}: {label.partition(',')[0]}", limit, measured, "× baseline"))
    wrong = sum(not sample.is_correct for sample in (*baseline, *checkout))
    return [*targets, Target(f"{title}: wrong keys after a restore", 0, wrong, "runs")]
