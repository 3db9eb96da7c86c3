# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the write outage, the run time and the modules' memory of `restore`, beside a plain playbook."""

from __future__ import annotations

import base64
import contextlib
import itertools
import json
import os
import random
import shutil
import statistics
import subprocess
import threading
import time
import uuid
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from etcd_testbed import Cluster, releases
from etcd_testbed.gateway import Gateway, GatewayError, encoded
from etcd_testbed.session import current

from . import peaks, plain_restore, role
from .figures import Target, print_targets
from .timing import Timing

MIB = 1024 * 1024
VERSION, NAME = "3.7", "bench"
KEYS_PER_TRANSACTION, SAMPLED_KEYS = 128, 200
WRITE_INTERVAL, WRITE_TIMEOUT, TIMEOUT = 0.02, 1.0, 120
MAX_OUTAGE_RATIO, MAX_MIB_ABOVE_PING = 1.2, 20
MAX_RUN_RATIOS = {200: 1.4, 2048: 1.15}
UNCOMPRESSED = "plain without -C"
METHOD = f"""
Hosts:  {role.SIZE} systemd containers on one disk; stock Ansible with pipelining; etcd
        with fsync, without TLS or authentication.
Data:   random values of 1 to 4 KiB. The sides take turns on one cluster, which
        already holds as much data.
role:   quorum.etcd.restore with its defaults, including backup and rehearsal.
plain:  copy, etcdutl snapshot restore with a revision bump, stop, swap, start,
        wait. It has no backup and no rehearsal.
Outage: from the old cluster's last acknowledged write to the new one's first.
        One writer per member, every {WRITE_INTERVAL * 1000:g} ms, reconnects after an error or {WRITE_TIMEOUT:g} s.
Pause:  the longest other time without an acknowledged write.
Memory: the largest peak RSS of a module on the hosts, without its children.
Keys:   after each run, every member must have the snapshot's key count and
        {SAMPLED_KEYS} sampled values, and lack a key that was written before the run."""


class Write(NamedTuple):
    acknowledged_at: float
    cluster_id: str


class Sample(NamedTuple):
    """Times are in seconds."""

    outage: float
    pause: float
    seconds: float
    mebibytes: float


LABELS = ("outage, s", "other pause, s", "whole run, s", "module memory, MiB")


def measure(rounds: int, sizes: Sequence[int], profile: bool = False) -> list[Target]:
    """`sizes` are in MiB."""
    print(METHOD, flush=True)
    targets = [target for size in sorted(set(sizes)) for target in _compare(rounds, size, profile)]
    print_targets(targets)
    return targets


def _compare(rounds: int, size: int, profile: bool) -> list[Target]:
    snapshot = current().new_directory() / "snapshot.db"
    keys = make_snapshot(snapshot, size)
    print(f"\netcd {releases.find(VERSION).version}, {snapshot.stat().st_size / MIB:.0f} MiB, {keys} keys", flush=True)
    samples: dict[str, list[Sample]] = {"role": [], "plain": [], UNCOMPRESSED: []}
    wrong_members = 0
    with role.new_hosts(role.SIZE, "plaintext") as hosts:
        site = _Site(hosts, snapshot, size)
        site.set_up()
        ping = site.ping_mebibytes()
        sides = [("role", site.restore), ("plain", site.restore_plainly), (UNCOMPRESSED, site.restore_uncompressed)]
        for number in range(rounds):
            order = sides[::-1] if number % 2 else sides
            for side, restore in order:
                sample, timing = site.sample(restore)
                samples[side].append(sample)
                wrong_members += sum(not is_restored(Gateway(url), keys) for url in site.urls)
                print(f"round {number + 1}, {side}: outage {sample.outage:.1f} s of {sample.seconds:.1f} s", flush=True)
                if profile:
                    role.print_profile(side, [timing])
    shutil.rmtree(snapshot.parent)
    _print_table(f"{size} MiB, {rounds} rounds", samples["role"], samples["plain"])
    _print_table(UNCOMPRESSED, samples["role"], samples[UNCOMPRESSED])
    print(f"{'ping memory, MiB':22}{ping:7.1f}")
    ours, plain = (statistics.median(sample.outage for sample in samples[side]) for side in ("role", "plain"))
    # A leader that is stopped together with its followers sometimes waits 7 s for a transfer of its leadership.
    print(f"median outage ÷ the shortest plain one: {ours / min(sample.outage for sample in samples['plain']):.2f}")
    memory = max(sample.mebibytes for sample in samples["role"])
    targets = [
        Target(f"{size} MiB: outage", MAX_OUTAGE_RATIO, ours / plain, "× plain"),
        Target(f"{size} MiB: memory above ping", MAX_MIB_ABOVE_PING, memory - ping, "MiB"),
        Target(f"{size} MiB: wrong keys after a restore", 0, wrong_members, "members"),
    ]
    if size in MAX_RUN_RATIOS:
        seconds = {side: statistics.median(sample.seconds for sample in runs) for side, runs in samples.items()}
        ratio = seconds["role"] / seconds["plain"]
        targets.append(Target(f"{size} MiB: whole run", MAX_RUN_RATIOS[size], ratio, "× plain"))
    return targets


