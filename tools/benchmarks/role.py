# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times the role (deploy with and without TLS, no-op deploy, restart, upgrade, rotation) against minimal playbooks.

The hosts are systemd containers. Each run is a separate process, timed from the start of its play. split.py defines the
columns.
"""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from etcd_testbed import archives, releases
from etcd_testbed.docker import lab
from etcd_testbed.session import current
from tests.ansible_playbook import ROOT, PlaybookRun, TaskEnded

from .figures import Target, print_targets
from .plain import playbooks
from .plain_tls import tls_playbooks
from .split import Split, TaskTime, split

SIZE = 3
GROWTH = (3, 5, 9)
UNRELATED_HOSTS = 1000
OLD, NEW = "3.4", "3.5"
PINGS = 10
SLOWEST_TASKS = 8
VARIABLES = ROOT / "molecule" / "shared" / "role_vars" / "all.yml"
DEPLOY, AGAIN, RESTART, UPGRADE = "deploy", "deploy again", "restart", "upgrade"
TLS_DEPLOY, ROTATE = "deploy with TLS", "rotate certificates"
RATIO_TARGETS = {DEPLOY: 1.0, AGAIN: 0.4, RESTART: 1.3, UPGRADE: 1.2, TLS_DEPLOY: 1.0, ROTATE: 1.0}
"""The role's time divided by that of the plain playbook, on three hosts."""


@dataclass(frozen=True)
class Figure:
    """The role's median run, and the median time of the plain playbook."""

    parts: Split
    tasks: Sequence[TaskTime]
    plain: float

    @property
    def ratio(self) -> float:
        return self.parts.seconds / self.plain


def measure(rounds: int, growth: bool = False) -> list[Target]:
    """Prints the tables and returns the targets for three hosts."""
    figures = {**Hosts(SIZE).plaintext_figures(rounds), **Hosts(SIZE).tls_figures(rounds)}
    _print_table(SIZE, figures)
    targets = [
        Target(name, limit, figures[name].ratio, "× the plain playbook") for name, limit in RATIO_TARGETS.items()
    ]
    for target, figure in zip(targets, map(figures.__getitem__, RATIO_TARGETS), strict=True):
        if not target.is_met:
            _print_profile(target.name, figure.tasks)
    if growth:
        for size in GROWTH[1:]:
            _print_table(size, Hosts(size).plaintext_figures(1))
        alone, among_others = Hosts(SIZE).inventory_figures(rounds)
        print(f"\n{AGAIN}: {alone:.1f} s, and {among_others:.1f} s with {UNRELATED_HOSTS} unrelated hosts")
    print_targets(targets)
    return targets


def _print_table(size: int, figures: Mapping[str, Figure]) -> None:
    print(f"\n{f'{size} hosts, seconds':22}{'all':>7}{'etcd':>7}{'rule':>7}{'conn':>7}{'ours':>7}{'plain':>8}{'x':>7}")
    for name, figure in figures.items():
        parts = figure.parts
        columns = "".join(
            f"{one:7.1f}" for one in (parts.seconds, parts.etcd, parts.rule, parts.connection, parts.ours)
        )
        print(f"{name:22}{columns}{figure.plain:8.1f}{figure.ratio:7.2f}", flush=True)


def _print_profile(name: str, tasks: Sequence[TaskTime]) -> None:
    ordered = sorted(tasks, key=lambda task: -task.seconds)
    print(f"\n{name}, slowest of {len(tasks)} tasks, seconds")
    for task in ordered[:SLOWEST_TASKS]:
        print(f"{task.seconds:7.1f}  {task.name.rpartition(' : ')[2]}")
    print(f"{_seconds(ordered[SLOWEST_TASKS:]):7.1f}  all others", flush=True)


class Hosts:
    """Runs the benchmark on a lab of `size` hosts."""

    def __init__(self, size: int) -> None:
        self.names = tuple(f"etcd{number}" for number in range(1, size + 1))
        self.directory = current().new_directory()
        self.old, self.new = (releases.find(minor).version for minor in (OLD, NEW))

    def plaintext_figures(self, rounds: int) -> dict[str, Figure]:
        packed = {"deploy": archives.pack(self.directory, self.old), "upgrade": archives.pack(self.directory, self.new)}
        plain = playbooks(self.directory, self.names, packed)
        with self._lab():
            found = {
                DEPLOY: self._compare("deploy", plain["deploy"]),
                AGAIN: self._compare("deploy", plain["deploy"], rounds),
                RESTART: self._compare("restart", plain["restart"], rounds),
            }
            # Without any write, the members would have to take a snapshot before upgrading from 3.4.
            self._run(str(self._write()))
            target = f"--extra-vars=etcd_cluster_upgrade_to={self.new} archived={self.new}"
            return {**found, UPGRADE: self._compare("upgrade", plain["upgrade"], 1, target)}

    def tls_figures(self, rounds: int) -> dict[str, Figure]:
        plain = tls_playbooks(self.directory, self.names, archives.pack(self.directory, self.new))
        with self._lab(etcd_cluster_tls=True, etcd_cluster_ca_dir=str(self.directory / "ca"), archived=self.new):
            return {
                TLS_DEPLOY: self._compare("deploy", plain["deploy"]),
                ROTATE: self._compare("rotate_certificates", plain["rotate"], max(1, rounds // 2)),
            }

    def inventory_figures(self, rounds: int) -> tuple[float, float]:
        """The time of a no-op deploy without and with unrelated hosts in the inventory."""
        archives.pack(self.directory, self.old)
        # No play targets them.
        hosts = {f"other{number}": {"ansible_connection": "local"} for number in range(UNRELATED_HOSTS)}
        others = f"--inventory={self._inventory('others', {'others': {'hosts': hosts}})}"
        with self._lab():
            self._run("quorum.etcd.deploy")
            runs = [[self._run("quorum.etcd.deploy", *extra) for extra in ((), (others,))] for _ in range(rounds)]
        alone, among_others = (statistics.median(map(_seconds, column)) for column in zip(*runs, strict=True))
        return alone, among_others

    def _compare(self, playbook: str, plain: Path, rounds: int = 1, *arguments: str) -> Figure:
        """Alternates between the role and the plain playbook."""
        runs = [(self._run(f"quorum.etcd.{playbook}", *arguments), self._run(str(plain))) for _ in range(rounds)]
        median = sorted((ours for ours, _theirs in runs), key=_seconds)[rounds // 2]
        return Figure(
            split(median, self._ping_seconds), median, statistics.median(_seconds(one) for _ours, one in runs)
        )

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
            self._ping_seconds = self._ping()
            yield
        finally:
            lab.destroy(scenario)

    def _inventory(self, name: str, children: Mapping[str, Any]) -> Path:
        file = self.directory / f"{name}.yml"
        file.write_text(yaml.safe_dump({"all": {"children": dict(children)}}))
        return file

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
        began, latest = began or run.began, latest or now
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
