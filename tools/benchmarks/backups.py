# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures what encryption adds to a backup and a replay to a restore. Runs growth.py, history.py and undo.py."""

from __future__ import annotations

import shutil
import statistics
from collections import defaultdict
from collections.abc import Collection, Sequence

from etcd_testbed.gateway import Gateway
from etcd_testbed.session import current
from tests.support.age_keys import new_key

from . import backup_rows, growth, history, restore, role, snapshot, undo
from .backup_site import Site, put_later_keys
from .figures import Target, print_targets

MAX_ENCRYPTION_RATIO = 1.25
# It should be 1. The rest allows for noise.
MAX_OUTAGE_RATIO = 1.2
LATER_PUTS = 1000
METHOD = f"""
Host:   one systemd container; stock Ansible with pipelining; etcd with fsync,
        without TLS or authentication. The values have 1 to 4 KiB.
Round:  a plain backup, and its restore with a replay of {LATER_PUTS} puts; an
        encrypted backup, and its restore. No restore takes a backup first.
Outage: as in the benchmark restore."""


def measure(rounds: int, sizes: Sequence[int], only: Collection[str], profile: bool) -> list[Target]:
    """`sizes` are in MiB; without any, each part uses its own. `only` selects parts by name."""
    names = only or backup_rows.NAMES
    undo_rows = [name for name in backup_rows.UNDO_ROWS if name in names or backup_rows.UNDO in names]
    targets = []
    if backup_rows.WAL_GROWTH in names:
        targets += growth.of_the_wal(rounds)
    if backup_rows.KEY_GROWTH in names:
        targets += growth.of_the_keys(rounds)
    if backup_rows.ONE_HOST in names:
        print(METHOD, flush=True)
        for size in sorted(set(sizes or snapshot.SIZES)):
            targets += _compare(rounds, size)
    if backup_rows.HISTORY in names:
        targets += history.measure(rounds, max(sizes or [undo.SIZE]))
    if undo_rows:
        for size in sorted(set(sizes or [undo.SIZE])):
            targets += undo.measure(rounds, size, undo_rows, profile)
    print_targets(targets)
    return targets


def _compare(rounds: int, size: int) -> list[Target]:
    folder = current().new_directory()
    keys, key = restore.make_snapshot(folder / "snapshot.db", size), new_key(folder / "identity")
    samples, wrong = defaultdict(list), 0
    with role.new_hosts(1, "plaintext") as hosts:
        url = f"http://{hosts.addresses()[0]}:2379"
        site = Site(hosts, folder / "backups", size)
        site.play("deploy")
        site.restore(folder / "snapshot.db")
        (folder / "snapshot.db").unlink()
        for _round in range(rounds):
            for name, recipients, until in (("plain", [], "end"), ("encrypted", [key.recipient], "")):
                samples[f"{name} backup"].append(site.play("backup", backup_recipients=recipients).seconds)
                file = site.only_backup()
                put_later_keys(url, range(LATER_PUTS if until else 0))
                options = {"restore_until": until, "backup_identity": str(key.identity)}
                timing, outage, _pause = restore.under_writes([url], lambda: site.restore(file, **options))  # noqa: B023
                file.unlink()
                samples[f"restore {'with' if until else 'without'} replay"].append(timing.seconds)
                samples[f"outage {'with' if until else 'without'} replay"].append(outage)
                wrong += not (restore.is_restored(Gateway(url), keys) and Gateway(url).range("/later/0")[1])
    shutil.rmtree(folder)
    print(f"\n{f'{size} MiB, {rounds} rounds, s':28}{'median':>7}{'min':>7}{'max':>7}")
    median = {name: statistics.median(seconds) for name, seconds in samples.items()}
    for name, seconds in sorted(samples.items()):
        print(f"{name:28}{median[name]:7.1f}{min(seconds):7.1f}{max(seconds):7.1f}", flush=True)
    encryption = median["encrypted backup"] / median["plain backup"]
    replay = median["outage with replay"] / median["outage without replay"]
    return [
        Target(f"{size} MiB: encrypted backup", MAX_ENCRYPTION_RATIO, encryption, "× plain"),
        Target(f"{size} MiB: outage with a replay", MAX_OUTAGE_RATIO, replay, "× without"),
        Target(f"{size} MiB: wrong keys after a restore", 0, wrong, "times"),
    ]