def _print_table(title: str, ours: Sequence[Sample], plain: Sequence[Sample]) -> None:
    print(f"\n{'':23}{'role':24}plain\n{title:22}{' median    min    max   ' * 2}{'ratio':>7}")
    for column, label in enumerate(LABELS):
        sides = [[sample[column] for sample in side] for side in (ours, plain)]
        cells = "".join(f"{statistics.median(side):7.1f}{min(side):7.1f}{max(side):7.1f}   " for side in sides)
        print(f"{label:22}{cells}{statistics.median(sides[0]) / statistics.median(sides[1]):7.2f}")


def quota(size: int) -> int:
    return (2 * size + 64) * MIB


def _entry(number: int) -> dict[str, str]:
    draw = random.Random(number)
    value = draw.randbytes(draw.randint(1024, 4096))
    return {"key": encoded(f"/bench/{number}"), "value": base64.b64encode(value).decode()}


def make_snapshot(path: Path, size: int) -> int:
    """Returns the number of keys. One local member is faster to fill than the cluster."""
    flags = {"quota_backend_bytes": quota(size), "log_level": "error"}
    with Cluster(1, version=VERSION, flags=flags, timing="default") as cluster:
        gateway, keys = cluster.leader.gateway, 0
        while int(gateway.call("/maintenance/status", timeout=TIMEOUT)["dbSize"]) < size * MIB:
            puts = [{"request_put": _entry(keys + offset)} for offset in range(KEYS_PER_TRANSACTION)]
            gateway.call("/kv/txn", {"success": puts}, timeout=TIMEOUT)
            keys += len(puts)
        save = ("--endpoints", cluster.endpoints[0], "snapshot", "save", path)
        subprocess.run([releases.find(VERSION).etcdctl, *save], capture_output=True, check=True)
    return keys


def is_restored(gateway: Gateway, keys: int) -> bool:
    """The count would include `/bench/later`."""
    everything = {"key": encoded("/bench/"), "range_end": encoded("/bench0"), "count_only": True}
    if int(gateway.call("/kv/range", everything, TIMEOUT).get("count", 0)) != keys:
        return False
    return all(
        gateway.call("/kv/range", {"key": entry["key"]}, TIMEOUT).get("kvs", [{}])[0].get("value") == entry["value"]
        for entry in map(_entry, random.sample(range(keys), min(keys, SAMPLED_KEYS)))
    )


def _write_until(done: threading.Event, url: str) -> list[Write]:
    writes = []
    with contextlib.closing(Gateway(url, keeps_alive=True)) as gateway:
        while not done.wait(WRITE_INTERVAL):
            try:
                header = gateway.call("/kv/put", {"key": encoded("probe")}, WRITE_TIMEOUT)["header"]
                writes.append(Write(time.monotonic(), header["cluster_id"]))
            except (OSError, GatewayError):
                gateway.close()
    return writes


