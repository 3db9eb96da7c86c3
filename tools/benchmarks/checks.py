# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times `status`, `check` and `backup` on three systemd containers, and the longest pause in writes meanwhile."""

from __future__ import annotations

import itertools
import json
import os
import statistics
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from etcd_testbed.gateway import Gateway, GatewayError, encoded
from etcd_testbed.remote import RemoteCluster

from . import role
from .baseline import in_turns
from .figures import Target, milliseconds, print_targets

MIB = 1024 * 1024
VERSION = "3.7"
# In MiB. The first is filled with small values, and the rest with large ones.
SMALL_SIZE, SIZE = 100, 2048
SMALL_VALUE, LARGE_VALUE = 128, 7000
KEYS_PER_TRANSACTION = 128
MAX_CHECK_RATIO = 1.0
MAX_WRITE_MILLISECONDS = 100
TIMEOUT = 120


def measure(rounds: int, size: int, baseline: str | None) -> list[Target]:
    """`size` is in MiB."""
    with role.new_hosts(role.SIZE, "plaintext") as hosts:
        site = _Site(hosts, size)
        site.seconds("deploy")
        _time_status(site, rounds, baseline)
        print(f"\n{'':42}longest write, ms\n{'':30}{'time, s':>8}{'median':>7}{'min':>7}{'max':>7}")
        _check_and_backup(site, "empty", rounds)
        site.fill(min(SMALL_SIZE, size), SMALL_VALUE)
        _check_and_backup(site, f"{min(SMALL_SIZE, size)} MiB", rounds)
        site.fill(size, LARGE_VALUE)
        check, backup = _check_and_backup(site, f"{size} MiB", rounds)
    targets = [
        Target(f"check at {size} MiB", MAX_CHECK_RATIO, check.seconds / backup.seconds, "× backup"),
        Target("longest write during check", MAX_WRITE_MILLISECONDS, 1000 * check.longest_write, "ms"),
        Target("longest write during backup", MAX_WRITE_MILLISECONDS, 1000 * backup.longest_write, "ms"),
    ]
    print_targets(targets)
    return targets


class _Site:
    def __init__(self, hosts: role.Hosts, size: int) -> None:
        self._hosts = hosts
        settings = {"unsafe-no-fsync": True, "quota-backend-bytes": (2 * size + 64) * MIB}
        self._variables = json.dumps({**role.archive_variables(VERSION), "etcd_cluster_settings": settings})
        self.cluster = RemoteCluster({"endpoints": [f"http://{address}:2379" for address in hosts.addresses()]})

    def seconds(self, playbook: str, *arguments: str) -> float:
        return self._hosts.run(f"quorum.etcd.{playbook}", f"--extra-vars={self._variables}", *arguments).seconds

    def fill(self, size: int, value_bytes: int) -> None:
        gateway, value = self.cluster.gateway_of(self.cluster.endpoints[0]), encoded("x" * value_bytes)
        keys = (encoded(f"/bench/{value_bytes}/{number}") for number in itertools.count())
        while int(gateway.call("/maintenance/status", timeout=TIMEOUT)["dbSizeInUse"]) < size * MIB:
            puts = [{"request_put": {"key": next(keys), "value": value}} for _ in range(KEYS_PER_TRANSACTION)]
            gateway.call("/kv/txn", {"success": puts}, timeout=TIMEOUT)
        # Otherwise the kernel would write the data during the measurement.
        os.sync()

    def longest_write(self, url: str, done: threading.Event) -> float:
        """Writes through one member. A client that changed to another one would hide the pause."""
        gateway, longest = self.cluster.gateway_of(url, keeps_alive=True), 0.0
        while not done.wait(0.02):
            began = time.monotonic()
            _put(gateway, began + TIMEOUT)
            longest = max(longest, time.monotonic() - began)
        gateway.close()
        return longest


def _put(gateway: Gateway, deadline: float) -> None:
    """etcd itself gives up on a request after some seconds."""
    while True:
        try:
            gateway.put("probe", "1", TIMEOUT)
            return
        except GatewayError:
            if time.monotonic() > deadline:
                raise


def _time_status(site: _Site, rounds: int, baseline: str | None) -> None:
    # The first round only compiles the plugins.
    times = in_turns(baseline, rounds + 1, lambda _side: site.seconds("status"))
    print(f"\n{f'status, {rounds} rounds, ms':38}{'median':>7}{'min':>7}{'max':>7}")
    for side, seconds in times.items():
        print(f"{side:38}{milliseconds(seconds[1:])}")


class _Timing(NamedTuple):
    """The median time of a playbook, and the longest write during any of its runs, in seconds."""

    seconds: float
    longest_write: float


def _check_and_backup(site: _Site, name: str, rounds: int) -> tuple[_Timing, _Timing]:
    return _time_playbook(site, "check", name, rounds), _time_playbook(site, "backup", name, rounds)


def _time_playbook(site: _Site, playbook: str, name: str, rounds: int) -> _Timing:
    """Prints a row."""
    times, pauses = [], []
    for _ in range(rounds):
        done = threading.Event()
        with tempfile.TemporaryDirectory() as directory, ThreadPoolExecutor() as pool:
            writers = [pool.submit(site.longest_write, url, done) for url in site.cluster.endpoints]
            try:
                times.append(site.seconds(playbook, f"--extra-vars=etcd_cluster_backup_dir={directory}"))
            finally:
                done.set()
        pauses.append(max(writer.result() for writer in writers))
    print(f"{f'{playbook}, {name}':30}{statistics.median(times):8.1f}{milliseconds(pauses)}", flush=True)
    return _Timing(statistics.median(times), max(pauses))
