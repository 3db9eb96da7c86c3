# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how long the playbook `restore` takes to list a large bucket, its memory, and what it decrypts."""

from __future__ import annotations

import json
import os
import shutil
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import Base, Header
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import HOST, BackupName, taker_name
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.store import NewIncrement, Store
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import age

from etcd_testbed.session import current
from tests.support.age_keys import Key, new_key
from tests.support.ansible_playbook import ansible_environment

from .figures import Target, print_targets

HOSTS = 3
DAYS = (30, 300)
INCREMENTS_PER_DAY = 1445
ENTRIES_PER_INCREMENT = 100
_START = 1_700_000_000
_DAY = 86400
_ID_DIGITS = 16
_CLUSTER_ID = "c" * _ID_DIGITS
_DIGEST = "d" * 64
# A process inherits the peak memory of its parent, so a small one starts the playbook.
_MEASURED = """
import resource, subprocess, sys
subprocess.run(sys.argv[1:], stdout=sys.stderr)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)
"""


class Sample(NamedTuple):
    seconds: float
    mebibytes: float
    decryptions: int


def measure(rounds: int) -> list[Target]:
    small, large = (_listing(days, rounds) for days in DAYS)
    targets = [
        Target("listing of 30 days, time", 15, small.seconds, "s"),
        Target("listing of 30 days, memory", 200, small.mebibytes, "MiB"),
        Target("listing of 30 days, decryptions per backup", 2, small.decryptions / (HOSTS * DAYS[0]), "×"),
        Target("listing of ten times the files, time", 12, large.seconds / small.seconds, "×"),
    ]
    print_targets(targets)
    return targets


def _listing(days: int, rounds: int) -> Sample:
    """Returns the medians for a bucket with the files of this many days."""
    folder = current().new_directory()
    key = new_key(folder / "identity.txt")
    for host in range(1, HOSTS + 1):
        (folder / "download" / f"n{host}").mkdir(parents=True)
        for day in range(days):
            _write_series(folder / "download" / f"n{host}", host, day, key)
    samples = [_run_playbook(folder, key, days) for _round in range(rounds)]
    shutil.rmtree(folder)
    seconds, mebibytes, decryptions = map(statistics.median, zip(*samples, strict=True))
    files = HOSTS * days * INCREMENTS_PER_DAY
    print(f"{files} increments: {seconds:.1f} s, {mebibytes:.0f} MiB, {decryptions:.0f} decryptions", flush=True)
    return Sample(seconds, mebibytes, int(decryptions))


def _write_series(directory: Path, host: int, day: int, key: Key) -> None:
    """Writes a day's files. Only the first and the last increment have content, so reading another is an error."""
    taken_at = _START + day * _DAY + host
    index = 1 + day * INCREMENTS_PER_DAY * ENTRIES_PER_INCREMENT
    member_id = f"{host:x}" * _ID_DIGITS
    time_part = utc_text(taken_at).replace(":", "-")
    name = BackupName(time_part, _CLUSTER_ID, member_id, 2, index, index, 1, taker_name(HOST, member_id))
    base = Base(name.stem, index, "fingerprint", taken_at + 1)
    (directory / f"{base.name}.db.age").touch()
    store = Store(str(directory), ".scratch", 0)
    for number in range(INCREMENTS_PER_DAY):
        first = index + number * ENTRIES_PER_INCREMENT + 1
        saved_at = taken_at + (number + 1) * _DAY / INCREMENTS_PER_DAY
        last = first + ENTRIES_PER_INCREMENT - 1
        header = Header(base, _CLUSTER_ID, member_id, first, last, _DIGEST, _DIGEST, 0, saved_at, False)
        path = store.path(header.name.text)
        Path(f"{path}.age").touch()
        if number in (0, INCREMENTS_PER_DAY - 1):
            with NewIncrement(store) as increment:
                increment.add({"Term": 2, "Index": header.last, "Data": b"write"})
                increment.store(header)
            age.encrypt(path, f"{path}.age", [key.recipient])
            os.unlink(path)


def _run_playbook(folder: Path, key: Key, days: int) -> Sample:
    """Runs `restore` without a target for this machine, which only lists the directory."""
    log = folder / "decryptions"
    log.write_text("")
    (folder / "age").write_text(f'#!/bin/sh\necho >> {log}\nexec {shutil.which("age")} "$@"\n')
    (folder / "age").chmod(0o755)
    host = {"ansible_connection": "local", "ansible_become": False, "etcd_cluster_address": "127.0.0.1"}
    (folder / "inventory.json").write_text(json.dumps({"etcd": {"hosts": {"n1": host}}}))
    variables = {
        "etcd_cluster_restore_from": str(folder / "download"),
        "etcd_cluster_backup_identity": str(key.identity),
    }
    playbook = [str(Path(sys.executable).with_name("ansible-playbook")), "-i", str(folder / "inventory.json")]
    command = [
        sys.executable,
        "-c",
        _MEASURED,
        *playbook,
        "quorum.etcd.restore",
        "--check",
        "-e",
        json.dumps(variables),
    ]
    environment = {**os.environ, **ansible_environment(folder), "ANSIBLE_STDOUT_CALLBACK": "default"}
    environment["PATH"] = f"{folder}{os.pathsep}{environment['PATH']}"
    began = time.monotonic()
    done = subprocess.run(
        command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True
    )
    seconds = time.monotonic() - began
    counts = [str(HOSTS * days), str(HOSTS * days * INCREMENTS_PER_DAY)]
    if "damaged" in done.stderr or not any(line.split()[2:4] == counts for line in done.stderr.splitlines()):
        raise RuntimeError(f"the listing does not have one period with all files: {done.stderr}")
    return Sample(seconds, int(done.stdout) / 1024, len(log.read_text()))
