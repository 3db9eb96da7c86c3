# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts with systemd, their inventory, and the playbooks and commands that run on them.

with hosts_with_systemd(tmp_path, "n1", "n2") as hosts:
    site = Site(tmp_path, hosts, root_password="secret")
    site.play("deploy")
    assert codes(site.failures("uninstall")) == {"uninstall_unconfirmed"}
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Any

import yaml

from etcd_testbed.docker import lab
from etcd_testbed.docker.engine import connect
from etcd_testbed.docker.lab import Scenario
from tests.support.ansible_playbook import PlaybookBroken, PlaybookRun, TaskEnded
from tests.support.commands import printed_by

VARIABLES = {
    "ansible_become": False,
    "etcd_cluster_address": "{{ etcd_address }}",
    "etcd_cluster_install_from": "present",
    "etcd_cluster_settings": {"unsafe-no-fsync": True},
}
"""The default group variables: Docker assigns addresses, Ansible connects as root, and the test bed supplies etcd."""
CLOSED_PORT = {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": 1}
"""The variables of an unreachable host."""
Result = Mapping[str, Any]


@contextmanager
def hosts_with_systemd(folder: Path, *names: str, **options: Any) -> Iterator[dict[str, Any]]:
    """Yields each host's variables for Ansible, and removes the hosts afterwards. `options` are those of a Scenario."""
    scenario = Scenario("site", folder / "lab", names, cluster={}, kind="systemd", **{"version": None, **options})
    try:
        lab.create(scenario)
        yield yaml.safe_load(scenario.inventory.read_text())["all"]["hosts"]
    finally:
        lab.destroy(scenario)


def containers_of(hosts: Mapping[str, Any]) -> dict[str, Any]:
    by_address = {
        network["IPAddress"]: container
        for container in connect().containers.list(ignore_removed=True)
        for network in container.attrs["NetworkSettings"]["Networks"].values()
    }
    return {name: by_address[host["etcd_address"]] for name, host in hosts.items()}


def shared_directory(folder: Path) -> Path:
    """Returns the directory with the SSH key and sockets of the hosts of `hosts_with_systemd`."""
    return folder / "lab" / "lab"


def prefixed(**variables: Any) -> dict[str, Any]:
    return {f"etcd_cluster_{name}": value for name, value in variables.items()}


def failed(tasks: Iterable[TaskEnded]) -> list[Result]:
    """Returns the results of the tasks that failed or whose host was unreachable."""
    return [task.result for task in tasks if task.outcome not in ("ok", "skipped")]


def codes(failures: Iterable[Result]) -> set[str | None]:
    """Returns the error and refusal codes. None stands for a failure without a code, such as that of `check`."""
    return {(failure.get("error") or failure.get("refusal") or {}).get("code") for failure in failures}


class Site:
    """A set of hosts and their inventory, on which a test runs playbooks and commands.

    `group`, `variables` and `hostvars` are the inventory. Change them between runs as an operator would.

    The role's variables have no prefix, here and in the keyword arguments of a run, which become extra variables.
    A playbook is a path, or the short name of one of the collection's.
    """

    def __init__(self, folder: Path, hosts: dict[str, Any], group: Iterable[str] = (), **variables: Any) -> None:
        self.folder, self.hostvars, self.variables = folder, hosts, variables
        self.group = list(group or hosts)
        self.inventory = folder / "hosts.yml"
        self.environment: Mapping[str, str] = {}
        """Additional environment variables of ansible-playbook."""
        self.output = ""
        """The text and the results of the last run that ended."""
        self._written = ""
        self.containers = containers_of(hosts)

    def address(self, name: str) -> str:
        host = self.hostvars[name]
        return str(host.get("etcd_cluster_address", host["etcd_address"]))

    def shell(self, name: str, command: str, *arguments: object) -> str:
        """Runs a command as root, and returns its output. The command must succeed."""
        return printed_by(self.containers[name], command, *arguments).strip()

    def on_all(self, command: str, names: Iterable[str] = ()) -> dict[str, str]:
        """Runs a command on the named hosts, by default on the whole group, and returns the output by host."""
        return {name: self.shell(name, command) for name in names or self.group}

    @property
    def pids(self) -> dict[str, str]:
        return self.on_all("systemctl show --property=MainPID --value etcd")

    @contextmanager
    def firewall(self, name: str, rule: str) -> Iterator[None]:
        """Applies an iptables rule on a host during the block."""
        self.shell(name, f"iptables --insert {rule}")
        try:
            yield
        finally:
            self.shell(name, f"iptables --delete {rule}")

    def inventory_content(self) -> dict[str, Any]:
        hosts = {name: self.hostvars[name] for name in self.group}
        return {"etcd": {"hosts": hosts, "vars": {**VARIABLES, **prefixed(**self.variables)}}}

    def write_inventory(self) -> None:
        self._written = self._inventory_text()
        self.inventory.write_text(self._written)

    def _inventory_text(self) -> str:
        return yaml.safe_dump(self.inventory_content(), sort_keys=False)

    def write_play(self, **keywords: Any) -> Path:
        path = self.folder / "play.yml"
        path.write_text(json.dumps([{"hosts": "etcd", "gather_facts": False, **keywords}]))
        return path

    def arguments(self, playbook: str | Path, *options: str, **variables: Any) -> list[str]:
        """Updates the inventory file, and returns the arguments for ansible-playbook."""
        # A test's direct edits of the file last until the generated content changes.
        if self._inventory_text() != self._written:
            self.write_inventory()
        name = str(playbook) if "/" in str(playbook) else f"quorum.etcd.{playbook}"
        return ["-i", str(self.inventory), name, "-e", json.dumps(prefixed(**variables)), *options]

    def launch(self, playbook: str | Path, *options: str, **variables: Any) -> PlaybookRun:
        """Returns a playbook run that starts when it is iterated over."""
        return PlaybookRun(self.arguments(playbook, *options, **variables), self.folder, self.environment)

    def run(
        self, playbook: str | Path, *options: str, exit_code: int | None = None, **variables: Any
    ) -> list[TaskEnded]:
        """Runs a playbook and returns all tasks, including failed ones. Verifies `exit_code` if it is given."""
        run = self.launch(playbook, *options, **variables)
        tasks = [event for event in run if isinstance(event, TaskEnded)]
        self.output = "".join(run.text) + json.dumps([task.result for task in tasks], ensure_ascii=False)
        problems = [(task.name, task.host, task.result) for task in tasks if task.outcome not in ("ok", "skipped")]
        assert exit_code in (None, run.exit_code), f"{playbook} exited with {run.exit_code}: {problems} {run.text}"
        return tasks

    def play(self, playbook: str | Path, *options: str, **variables: Any) -> list[TaskEnded]:
        """Runs a playbook that must succeed."""
        return self.run(playbook, *options, exit_code=0, **variables)

    def printed(self, playbook: str | Path, *options: str, **variables: Any) -> str:
        """Returns what a playbook prints with Ansible's default callback, the only one that shortens failures."""
        environment = {**self.environment, "ANSIBLE_STDOUT_CALLBACK": "default"}
        run = PlaybookRun(self.arguments(playbook, *options, **variables), self.folder, environment)
        # Without the JSON callback, a failed run has no events.
        with suppress(PlaybookBroken):
            list(run)
        return "".join(run.text)

    def play_tasks(self, host: str, *tasks: dict[str, Any]) -> list[TaskEnded]:
        return self.play(self.write_play(hosts=host, tasks=tasks))

    def changes(self, playbook: str | Path, *options: str, **variables: Any) -> list[str]:
        """Runs a playbook that must succeed, and returns the names of the tasks that report a change."""
        return [task.name for task in self.play(playbook, *options, **variables) if task.changed]

    def failures(self, playbook: str | Path, *options: str, **variables: Any) -> list[Result]:
        """Runs a playbook, and returns the results of its failed tasks."""
        return failed(self.run(playbook, *options, **variables))

    def failure(self, playbook: str | Path, *options: str, **variables: Any) -> Result:
        """Runs a playbook that must fail, and returns the result of the first failed task."""
        tasks = self.run(playbook, *options, exit_code=2, **variables)
        return next(task.result for task in tasks if task.outcome == "failed")

    @contextmanager
    def killed_after(
        self, task: str, playbook: str, *options: str, results: int = 1, changed: bool = False, **variables: Any
    ) -> Iterator[None]:
        """Enters when tasks with `task` in their name have succeeded `results` times, and kills the run on exit.

        Steps that had nothing to do are not counted. With `changed`, only the results that report a change are.
        """
        with closing(iter(self.launch(playbook, *options, **variables))) as events:
            for ended in (event for event in events if isinstance(event, TaskEnded) and not event.was_skipped):
                assert ended.outcome != "failed", ended
                results -= task in ended.name and ended.outcome == "ok" and (ended.changed or not changed)
                if not results:
                    break
            assert not results, f"{playbook} ended before the task {task!r}"
            yield

    def kill_after(self, task: str, playbook: str, *options: str, **keywords: Any) -> None:
        with self.killed_after(task, playbook, *options, **keywords):
            pass
