# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts for the documented plays of etcd_member.

The hosts are loopback addresses, so the documented ports apply. The settings file and the service are substituted.
"""

from __future__ import annotations

import json
import os
import random
import re
import shlex
import shutil
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

from etcd_testbed import releases, waiting
from etcd_testbed.gateway import Gateway
from etcd_testbed.session import current
from tests.integration.docs.readme import MEMBERS_GUIDE, files
from tests.support.ansible_playbook import TaskEnded, run
from tests.support.documentation import tasks_in
from tools.demo.starter import Starter

NETWORK = "10.0.0"
READY_SECONDS = 120.0
ROOT = MEMBERS_GUIDE.parents[2]


class Site:
    """The hosts n1 to n4 of the members guide, and its playbooks."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.network = f"127.{random.randint(2, 250)}.{random.randint(0, 250)}"
        self._release = releases.find()
        self._running: dict[str, int] = {}
        self.starter = Starter(self._start_service, directory)
        self.gateway = Gateway(f"http://{self.address('n1')}:2379")
        self.preview: list[TaskEnded] = []
        (directory / "inventory.yml").write_text(yaml.safe_dump(self._inventory()))
        for name in ("join.yml", "remove.yml", "info.yml"):
            self.install(name, files(MEMBERS_GUIDE)[name])

    def install(self, name: str, playbook: str) -> None:
        (self.directory / name).write_text(
            yaml.safe_dump(self._on_our_hosts(yaml.safe_load(playbook)), sort_keys=False)
        )

    def replacement_play(self) -> dict[str, Any]:
        """The play of the guide to testing playbooks, without TLS. test_molecule.py runs it as published."""
        text = files(ROOT / "docs/guides/test-playbooks.md")["replace.yml"]
        text = re.sub(r"^ +\{% for prefix .*?endfor %\}\n", "", text, flags=re.MULTILINE | re.DOTALL)
        # Every host must listen on its own address.
        text = text.replace("https://0.0.0.0", f"http://{self.address('n4')}")
        (play,) = yaml.safe_load(re.sub(r"etcd(?=\d)", "n", text))
        play["vars"] = {
            "etcd_connection": {"endpoints": "{{ endpoints }}"},
            "etcd_peer_url": self.peer_url("n4"),
            "etcd_client_url": self.client_url("n4"),
            "etcd_data_dir": "{{ data_dir }}",
        }
        return play

    def address(self, host: str) -> str:
        return f"{self.network}.{host.removeprefix('n')}"

    def play(self, playbook: str, *arguments: str) -> list[TaskEnded]:
        return self._preview_and_run(self._arguments(playbook, arguments))

    def play_once(self, playbook: str, *arguments: str) -> list[TaskEnded]:
        """Runs a playbook without a preview."""
        return run(self._arguments(playbook, arguments), self.directory)

    def _arguments(self, playbook: str, arguments: tuple[str, ...]) -> list[str]:
        return ["-i", str(self.directory / "inventory.yml"), str(self.directory / playbook), *arguments]

    def play_tasks(self, tasks: list[dict[str, Any]], **variables: str) -> list[TaskEnded]:
        """Runs documented tasks on the controller. Their default endpoint is n1."""
        defaults = {"group/quorum.etcd.etcd": {"endpoints": [f"http://{self.address('n1')}:2379"]}}
        play = {
            "hosts": "localhost",
            "gather_facts": False,
            "vars": variables,
            "module_defaults": defaults,
            "tasks": tasks,
        }
        (self.directory / "tasks.yml").write_text(yaml.safe_dump([play]))
        return self.play("tasks.yml")

    def play_command(self, command: str) -> list[TaskEnded]:
        """Runs a documented `ansible-playbook` command on the example files."""
        program, *arguments = shlex.split(command)
        assert program == "ansible-playbook"
        return self._preview_and_run(
            [str(self.directory / word) if word.endswith(".yml") else word for word in arguments]
        )

    def wipe(self, host: str) -> None:
        self.kill(host)
        shutil.rmtree(self.directory / host)
        (self.directory / f"{host}.conf").unlink()

    def start_alone(self, host: str) -> None:
        """Starts a single-member cluster."""
        self.bootstrap([host])

    def bootstrap(self, hosts: list[str], **settings: str) -> None:
        """Starts a new cluster on these hosts."""
        for host in hosts:
            self.start(host, hosts, ETCD_INITIAL_CLUSTER_STATE="new", **settings)
        for host in hosts:
            self.wait_until_healthy(host)

    def start(self, host: str, members: list[str], **settings: str) -> None:
        """Writes the host's settings file, and starts etcd."""
        variables = {
            "ETCD_NAME": host,
            "ETCD_INITIAL_ADVERTISE_PEER_URLS": self.peer_url(host),
            "ETCD_INITIAL_CLUSTER": ",".join(f"{member}={self.peer_url(member)}" for member in members),
            **self._addresses(host),
            **settings,
        }
        (self.directory / f"{host}.conf").write_text("".join(f"{name}={value}\n" for name, value in variables.items()))
        self._spawn(host, variables)

    def wait_until_healthy(self, host: str) -> None:
        waiting.until(f"{host} to be healthy", lambda: _not_healthy(self.client_url(host)), READY_SECONDS)

    def peer_url(self, host: str) -> str:
        return f"http://{self.address(host)}:2380"

    def client_url(self, host: str) -> str:
        return f"http://{self.address(host)}:2379"

    def is_started(self, host: str) -> bool:
        """Whether etcd was started on the host since it was last killed."""
        return host in self._running

    def etcdctl(self, host: str, *arguments: str) -> Any:
        """Runs etcdctl against one host, and returns its JSON output. Raises CalledProcessError."""
        command = [self._release.etcdctl, "--endpoints", self.client_url(host), "--write-out", "json", *arguments]
        return json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)

    def kill(self, host: str) -> None:
        current().end([self._running.pop(host)])

    def kill_all(self) -> None:
        current().end(list(self._running.values()))

    def voters(self) -> set[str]:
        """The voting members, according to n1."""
        return {record["name"] for record in self.gateway.member_list() if not record["isLearner"]}

    def register(self, host: str, learner: bool) -> None:
        """Emulates `etcdctl member add`."""
        self.gateway.member_add([f"http://{self.address(host)}:2380"], learner)

    def _preview_and_run(self, arguments: list[str]) -> list[TaskEnded]:
        """The preview must change nothing, and be refused exactly if the run is."""
        before = self._state()
        self.preview = run([*arguments, "--check", "--diff"], self.directory)
        assert self._state() == before
        ended = run(arguments, self.directory)
        assert refusals(self.preview) == refusals(ended), failures(self.preview)
        assert bool(changed(self.preview)) == bool(changed(ended))
        return ended

    def _state(self) -> tuple[object, ...]:
        """Can be read without quorum."""
        revision, _keys = self.gateway.range("any", serializable=True)
        settings = {path.name: path.read_text() for path in self.directory.glob("*.conf")}
        return self.gateway.member_list(linearizable=False), revision, settings, set(self._running)

    def _inventory(self) -> dict[str, Any]:
        """The guide's inventory plus n4, with loopback addresses and local connections."""
        inventory = yaml.safe_load(files(MEMBERS_GUIDE)["inventory.yml"].replace(NETWORK, self.network))
        inventory["etcd"]["hosts"]["n4"] = {"ansible_host": self.address("n4")}
        inventory["all"]["hosts"] = {"localhost": {}}
        inventory["all"]["vars"]["ansible_connection"] = "local"
        return inventory

    def _on_our_hosts(self, plays: list[dict[str, Any]]) -> list[dict[str, Any]]:
        for play in plays:
            play.pop("become", None)
            play["gather_facts"] = False
            play.setdefault("vars", {})["data_dir"] = f"{self.directory}/{{{{ inventory_hostname }}}}"
            for task in tasks_in(play["tasks"]):
                if "ansible.builtin.copy" in task:
                    assert task["ansible.builtin.copy"]["dest"] == "/etc/default/etcd"
                    task["ansible.builtin.copy"]["dest"] = f"{self.directory}/{{{{ inventory_hostname }}}}.conf"
                if "ansible.builtin.systemd_service" in task:
                    assert task.pop("ansible.builtin.systemd_service")["name"] == "etcd"
                    task.update(
                        {
                            "ansible.builtin.command": self.starter.command("{{ inventory_hostname }}"),
                            "changed_when": False,
                        }
                    )
        return plays

    def _start_service(self, host: str, variables: Mapping[str, str]) -> None:
        """Emulates `systemctl start etcd`, or a command that gets the settings in its environment."""
        if "ETCD_NAME" in variables:
            assert host not in self._running, "etcd already runs"
            self._spawn(host, {**variables, **self._addresses(host)})
        elif host not in self._running:
            # Without a settings file, etcd would listen on localhost, outside the test's addresses.
            lines = (self.directory / f"{host}.conf").read_text().splitlines()
            self._spawn(host, dict(line.split("=", 1) for line in lines if line))

    def _addresses(self, host: str) -> dict[str, str]:
        client = f"http://{self.address(host)}:2379"
        return {
            "ETCD_LISTEN_PEER_URLS": f"http://{self.address(host)}:2380",
            "ETCD_LISTEN_CLIENT_URLS": client,
            "ETCD_ADVERTISE_CLIENT_URLS": client,
        }

    def _spawn(self, host: str, variables: Mapping[str, str]) -> None:
        environment = {**variables, "ETCD_DATA_DIR": str(self.directory / host)}
        self._running[host] = current().spawn(
            [os.fspath(self._release.etcd)], environment, self.directory / f"{host}.log"
        )


def _not_healthy(client_url: str) -> str | None:
    try:
        status, text = Gateway(client_url).get("/health", timeout=1)
    except OSError as problem:
        return str(problem)
    return None if status == 200 else text


def failures(ended: list[TaskEnded]) -> list[Any]:
    return [task.result.get("msg") for task in ended if task.outcome not in ("ok", "skipped")]


def refusals(ended: list[TaskEnded]) -> list[tuple[str, str | None]]:
    """The failed tasks, with their refusal codes."""
    failed = [task for task in ended if task.outcome not in ("ok", "skipped")]
    return [(task.name, task.result.get("refusal", {}).get("code")) for task in failed]


def actions(ended: list[TaskEnded]) -> list[tuple[str, str]]:
    """The planned membership steps, with the hosts of their tasks."""
    return [(task.host, step["action"]) for task in ended for step in task.result.get("plan", ())]


def changed(ended: list[TaskEnded]) -> list[str]:
    return [task.name for task in ended if task.changed]