def under_writes(urls: Sequence[str], restore: Callable[[], Timing]) -> tuple[Timing, float, float]:
    """Also returns the outage, and the longest other pause."""
    done = threading.Event()
    with ThreadPoolExecutor() as pool:
        writers = [pool.submit(_write_until, done, url) for url in urls]
        try:
            timing = restore()
        finally:
            done.set()
    return (timing, *_gaps([write for writer in writers for write in writer.result()]))


def _gaps(writes: Sequence[Write]) -> tuple[float, float]:
    """The outage, and the longest other pause."""
    outages: list[float] = []
    pauses: list[float] = []
    for before, after in itertools.pairwise(sorted(writes)):
        kind = pauses if before.cluster_id == after.cluster_id else outages
        kind.append(after.acknowledged_at - before.acknowledged_at)
    if len(outages) != 1:
        raise RuntimeError(f"the writers saw {len(outages)} changes of the cluster ID instead of one")
    return outages[0], max(pauses)


class _Site:
    def __init__(self, hosts: role.Hosts, snapshot: Path, size: int) -> None:
        self._hosts, self._snapshot = hosts, snapshot
        self._backups = snapshot.with_name("backups")
        self._variables = {
            **role.archive_variables(VERSION),
            "etcd_cluster_name": NAME,
            "etcd_cluster_backup_dir": str(self._backups),
            "etcd_cluster_settings": {"quota-backend-bytes": quota(size)},
        }
        self.urls = [f"http://{address}:2379" for address in hosts.addresses()]

    def set_up(self) -> None:
        """Ends with a restore, so that the first round replaces the same data as the others."""
        self._play("deploy")
        etcdutl = str(releases.find(VERSION).etcd.with_name("etcdutl"))
        copy = {"src": etcdutl, "dest": plain_restore.ETCDUTL, "mode": "0755"}
        self._hosts.run_tasks([{"ansible.builtin.copy": copy}])
        peaks.start_recording(self._hosts)
        self.restore_uncompressed()

    def restore(self) -> Timing:
        return self._play("restore", restore_from=str(self._snapshot), forget=NAME, restore_again=uuid.uuid4().hex)

    def restore_plainly(self, *arguments: str) -> Timing:
        return self._hosts.run_tasks(plain_restore.tasks(str(self._snapshot), uuid.uuid4().hex), arguments=arguments)

    def restore_uncompressed(self) -> Timing:
        return self.restore_plainly(role.UNCOMPRESSED)

    def ping_mebibytes(self) -> float:
        peaks.reset(self._hosts)
        self._hosts.run_tasks([{"ansible.builtin.ping": {}}])
        return peaks.mebibytes(self._hosts)

    def sample(self, restore: Callable[[], Timing]) -> tuple[Sample, Timing]:
        self._clean()
        Gateway(self.urls[0]).put("/bench/later", "not in the snapshot", TIMEOUT)
        timing, outage, pause = under_writes(self.urls, restore)
        return Sample(outage, pause, timing.seconds, peaks.mebibytes(self._hosts)), timing

    def _play(self, playbook: str, **options: str) -> Timing:
        variables = self._variables | {f"etcd_cluster_{name}": value for name, value in options.items()}
        return self._hosts.run(f"quorum.etcd.{playbook}", f"--extra-vars={json.dumps(variables)}")

    def _clean(self) -> None:
        self._hosts.run_tasks([{"ansible.builtin.raw": f"rm -r {plain_restore.DATA_DIR}/*-before-restore-*"}])
        peaks.reset(self._hosts)
        for file in self._backups.glob("*.db*"):
            file.unlink()
        # Otherwise the kernel would write the previous run's data during this one.
        os.sync()
