# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times a whole restore of a backup, of a WAL and of increments, with its outage and memory."""

from __future__ import annotations

import contextlib
import shutil
import statistics
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from etcd_testbed.gateway import Gateway
from etcd_testbed.session import current

from . import backup_rows, peaks, restore, role, snapshot, undo
from .backup_site import LATER, Site, delete_prefix, put_later_keys
from .baseline import in_turns
from .figures import Target, print_targets
from .timing import Timing

INCREMENTS = 10
METHOD = f"""
Hosts:      {role.SIZE} systemd containers on one disk; stock Ansible with pipelining;
            etcd with fsync, without TLS or authentication.
Data:       random values of 1 to 4 KiB, in a backup on the controller.
Runs:       quorum.etcd.restore with its defaults, including backup and
            rehearsal.
whole:      replaces a running cluster that has as much data.
replay:     the same, with {undo.LATER_PUTS} puts from a member's WAL.
increments: installs etcd on new hosts, and replays {undo.LATER_PUTS} puts from {INCREMENTS}
            increments that the same commit has archived.
Outage, memory and keys: as in the comparison with a plain playbook."""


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


Measure = Callable[[str], Sample]
"""Measures one restore with the playbooks of the named side."""


class Row(NamedTuple):
    """`prepared` yields a function that measures one restore."""

    name: str
    prepared: Callable[[Data], contextlib.AbstractContextManager[Measure]]
    sizes: Sequence[int]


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

        def restore_once(_side: str) -> Sample:
            # Otherwise the restore would also replace the other commit's files.
            site.play("deploy")
            return _replace_cluster(site, data, data.file, later_keys=0)

        yield restore_once


@contextlib.contextmanager
def _replay(data: Data) -> Iterator[Measure]:
    with _running_cluster(data) as site:

        def restore_once(_side: str) -> Sample:
            site.play("deploy")
            gateway = Gateway(site.urls[0])
            delete_prefix(gateway, LATER)
            site.play("backup")
            put_later_keys(site.urls[0], range(undo.LATER_PUTS))
            until = str(gateway.status(restore.TIMEOUT)["index"])
            return _replace_cluster(site, data, site.only_backup(), undo.LATER_PUTS, restore_until=until)

        yield restore_once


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

    def restore_once(commit: str) -> Sample:
        if commit not in backup_by_commit:
            backup_by_commit[commit] = _archive(data)
        with role.new_hosts(role.SIZE, "plaintext") as hosts:
            site = Site(hosts, data.file.with_name("backups"), data.size)
            peaks.start_recording(hosts)
            timing = site.play("restore", restore_from=str(backup_by_commit[commit]), restore_until="end")
            return Sample(timing, None, peaks.mebibytes(hosts), _is_restored(site, data, undo.LATER_PUTS))

    yield restore_once


ROWS = (
    Row(backup_rows.WHOLE, _whole, snapshot.SIZES),
    Row(backup_rows.REPLAY, _replay, [undo.SIZE]),
    Row(backup_rows.INCREMENTS, _increments, [undo.SIZE]),
)


def measure(commit: str | None, rounds: int, sizes: Sequence[int], only: Collection[str]) -> list[Target]:
    """`sizes` are in MiB; without any, each row uses its own. `only` selects rows by name."""
    print(METHOD, flush=True)
    targets = []
    for row in ROWS:
        if row.name in only or not only:
            for size in sorted(set(sizes or row.sizes)):
                targets.append(report(f"{row.name}, {size} MiB", _run_rounds(row, size, commit, rounds)))
    print_targets(targets)
    return targets


def _run_rounds(row: Row, size: int, commit: str | None, rounds: int) -> dict[str, list[Sample]]:
    """Returns the samples of each side."""
    file = current().new_directory() / "snapshot.db"
    data = Data(file, size, restore.make_snapshot(file, size))
    with row.prepared(data) as restore_once:
        samples = in_turns(commit, rounds, restore_once)
    shutil.rmtree(file.parent)
    for side, runs in samples.items():
        role.print_profile(f"{row.name}, {size} MiB, {side}", [sample.timing for sample in runs])
    return samples


def report(title: str, samples: Mapping[str, Sequence[Sample]]) -> Target:
    """Prints the table of one row, and returns its number of wrong results."""
    print(f"\n{title:38}{'median':>7}{'min':>7}{'max':>7}")
    for side, runs in samples.items():
        figures = {
            "whole run, s": [sample.timing.seconds for sample in runs],
            "module memory, MiB": [sample.mebibytes for sample in runs],
            "outage, s": [sample.outage for sample in runs if sample.outage is not None],
        }
        for label, values in figures.items():
            if values:
                print(f"{side:16}{label:22}{statistics.median(values):7.1f}{min(values):7.1f}{max(values):7.1f}")
    wrong = sum(not sample.is_correct for runs in samples.values() for sample in runs)
    return Target(f"{title}: wrong keys after a restore", 0, wrong, "runs")
