# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the CPU time of the WAL archive's job, and how a replay grows with the number of increments."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import random
import resource
import statistics
import subprocess
import sys
import time
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.plugin_utils._bundle import job_program

from etcd_testbed import Cluster, releases
from etcd_testbed.session import current
from tests.support.age_keys import new_key
from tests.support.archives import ArchivingHost, archived_option, collect_for
from tests.support.log_sources import log_source

from . import snapshot
from .figures import Target, print_targets
from .functions import measure_function
from .increments import write_increments

INTERVAL = 60
WRITES_PER_SECOND = 50
VALUE_BYTES = 1024
LARGE_MIB = 512
COUNTS = (144, 1440)
# That of the shortest interval.
WRITES_PER_INCREMENT = 500


def measure(rounds: int) -> list[Target]:
    targets = [*_archiving(rounds), *_replays()]
    print_targets(targets)
    return targets


def _archiving(rounds: int) -> list[Target]:
    folder = current().new_directory()
    program = folder / "archive.pyz"
    program.write_bytes(base64.b64decode(job_program()))
    recipients = [new_key(folder / "identity.txt").recipient]
    pieces = LARGE_MIB * snapshot.MIB // snapshot.PIECE
    with Cluster(
        1, tls=True, auth=True, flags={**snapshot.flags(pieces), "bcrypt_cost": 10}, timing="default"
    ) as cluster:
        host = ArchivingHost(folder, cluster.connection, cluster.leader.data_dir, recipients=recipients)
        small = _percent_of_core(cluster, host, program, rounds)
        snapshot.fill(cluster, pieces)
        large = _percent_of_core(cluster, host, program, rounds)
    return [
        Target("archive, small database", 2, small, "% of a core"),
        Target(f"archive, {LARGE_MIB} MiB", 2, large, "% of a core"),
        Target("archive, growth", 1.2, large / small, "×"),
    ]


def _percent_of_core(cluster: Cluster, host: ArchivingHost, program: Path, rounds: int) -> float:
    """Returns the median cost of a run after one interval's writes, including age, the upload and etcd's login."""
    host.archive()
    draw = random.Random(0)
    samples = []
    for _round in range(rounds):
        with contextlib.closing(cluster.gateway_of(cluster.leader.client_url, keeps_alive=True)) as gateway:
            for number in range(INTERVAL * WRITES_PER_SECOND):
                gateway.put(f"/bench/{number}", draw.randbytes(VALUE_BYTES // 2).hex())
        uploaded = len(host.increments)
        before = _cpu_seconds(cluster)
        subprocess.run([sys.executable, "-I", program, host.config("archive")], check=True)
        samples.append(_cpu_seconds(cluster) - before)
        if len(host.increments) != uploaded + 1:
            raise RuntimeError("the job has not uploaded one increment")
    segments = len(list(host.data_dir.glob("member/wal/*.wal")))
    print(f"etcd {cluster.version}, {segments} WAL segments: {min(samples):.2f} to {max(samples):.2f} s of CPU per run")
    return 100 * statistics.median(samples) / INTERVAL


def _cpu_seconds(cluster: Cluster) -> float:
    """Returns the CPU time of the finished child processes and of the member."""
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    user, system = Path(f"/proc/{cluster.members[0].pid}/stat").read_text().split()[13:15]
    return children.ru_utime + children.ru_stime + (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def _replays() -> list[Target]:
    (few_seconds, few_memory), (many_seconds, many_memory) = map(_replay, COUNTS)
    return [
        Target("replay of ten times the increments, time", 12, many_seconds / few_seconds, "×"),
        Target("replay of ten times the increments, memory", 1.5, many_memory / few_memory, "×"),
    ]


def _replay(count: int) -> tuple[float, float]:
    """Returns the seconds to decrypt, verify and apply the increments, and the largest process's memory in MiB."""
    folder = current().new_directory()
    key = new_key(folder / "identity.txt")
    with Cluster(1) as cluster:
        host = ArchivingHost(folder, cluster.connection, cluster.leader.data_dir)
        backup = host.back_up()
        host.archive()
    revision = write_increments(host, count, WRITES_PER_INCREMENT, VALUE_BYTES, key.recipient)
    release = releases.find(cluster.version)
    result = folder / "result.db"
    began = time.monotonic()
    archive = collect_for(backup, folder / "bundle", identity=key.identity)
    arguments = {
        "log": log_source(folder / "absent", uses_wal=False, archived=archived_option(archive, folder / "bundle")),
        "last_index": archive["last_index"],
        "path": str(backup),
        "sha256": json.loads((host.backups / f"{backup.name}.json").read_text())["sha256"],
        "staging": str(result),
        "program": str(release.etcd),
    }
    run = measure_function("member_replay.apply", with_children=True, **arguments)
    seconds = time.monotonic() - began
    status = [release.etcd.with_name("etcdutl"), "snapshot", "status", "--write-out=json", result]
    if json.loads(subprocess.check_output(list(map(str, status))))["revision"] != revision:
        raise RuntimeError(f"the replay has not reached revision {revision}")
    if run.result["verified_index"] != archive["last_index"]:
        raise RuntimeError(f"the replay is not verified: {run.result}")
    print(f"{count} increments: {seconds:.1f} s, {run.mebibytes:.0f} MiB", flush=True)
    return seconds, run.mebibytes
