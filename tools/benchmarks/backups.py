# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures what encryption adds to a backup, what a replay adds to a restore, and how a replay grows with the WAL."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import statistics
import tempfile
import uuid
from collections import defaultdict
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from etcd_testbed import Cluster, releases
from etcd_testbed.gateway import Gateway
from etcd_testbed.session import current
from tests.support.age_keys import new_key
from tests.support.peak_memory import ROOT, run_measured

from . import restore, role
from .figures import Target, print_targets
from .timing import Timing

MAX_ENCRYPTION_RATIO, MAX_GROWTH = 1.25, 12
# Both should be 1. The rest allows for noise.
MAX_OUTAGE_RATIO = MAX_MEMORY_RATIO = 1.2
ENTRIES, WRITERS, VALUE = 10_000, 8, "x" * 1024
MODULES = ROOT / "plugins" / "modules"
METHOD = f"""
Host:   one systemd container; stock Ansible with pipelining; etcd with fsync,
        without TLS or authentication. The values have 1 to 4 KiB.
Round:  a plain backup, and its restore with a replay of {ENTRIES // 10} puts; an
        encrypted backup, and its restore. No restore takes a backup first.
Outage: as in the benchmark restore.
WAL:    the module alone on loopback, with puts of 1 KiB to new keys."""


def measure(rounds: int, sizes: Sequence[int]) -> list[Target]:
    """`sizes` are in MiB."""
    print(METHOD, flush=True)
    targets = [*_growth(rounds), *(target for size in sorted(set(sizes)) for target in _compare(rounds, size))]
    print_targets(targets)
    return targets


def _put(url: str, numbers: range) -> None:
    def write(part: range) -> None:
        with contextlib.closing(Gateway(url, keeps_alive=True)) as gateway:
            for number in part:
                gateway.put(f"/later/{number}", VALUE, restore.TIMEOUT)

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(write, (numbers[first::WRITERS] for first in range(WRITERS))))


def _growth(rounds: int) -> list[Target]:
    medians = []
    flags = {"unsafe_no_fsync": True, "log_level": "error"}
    with Cluster(1, version=restore.VERSION, flags=flags) as cluster, tempfile.TemporaryDirectory() as directory:
        (member,), backup, staging = cluster.members, f"{directory}/backup.db", f"{directory}/staging.db"
        run_measured(MODULES / "etcd_snapshot.py", {**cluster.connection, "dest": backup})
        arguments = {"data_dir": str(member.data_dir), "src": backup, "staging": staging, "dest": staging}
        arguments["program"] = str(releases.find(restore.VERSION).etcd)
        for numbers in (range(ENTRIES), range(ENTRIES, 10 * ENTRIES)):
            _put(member.client_url, numbers)
            last = int(member.gateway.call("/maintenance/status")["raftAppliedIndex"])
            runs = []
            for _round in range(rounds):
                shutil.copy(backup, staging)
                runs.append(
                    run_measured(MODULES / "member_replay.py", {**arguments, "last_index": last, "committed": last})
                )
            medians.append((statistics.median(one.seconds for one in runs), max(one.mebibytes for one in runs)))
            print(f"replay of {numbers.stop} puts: {medians[-1][0]:.1f} s, {medians[-1][1]:.0f} MiB", flush=True)
    (seconds, memory), (more_seconds, more_memory) = medians
    return [
        Target("ten times the WAL: time", MAX_GROWTH, more_seconds / seconds, "times"),
        Target("ten times the WAL: module memory", MAX_MEMORY_RATIO, more_memory / memory, "times"),
    ]


def _compare(rounds: int, size: int) -> list[Target]:
    folder = current().new_directory()
    keys, key = restore.make_snapshot(folder / "snapshot.db", size), new_key(folder / "identity")
    samples, wrong = defaultdict(list), 0
    with role.new_hosts(1, "plaintext") as hosts:
        url = f"http://{hosts.addresses()[0]}:2379"
        site = _Site(hosts, folder / "backups", size)
        site.play("deploy")
        site.restore(folder / "snapshot.db")
        for _round in range(rounds):
            for name, recipients, until in (("plain", [], "end"), ("encrypted", [key.recipient], "")):
                samples[f"{name} backup"].append(site.play("backup", backup_recipients=recipients).seconds)
                (file,) = (one for one in site.backups.glob("*.db*") if one.suffix != ".json")
                _put(url, range(ENTRIES // 10 if until else 0))
                options = {"restore_until": until, "backup_identity": str(key.identity)}
                timing, outage, _pause = restore.under_writes([url], lambda: site.restore(file, **options))  # noqa: B023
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


class _Site:
    def __init__(self, hosts: role.Hosts, backups: Path, size: int) -> None:
        self._hosts, self.backups = hosts, backups
        self._variables = {
            **role.archive_variables(restore.VERSION),
            "etcd_cluster_backup_dir": str(backups),
            "etcd_cluster_backup_before_change": False,
            "etcd_cluster_settings": {"quota-backend-bytes": restore.quota(size)},
        }

    def play(self, playbook: str, **options: object) -> Timing:
        # Otherwise the kernel would write the previous run's data during this one.
        os.sync()
        variables = self._variables | {f"etcd_cluster_{name}": value for name, value in options.items()}
        return self._hosts.run(f"quorum.etcd.{playbook}", f"--extra-vars={json.dumps(variables)}")

    def restore(self, file: Path, **options: str) -> Timing:
        """Deletes the file and the replaced data afterwards."""
        timing = self.play("restore", restore_from=str(file), forget="etcd", restore_again=uuid.uuid4().hex, **options)
        self._hosts.run_tasks([{"ansible.builtin.raw": "rm -rf /var/backups/etcd /var/lib/etcd/*/*-before-restore-*"}])
        file.unlink()
        return timing
