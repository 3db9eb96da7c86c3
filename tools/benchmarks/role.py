# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times the role (deploy, no-op deploy, restart, upgrade, certificate rotation) against minimal playbooks.

The hosts are systemd containers. Each run is a separate process, timed from its first task. split.py defines the
columns.
"""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml

from etcd_testbed import archives, releases
from etcd_testbed.docker import lab
from etcd_testbed.session import current
from tests.ansible_playbook import ROOT, PlaybookRun, TaskEnded

from .figures import Target, print_targets
from .plain import playbooks
from .split import Split, TaskTime, split

SIZES = (3, 5)
GROWTH = (3, 5, 7, 9)
CLUSTERS = 10
OLD, NEW = "3.4", "3.5"
PINGS = 10
VARIABLES = ROOT / "molecule" / "shared" / "role_vars" / "all.yml"
DEPLOY, AGAIN, RESTART, UPGRADE, ROTATE = "deploy", "deploy again", "restart", "upgrade", "rotate certificates"
THREE_MEMBER_TARGET = {AGAIN: 4.0, RESTART: 7.5, UPGRADE: 18.0}
"""The targets for three hosts. A restart may take 2.5 s per member."""


def measure(rounds: int, growth: bool = False) -> list[Target]:
    """Prints the tables and returns the targets for three hosts."""
    targets: list[Target] = []
    for size in GROWTH if growth else SIZES:
        figures = Hosts(size).figures(rounds)
        _print_table(size, figures)
        if size == min(SIZES):
            targets = [
                Target(f"{name}, {size} hosts", limit, figures[name][0].seconds, "s")
                for name, limit in THREE_MEMBER_TARGET.items()
            ]
    if growth:
        _print_inventory_scaling(rounds)
    print_targets(targets)
    return targets


def _print_table(size: int, figures: Mapping[str, tuple[Split, float | None]]) -> None:
    print(f"\n{f'{size} hosts, seconds':22}{'all':>7}{'etcd':>7}{'rule':>7}{'conn':>7}{'ours':>7}{'plain':>8}{'x':>7}")
    for name, (parts, plain) in figures.items():
        columns = (parts.seconds, parts.etcd, parts.rule, parts.connection, parts.ours)
        baseline = f"{plain:8.1f}{parts.seconds / plain:7.1f}" if plain else ""
        print(f"{name:22}{''.join(f'{seconds:7.1f}' for seconds in columns)}{baseline}", flush=True)


class Hosts:
    """Runs the benchmark on a lab of `size` hosts."""

    def __init__(self, size: int) -> None:
        self.names = tuple(f"etcd{number}" for number in range(1, size + 1))
        self.directory = current().new_directory()
        self.old, self.new = (releases.find(minor).version for minor in (OLD, NEW))

    def figures(self, rounds: int) -> dict[str, tuple[Split, float | None]]:
        """The role's time breakdown and the baseline playbook's time, by operation."""
        packed = {name: archives.pack(self.directory, version) for name, version in self._releases.items()}
        with self._lab():
            plain = playbooks(self.directory, self.names, packed)
            ping = self._ping()
            found: dict[str, tuple[Split, float | None]] = {}

            def run(name: str, playbook: str, times: int, *arguments: str, baseline: str = "") -> None:
                ours, theirs = [], []
                for _ in range(times):
                    ours.append(split(self._run(f"quorum.etcd.{playbook}", *arguments), ping))
                    theirs += [_seconds(self._run(str(plain[baseline])))] if baseline else []
                median = sorted(ours, key=lambda one: one.seconds)[len(ours) // 2]
                found[name] = (median, statistics.median(theirs) if theirs else None)

            run(DEPLOY, "deploy", 1, baseline="deploy")
            run(AGAIN, "deploy", rounds, baseline="deploy")
            run(RESTART, "restart", max(1, rounds // 2), baseline="restart")
            # Without any write, the members would have to take a snapshot before upgrading from 3.4.
            self._run(str(self._write()))
            run(
                UPGRADE,
                "upgrade",
                1,
                f"--extra-vars=etcd_cluster_upgrade_to={self.new}",
                f"--extra-vars=archived={self.new}",
                baseline="upgrade",
            )
        with self._lab(etcd_cluster_tls=True, etcd_cluster_ca_dir=str(self.directory / "ca"), archived=self.new):
            self._run("quorum.etcd.deploy")
            run(ROTATE, "rotate_certificates", 1)
        return found

    def time_noop_deploy(self, clusters: int, rounds: int) -> tuple[float, int]:
        """Times a no-op deploy of one cluster in an inventory of `clusters`. Also returns the number of hosts."""
        archives.pack(self.directory, self.old)
        with self._lab():
            for number in range(1, clusters):
                self._add_other_cluster(number)
            self._run("quorum.etcd.deploy")
            return statistics.median(_seconds(self._run("quorum.etcd.deploy")) for _ in range(rounds)), clusters * len(
                self.names
            )

    @property
    def _releases(self) -> dict[str, str]:
        return {"deploy": self.old, "upgrade": self.new}

    @contextmanager
    def _lab(self, **variables: Any) -> Iterator[None]:
        scenario = lab.Scenario("benchmark_role", self.directory, self.names, cluster={}, kind="systemd", version=None)
        lab.create(scenario)
        try:
            archive = f"{self.directory}/etcd-{{{{ archived }}}}.tar.gz"
            shared = {
                **yaml.safe_load(VARIABLES.read_text()),
                "archived": self.old,
                "etcd_cluster_install_from": "archive",
                "etcd_cluster_program_dir": "/opt/etcd/bin",
                "etcd_cluster_archive": archive,
                "etcd_cluster_archive_checksum": f"{{{{ lookup('ansible.builtin.file', '{self.directory}/etcd-'"
                " ~ archived ~ '.tar.gz.checksum') }}",
                **variables,
            }
            self._inventory("group", {"etcd": {"hosts": dict.fromkeys(self.names), "vars": shared}})
            self._inventories = [scenario.inventory, self.directory / "group.yml"]
            yield
        finally:
            lab.destroy(scenario)

    def _inventory(self, name: str, children: Mapping[str, Any]) -> Path:
        file = self.directory / f"{name}.yml"
        file.write_text(yaml.safe_dump({"all": {"children": dict(children)}}))
        return file

    def _add_other_cluster(self, number: int) -> None:
        """Adds a cluster to the inventory that the play does not target."""
        names = [f"other{number}-{name}" for name in self.names]
        hosts = {name: {"ansible_host": f"192.0.2.{place}"} for place, name in enumerate(names, 1)}
        self._inventories.append(self._inventory(f"other{number}", {f"other{number}": {"hosts": hosts}}))

    def _ping(self) -> float:
        """The median duration of a ping task, in seconds."""
        tasks = [{"name": f"Ping {number}", "ansible.builtin.ping": {}} for number in range(PINGS)]
        return statistics.median(task.seconds for task in self._run(str(self._playbook("pings", tasks)))[1:])

    def _write(self) -> Path:
        task = {"name": "Write a key", "ansible.builtin.command": "/opt/etcd/bin/etcdctl put some value"}
        return self._playbook("write", [{**task, "environment": {"ETCDCTL_API": "3"}, "run_once": True}])

    def _playbook(self, name: str, tasks: Sequence[Mapping[str, Any]]) -> Path:
        file = self.directory / f"{name}.yml"
        file.write_text(yaml.safe_dump([{"hosts": "etcd", "gather_facts": False, "tasks": tasks}], sort_keys=False))
        return file

    def _run(self, *arguments: str) -> list[TaskTime]:
        inventories = [f"--inventory={path}" for path in self._inventories]
        return list(_task_times(PlaybookRun([*inventories, *arguments], self.directory)))


def _task_times(run: PlaybookRun) -> Iterator[TaskTime]:
    """Yields the tasks of a run in order. Raises RuntimeError if the run failed.

    The callback reports no task starts for plays with a fully qualified strategy name. A task is therefore timed from
    the previous task's last result to its own.
    """
    ended: list[TaskEnded] = []
    began = latest = None
    broken: TaskEnded | None = None
    for event in run:
        now = time.monotonic()
        began, latest = began or now, latest or now
        if not isinstance(event, TaskEnded):
            continue
        if ended and event.name != ended[0].name:
            yield TaskTime(ended[0].name, latest - began, tuple(ended))
            began, ended = latest, []
        ended.append(event)
        latest = now
        broken = event if event.outcome in ("failed", "unreachable") else broken
    if run.exit_code or began is None or not ended:
        raise RuntimeError(f"{broken.name}: {broken.result.get('msg')}" if broken else "ansible-playbook failed")
    yield TaskTime(ended[0].name, time.monotonic() - began, tuple(ended))


def _seconds(tasks: Sequence[TaskTime]) -> float:
    return sum(task.seconds for task in tasks)


def _print_inventory_scaling(rounds: int) -> None:
    print("\ndeploy again, 3 hosts, seconds, by clusters in the inventory\n")
    for clusters in (1, CLUSTERS):
        seconds, hosts = Hosts(min(SIZES)).time_noop_deploy(clusters, rounds)
        print(f"{clusters:3} clusters, {hosts:3} hosts{seconds:9.1f}", flush=True)
