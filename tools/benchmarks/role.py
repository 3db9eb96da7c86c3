# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times the role against minimal playbooks, on systemd containers. role_rows.py lists the operations and targets.

Both sides run on stock Ansible and stock hosts, with pipelining, without become, and with no SSH connection open at the
start. Each time is that of a whole `ansible-playbook` process.
"""

from __future__ import annotations

import functools
import itertools
import statistics
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

from etcd_testbed import archives, releases
from etcd_testbed.docker import lab, ssh
from etcd_testbed.session import current
from tests.support.ansible_playbook import ROOT

from .baseline import CHECKOUT, in_turns
from .figures import Target, print_targets
from .plain import playbooks
from .plain_tls import tls_playbooks
from .role_rows import DEPLOY, INVENTORY, ROWS, TLS_DEPLOY, UPGRADE, Row, Setup
from .timing import Timing, timed

SIZE = 3
GROWTH = (5, 9)
UNRELATED_HOSTS = 1000
OLD, NEW = "3.4", "3.5"
VARIABLES = ROOT / "molecule" / "shared" / "role_vars" / "all.yml"
CLIENT_HOST = "app1"
SHARING = "-o ControlMaster=auto -o ControlPersist=60s"
UNCOMPRESSED = f"--extra-vars=ansible_ssh_args='{SHARING}'"
FULL_VARIABLES = {
    "etcd_cluster_root_password": "Sesame-of-the-benchmark",
    "etcd_cluster_clients": [{"name": "app", "hosts": CLIENT_HOST, "dest": "/etc/app/etcd", "prefixes": ["/app/"]}],
    "etcd_cluster_backup_schedule": "daily",
}
# tools/ansible_startup and archive_cache.pth both import this module when Python starts.
STOCK_PROBE = """-c 'import sys; sys.exit("not a stock Python" if "archive_cache" in sys.modules else 0)'"""
STOCK_TASKS: Sequence[Mapping[str, Any]] = (
    {"name": "Remove the module cache", "ansible.builtin.raw": "rm /usr/lib/python3/dist-packages/archive_cache.pth"},
    {
        "name": "Check that the hosts are stock",
        "ansible.builtin.raw": "{{ ansible_python_interpreter }} " + STOCK_PROBE,
    },
    {
        "name": "Check that tools/ansible_startup is not on PYTHONPATH",
        "ansible.builtin.raw": "{{ ansible_playbook_python }} " + STOCK_PROBE,
        "delegate_to": "localhost",
        "run_once": True,
    },
)
WRITE_TASK = {
    "name": "Write a key",
    "ansible.builtin.raw": "ETCDCTL_API=3 /opt/etcd/bin/etcdctl put some value",
    "run_once": True,
}


@dataclass
class Figure:
    """The runs of one row."""

    role: list[Timing] = field(default_factory=list)
    plain: list[Timing] = field(default_factory=list)
    uncompressed: list[Timing] = field(default_factory=list)
    """The plain playbook without SSH compression."""

    @property
    def ratio(self) -> float:
        return _median(self.role) / _median(self.plain)

    @property
    def tasks(self) -> int:
        return max(len(run.tasks) for run in self.role)

    def targets(self, row: Row) -> Iterator[Target]:
        if row.ratio:
            yield Target(row.name, row.ratio, self.ratio, "× the plain playbook")
        if row.tasks:
            yield Target(row.name, row.tasks, self.tasks, "tasks shown")


def measure(rounds: int, only: Collection[str] = (), growth: bool = False, profile: bool = False) -> list[Target]:
    """Prints the tables and returns the targets for three hosts. `only` selects rows by name."""
    rows = [row for row in ROWS if (row.name in only if only else growth or row is not INVENTORY)]
    figures = _figures(SIZE, rows, rounds)
    for row, figure in figures.items():
        if profile or not all(target.is_met for target in figure.targets(row)):
            print_profile(row.name, figure.role)
    _print_table(SIZE, rounds, figures)
    growing = [row for row in rows if row.setup == "plaintext" and row.plain]
    if growth and growing:
        for size in GROWTH:
            _print_table(size, rounds, _figures(size, growing, rounds))
    targets = [target for row, figure in figures.items() for target in figure.targets(row)]
    print_targets(targets)
    return targets


def compare(commit: str, rounds: int, only: Collection[str] = ()) -> list[Target]:
    """Times the role beside that of another commit. Each gets new hosts in every round, and they alternate."""
    rows = [row for row in ROWS if (row.name in only if only else row is not INVENTORY)]
    old, new = ({row: Figure() for row in rows} for _ in range(2))

    def add_round(side: str) -> None:
        print(f"\nWith the role of {side}", flush=True)
        _add_rounds(SIZE, new if side == CHECKOUT else old, 1)

    in_turns(commit, rounds, add_round)
    _print_table(SIZE, rounds, new)
    print(f"\n{commit:24}{'role, s':>9}{'checkout ÷ commit':>19}")
    ratios = {row: _median(new[row].role) / _median(old[row].role) for row in rows}
    for row, ratio in ratios.items():
        print(f"{row.name:24}{_median(old[row].role):9.1f}{ratio:19.2f}")
    targets = [target for row, figure in new.items() for target in figure.targets(row)]
    print_targets(targets)
    return targets


def _figures(size: int, rows: Sequence[Row], rounds: int) -> dict[Row, Figure]:
    figures = {row: Figure() for row in rows}
    _add_rounds(size, figures, rounds)
    return figures


def _add_rounds(size: int, figures: Mapping[Row, Figure], rounds: int) -> None:
    for setup, group in itertools.groupby(figures, lambda row: row.setup):
        selected = list(group)
        labs, rounds_per_lab = (1, rounds) if all(row.repeatable for row in selected) else (rounds, 1)
        for _ in range(labs):
            with new_hosts(size, setup) as hosts:
                if selected[0] not in (DEPLOY, TLS_DEPLOY):
                    hosts.deploy(with_plain=any(row.plain for row in selected))
                for row in selected * rounds_per_lab:
                    hosts.add_round(row, figures[row])
            if DEPLOY in selected or UPGRADE in selected:
                _add_uncompressed_round(size, figures)


def _add_uncompressed_round(size: int, figures: Mapping[Row, Figure]) -> None:
    """Runs the plain playbooks that transfer an archive. They cannot be repeated, so they get new hosts."""
    with new_hosts(size, "plaintext") as hosts:
        for row in (DEPLOY, UPGRADE):
            timing = hosts.run_uncompressed(row)
            if row in figures:
                figures[row].uncompressed.append(timing)


def _median(runs: Sequence[Timing]) -> float:
    return statistics.median(run.seconds for run in runs)


def _print_table(size: int, rounds: int, figures: Mapping[Row, Figure]) -> None:
    print(f"\n{f'{size} hosts, median of {rounds}':24}{'role, s':>9}{'plain, s':>9}{'ratio':>7}{'tasks':>7}")
    for row, figure in figures.items():
        comparison = f"{_median(figure.plain):9.1f}{figure.ratio:7.2f}" if figure.plain else ""
        print(f"{row.name:24}{_median(figure.role):9.1f}{comparison:16}{figure.tasks:7}", flush=True)
        if figure.uncompressed:
            seconds = _median(figure.uncompressed)
            print(f"{'  plain without -C':33}{seconds:9.1f}{_median(figure.role) / seconds:7.2f}", flush=True)


def print_profile(name: str, runs: Sequence[Timing]) -> None:
    median = sorted(runs, key=lambda run: run.seconds)[len(runs) // 2]
    print(f"\n{name}, median run, seconds; the last task includes the exit")
    for task, seconds in (("(start-up)", median.startup), *median.tasks, ("(total)", median.seconds)):
        print(f"{seconds:7.2f}  {task.split(' : ', 1)[-1]}")


@functools.cache
def _archive(minor: str) -> Path:
    return archives.pack(current().new_directory(), releases.find(minor).version)


def archive_variables(minor: str) -> dict[str, str]:
    archive = _archive(minor)
    return {
        "etcd_cluster_archive": str(archive),
        "etcd_cluster_archive_checksum": Path(f"{archive}.checksum").read_text(),
    }


@contextmanager
def new_hosts(size: int, setup: Setup) -> Iterator[Hosts]:
    members = tuple(f"etcd{number}" for number in range(1, size + 1))
    names = (*members, CLIENT_HOST) if setup == "full" else members
    scenario = lab.Scenario("benchmark_role", current().new_directory(), names, {}, kind="systemd", version=None)
    lab.create(scenario)
    try:
        _use_default_sharing(scenario)
        hosts = Hosts(scenario, members, setup)
        hosts.run_tasks(STOCK_TASKS)
        yield hosts
    finally:
        lab.destroy(scenario)


def _use_default_sharing(scenario: lab.Scenario) -> None:
    """Removes the test bed's `ControlPath`, which stock Ansible does not have."""
    inventory = yaml.safe_load(scenario.inventory.read_text())
    for variables in (inventory["all"]["vars"], *inventory["all"]["hosts"].values()):
        if "ansible_ssh_common_args" in variables:
            variables.update(ssh.default_sharing(variables["ansible_ssh_common_args"], scenario.files))
    scenario.inventory.write_text(yaml.safe_dump(inventory, sort_keys=False))


