# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times `status` and `check` on three systemd containers, and the longest pause in writes during `check`."""

from __future__ import annotations

import itertools
import json
import os
import statistics
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from etcd_testbed.gateway import Gateway, GatewayError, encoded
from etcd_testbed.remote import RemoteCluster
from tests.support.ansible_playbook import COLLECTIONS, INSTALLED

from . import role
from .figures import Target, milliseconds, print_targets

MIB = 1024 * 1024
# The last commit without the diagnosis.
BASELINE = "b86a9419"
VERSION = "3.7"
# In MiB. The first is just below the limit up to which `check` hashes by default.
HASHED_SIZE, SIZE = 14, 2048
SMALL_VALUE, LARGE_VALUE = 128, 7000
KEYS_PER_TRANSACTION = 128
MAX_STATUS_RATIO, MAX_CHECK_RATIO = 1.2, 1.5
TIMEOUT = 120


def measure(rounds: int, size: int, baseline: str) -> list[Target]:
    """`size` is in MiB."""
    with role.new_hosts(role.SIZE, "plaintext") as hosts:
        site = _Site(hosts, size)
        site.seconds("deploy")
        status = _status_ratio(site, rounds, baseline)
        print(f"\n{'':42}longest write, ms\n{'check':30}{'time, s':>8}{'median':>7}{'min':>7}{'max':>7}")
        empty = _check(site, "empty", rounds)
        site.fill(HASHED_SIZE, SMALL_VALUE)
        _check(site, f"{HASHED_SIZE} MiB", rounds)
        site.fill(size, LARGE_VALUE)
        full = _check(site, f"{size} MiB", rounds)
        _check(site, f"{size} MiB, check_hashes=true", 1, "--extra-vars=etcd_cluster_check_hashes=true")
    targets = [
        Target("status", MAX_STATUS_RATIO, status, f"× {baseline}"),
        Target(f"check at {size} MiB", MAX_CHECK_RATIO, full / empty, "× an empty cluster"),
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

    def hashes(self) -> str:
        """The line of the metrics that counts the first member's hashes."""
        metrics = self.cluster.gateway_of(self.cluster.endpoints[0]).get("/metrics", TIMEOUT)[1]
        return next(
            line for line in metrics.splitlines() if line.startswith("etcd_mvcc_hash_rev_duration_seconds_count")
        )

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


def _status_ratio(site: _Site, rounds: int, baseline: str) -> float:
    paths = {baseline: role.exported(baseline), "checkout": COLLECTIONS}
    times: dict[str, list[float]] = {name: [] for name in paths}
    # The first round only compiles the plugins.
    for number in range(rounds + 1):
        for name in sorted(paths, reverse=bool(number % 2)):
            with mock.patch.dict(os.environ, {INSTALLED: str(paths[name])}):
                times[name].append(site.seconds("status"))
    print(f"\n{f'status, {rounds} rounds, ms':38}{'median':>7}{'min':>7}{'max':>7}")
    for name, seconds in times.items():
        print(f"{name:38}{milliseconds(seconds[1:])}")
    return statistics.median(times["checkout"][1:]) / statistics.median(times[baseline][1:])


def _check(site: _Site, name: str, rounds: int, *arguments: str) -> float:
    """Prints a row, and returns the median time."""
    times, pauses = [], []
    for _ in range(rounds):
        hashes = site.hashes()
        done = threading.Event()
        with ThreadPoolExecutor() as pool:
            writers = [pool.submit(site.longest_write, url, done) for url in site.cluster.endpoints]
            try:
                times.append(site.seconds("check", *arguments))
            finally:
                done.set()
        pauses.append(max(writer.result() for writer in writers))
    note = "not hashed" if site.hashes() == hashes else "hashed"
    print(f"{name:30}{statistics.median(times):8.1f}{milliseconds(pauses)}  {note}", flush=True)
    return statistics.median(times)
