# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hash, backup, restore and rehearsal of many small keys, measured in turns with etcdctl and etcdutl."""

from __future__ import annotations

import base64
import os
import random
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import ansible.modules.ping

from etcd_testbed import Cluster, releases
from tests.support.peak_memory import ROOT, run_measured

from .figures import Target, milliseconds, print_targets

MIB = 1024 * 1024
PIECE = 32 * MIB
SIZES = (200, 2048)
VALUE_SIZES = range(16, 257)
KEYS_PER_TRANSACTION = 4096
MAX_BACKUP_RATIO, MAX_RESTORE_RATIO = 1.1, 1.5
# Time per MiB at the largest size, divided by that at the smallest. Linear growth gives 1; the rest allows for noise.
MAX_GROWTH = 1.25
MAX_MIB_ABOVE_PING = 64
MODULE = ROOT / "plugins" / "modules" / "etcd_snapshot.py"
RESTORE_MODULE = MODULE.with_name("etcd_snapshot_restore.py")


def fill(cluster: Cluster, pieces: int, size: int = PIECE) -> None:
    """Writes `pieces` values of `size` bytes. The cluster must have been started with `flags()`."""
    for number in range(pieces):
        value = base64.b64encode(os.urandom(size)).decode()
        key = base64.b64encode(b"large%d" % number).decode()
        cluster.leader.gateway.call("/kv/put", {"key": key, "value": value}, timeout=60)


def flags(pieces: int) -> dict[str, object]:
    """The request size limit and quota that `fill()` needs."""
    return {"max_request_bytes": 2 * PIECE, "quota_backend_bytes": 2 * (pieces + 1) * PIECE}


def measure(rounds: int, sizes: Sequence[int] = SIZES) -> list[Target]:
    """Grows one database through `sizes`, in MiB, and measures at each. Module times include Python's start."""
    sizes = sorted(set(sizes))
    settings = {
        "max_txn_ops": KEYS_PER_TRANSACTION,
        "quota_backend_bytes": (2 * sizes[-1] + 64) * MIB,
        "log_level": "error",
    }
    ping = run_measured(Path(ansible.modules.ping.__file__), {}).mebibytes
    targets, seconds_per_mib, transactions = [], [], 0
    with Cluster(1, flags=settings, timing="default") as cluster:
        for size in sizes:
            transactions = _fill_with_small_keys(cluster, size * MIB, transactions)
            actual = _database_size(cluster) / MIB
            print(f"\netcd {cluster.version}, {actual:.0f} MiB, {transactions * KEYS_PER_TRANSACTION} keys", flush=True)
            samples, memory = zip(*(_round(cluster) for _ in range(rounds)), strict=True)
            print(f"{f'{rounds} rounds, ms':24}{'median':>7}{'min':>7}{'max':>7}")
            median = {}
            for name in samples[0]:
                seconds = [sample[name] for sample in samples]
                median[name] = statistics.median(seconds)
                print(f"{name:24}{milliseconds(seconds)}")
            backup = median["backup"] / (median["etcdctl save"] + median["etcdutl status"])
            restore = median["restore"] / median["etcdutl restore"]
            targets += [
                Target(f"{size} MiB: backup against save + status", MAX_BACKUP_RATIO, backup, "times"),
                Target(f"{size} MiB: restore against etcdutl", MAX_RESTORE_RATIO, restore, "times"),
                Target(f"{size} MiB: memory above ping", MAX_MIB_ABOVE_PING, max(memory) - ping, "MiB"),
            ]
            seconds_per_mib.append({name: median[name] / actual for name in ("backup", "restore")})
    if len(sizes) > 1:
        targets += [
            Target(f"{name}: growth of the time per MiB", MAX_GROWTH, seconds_per_mib[-1][name] / first, "times")
            for name, first in seconds_per_mib[0].items()
        ]
    print_targets(targets)
    return targets


def _fill_with_small_keys(cluster: Cluster, size: int, transactions: int) -> int:
    """Adds keys until the database has `size` bytes. Takes and returns the number of transactions so far."""
    url, draw = cluster.leader.client_url, random.Random(0)
    values = [base64.b64encode(draw.randbytes(draw.choice(VALUE_SIZES))).decode() for _ in range(KEYS_PER_TRANSACTION)]

    def write(transaction: int) -> None:
        puts = [
            {"request_put": {"key": base64.b64encode(b"/bench/%d/%d" % (transaction, number)).decode(), "value": value}}
            for number, value in enumerate(values)
        ]
        cluster.gateway_of(url).call("/kv/txn", {"success": puts}, timeout=120)

    with ThreadPoolExecutor(4) as writers:
        while _database_size(cluster) < size:
            list(writers.map(write, range(transactions, transactions + 4)))
            transactions += 4
    return transactions


def _database_size(cluster: Cluster) -> int:
    return int(cluster.members[0].gateway.call("/maintenance/status", timeout=120)["dbSize"])


def _round(cluster: Cluster) -> tuple[dict[str, float], float]:
    """Returns the seconds of each operation, and the peak memory of our modules in MiB."""
    release = releases.find(cluster.version)
    etcdutl = release.etcd.with_name("etcdutl")
    seconds, memory = {}, []

    def tool(name: str, *command: str | Path) -> None:
        began = time.monotonic()
        subprocess.run(command, capture_output=True, check=True)
        seconds[name] = time.monotonic() - began

    def module(name: str, file: Path, /, **arguments: object) -> None:
        measured = run_measured(file, arguments)
        seconds[name] = measured.seconds
        memory.append(measured.mebibytes)

    with tempfile.TemporaryDirectory() as directory:
        path, data_dir = f"{directory}/etcd.db", f"{directory}/data"
        hashkv = ("--endpoints", cluster.endpoints[0], "--command-timeout=600s", "endpoint", "hashkv")
        tool("etcdctl hashkv", release.etcdctl, *hashkv)
        module("hash", MODULE.with_name("etcd_cluster_info.py"), **cluster.connection, hash=True)

        tool("etcdctl save", release.etcdctl, "--endpoints", cluster.endpoints[0], "snapshot", "save", path)
        tool("etcdutl status", etcdutl, "snapshot", "status", path)
        os.unlink(path)
        module("backup", MODULE, **cluster.connection, dest=path)

        restore = (etcdutl, "snapshot", "restore", path, "--data-dir", data_dir)
        tool("etcdutl restore", *restore)
        shutil.rmtree(data_dir)
        # For comparison only: our restore bumps the revision by default.
        tool("etcdutl restore, bumped", *restore, "--bump-revision", "1000000000", "--mark-compacted")
        shutil.rmtree(data_dir)
        members = {"n1": [cluster.members[0].peer_url]}
        module("restore", RESTORE_MODULE, snapshot=path, data_dir=data_dir, name="n1", initial_cluster=members)
        shutil.rmtree(data_dir)

        module("verify", MODULE, dest=path, state="verified")
        module("verify and rehearse", MODULE, dest=path, state="verified", rehearse_with=str(release.etcd))
    seconds["rehearsal alone"] = seconds["verify and rehearse"] - seconds["verify"]
    return seconds, max(memory)
