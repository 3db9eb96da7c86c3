# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times `restore_keys` with a snapshot's history, beside the same runs with a backup and a WAL."""

from __future__ import annotations

import re
import shutil
import statistics
import uuid
from collections import defaultdict
from pathlib import Path

from etcd_testbed import releases
from etcd_testbed.gateway import Gateway
from etcd_testbed.session import current

from . import plain_restore, restore, role, undo
from .backup_site import Site, delete_prefix, put_later_keys
from .figures import Target
from .functions import measure_function
from .growth import MAX_MEMORY_RATIO
from .timing import Timing

SPARE_SECONDS = 5
MEMORY_FACTOR = 4
STATUS = "status"
SAVED = "until the snapshot is saved"
HISTORY_LIST = "list from the history"
HISTORY_RESTORE = "restore from the history"
WAL_LIST = "list from the WAL"
WAL_RESTORE = "restore from the WAL"
METHOD = f"""
Hosts:  as for the undo rows. Each round restores the database, which compacts it.
Round:  a backup, {undo.LATER_PUTS} puts, and the deletion of a prefix with {undo.DELETED_KEYS} keys.
        Then status, and for each source a listing and the printed restore. The
        keys are deleted again between the two restores, and verified after each.
Saved:  from the start of the playbook until it prints the snapshot's path on
        the controller. The host has the snapshot earlier, before its transfer.
WAL:    the listing is `restore --check`, which does not search the history.
Memory: the peak of member_keys while it searches an uncompacted snapshot of
        the given size, and one of {MEMORY_FACTOR} times that size."""


def measure(rounds: int, size: int) -> list[Target]:
    """`size` is in MiB."""
    print(METHOD, flush=True)
    folder = current().new_directory()
    snapshot = folder / "snapshot.db"
    restore.make_snapshot(snapshot, size)
    seconds = defaultdict(list)
    wrong = 0
    with role.new_hosts(role.SIZE, "plaintext") as hosts:
        site = Site(hosts, folder / "backups", size)
        site.play("deploy")
        etcdutl = releases.find(restore.VERSION).etcd.with_name("etcdutl")
        hosts.run_tasks(
            [{"ansible.builtin.copy": {"src": str(etcdutl), "dest": plain_restore.ETCDUTL, "mode": "0755"}}]
        )
        for _round in range(rounds):
            undo.restore_plainly(site, snapshot, role.UNCOMPRESSED)
            times, are_restored = _run_round(site)
            wrong += are_restored.count(False)
            for label, time in times.items():
                seconds[label].append(time)
            shutil.rmtree(folder / "backups")
    memory = _search_memory(snapshot)
    snapshot.unlink()
    restore.make_snapshot(snapshot, MEMORY_FACTOR * size)
    memory_ratio = _search_memory(snapshot) / memory
    shutil.rmtree(folder)
    return [
        *_report(size, seconds),
        Target(f"history, {MEMORY_FACTOR} times the size: memory", MAX_MEMORY_RATIO, memory_ratio, "times"),
        Target("history: wrong results", 0, wrong, "runs"),
    ]


def _run_round(site: Site) -> tuple[dict[str, float], list[bool]]:
    """Returns the seconds of each run, and whether each restore has brought the keys back."""
    gateway = Gateway(site.urls[0])
    keys = {f"{undo.DELETED}{number}": uuid.uuid4().hex for number in range(undo.DELETED_KEYS)}
    site.play("backup")
    backup = str(site.only_backup())
    for key, value in keys.items():
        gateway.put(key, value, restore.TIMEOUT)
    put_later_keys(site.urls[0], range(undo.LATER_PUTS))
    delete_prefix(gateway, undo.DELETED)

    timings = {STATUS: site.play("status"), HISTORY_LIST: site.play("restore_keys")}
    timings[WAL_LIST] = site.play("restore", "--check", restore_from=backup, forget="etcd")
    are_restored = []
    for listing, label in ((HISTORY_LIST, HISTORY_RESTORE), (WAL_LIST, WAL_RESTORE)):
        timings[label] = site.play("restore_keys", **_first_command(timings[listing]))
        _revision, found = gateway.range(undo.DELETED, prefix=True, timeout=restore.TIMEOUT)
        are_restored.append({key: value for key, (value, _modified) in found.items()} == keys)
        delete_prefix(gateway, undo.DELETED)
    seconds = {label: timing.seconds for label, timing in timings.items()}
    return {SAVED: timings[HISTORY_LIST].seconds_until("The history is saved"), **seconds}, are_restored


def _first_command(listing: Timing) -> dict[str, str]:
    """Returns the variables that select the source and the keys in the first printed command."""
    command = next(line for line in listing.output.splitlines() if line.lstrip().startswith("ansible-playbook "))
    return dict(re.findall(r"etcd_cluster_(restore_\w+)=([^ ']+)", command))


def _search_memory(snapshot: Path) -> float:
    run = measure_function("member_keys.search", path=str(snapshot))
    print(f"search of {snapshot.stat().st_size / restore.MIB:.0f} MiB: {run.seconds:.1f} s, {run.mebibytes:.0f} MiB")
    return run.mebibytes


def _report(size: int, seconds: dict[str, list[float]]) -> list[Target]:
    medians = {label: statistics.median(times) for label, times in seconds.items()}
    print(f"\n{f'{size} MiB, {len(seconds[STATUS])} rounds, s':36}{'median':>7}{'min':>7}{'max':>7}")
    for label, times in seconds.items():
        print(f"{label:36}{medians[label]:7.1f}{min(times):7.1f}{max(times):7.1f}")
    return [
        Target(f"{size} MiB: {SAVED}, minus status", SPARE_SECONDS, medians[SAVED] - medians[STATUS], "s"),
        Target(f"{size} MiB: {HISTORY_LIST}", 1, medians[HISTORY_LIST] / medians[WAL_LIST], "× WAL"),
        Target(f"{size} MiB: {HISTORY_RESTORE}", 1, medians[HISTORY_RESTORE] / medians[WAL_RESTORE], "× WAL"),
    ]