class Hosts:
    """A lab on which the role and the plain playbooks each run their own cluster."""

    def __init__(self, scenario: lab.Scenario, members: Sequence[str], setup: Setup) -> None:
        self._scenario = scenario
        directory = scenario.directory
        variables = {
            **yaml.safe_load(VARIABLES.read_text()),
            "etcd_cluster_install_from": "archive",
            "etcd_cluster_program_dir": "/opt/etcd/bin",
        }
        if setup == "plaintext":
            variables |= archive_variables(OLD)
            self._plain = playbooks(directory, members, {"deploy": _archive(OLD), "upgrade": _archive(NEW)})
        else:
            variables |= archive_variables(NEW)
            variables |= {"etcd_cluster_tls": True, "etcd_cluster_ca_dir": str(directory / "ca")}
            self._plain = tls_playbooks(directory, members, _archive(NEW))
        if setup == "full":
            variables |= FULL_VARIABLES
        groups = {
            # The variable overrides the `become` keyword of the collection's playbooks.
            "all": {"vars": {"ansible_become": False}},
            "etcd": {"hosts": dict.fromkeys(members), "vars": variables},
        }
        self._inventories = [f"--inventory={path}" for path in (scenario.inventory, self._write("groups", groups))]

    def addresses(self) -> list[str]:
        hosts = yaml.safe_load(self._scenario.inventory.read_text())["all"]["hosts"]
        return [host["etcd_address"] for host in hosts.values()]

    def deploy(self, with_plain: bool) -> None:
        """Creates the clusters when no selected row does."""
        self.run("quorum.etcd.deploy")
        if with_plain:
            self.run(str(self._plain["deploy"]))

    def add_round(self, row: Row, figure: Figure) -> None:
        """Runs each side once. The role goes first in every other round."""
        sides = [("role", figure.role, [f"quorum.etcd.{row.playbook}", *self._prepare(row)])]
        if row.plain:
            sides.append(("plain", figure.plain, [str(self._plain[row.plain])]))
        if len(figure.role) % 2:
            sides.reverse()
        for side, runs, arguments in sides:
            runs.append(self.run(*arguments))
            print(f"{row.name}, round {len(runs)}, {side}: {runs[-1].seconds:.1f} s", flush=True)

    def run_uncompressed(self, row: Row) -> Timing:
        return self.run(str(self._plain[str(row.plain)]), UNCOMPRESSED)

    def run_tasks(
        self, tasks: Sequence[Mapping[str, Any]], hosts: str = "all", arguments: Sequence[str] = ()
    ) -> Timing:
        play = {"hosts": hosts, "gather_facts": False, "tasks": list(tasks)}
        return self.run(str(self._write("tasks", [play])), *arguments)

    def use_action_plugins(self, directory: Path) -> None:
        """Lets `run_tasks` use the plugins in a directory. Ansible looks for them beside the playbook."""
        (self._scenario.directory / "action_plugins").symlink_to(directory)

    def _prepare(self, row: Row) -> list[str]:
        """Returns the role's additional arguments."""
        if row is UPGRADE:
            # Without any write, the members would have to take a snapshot before upgrading from 3.4.
            self.run_tasks([WRITE_TASK], "etcd")
            variables = {"etcd_cluster_upgrade_to": releases.find(NEW).version, **archive_variables(NEW)}
            return [f"--extra-vars=@{self._write('upgrade', variables)}"]
        if row is INVENTORY:
            # No play targets them.
            hosts = {f"other{number}": {"ansible_connection": "local"} for number in range(UNRELATED_HOSTS)}
            return [f"--inventory={self._write('others', {'others': {'hosts': hosts}})}"]
        return []

    def _write(self, name: str, content: object) -> Path:
        file = self._scenario.directory / f"{name}.yml"
        file.write_text(yaml.safe_dump(content, sort_keys=False))
        return file

    def run(self, *arguments: str) -> Timing:
        # Otherwise a run would inherit the connections of the previous one, unless they had just expired.
        ssh.disconnect(self._scenario.files)
        return timed([*self._inventories, *arguments], self._scenario.directory)
