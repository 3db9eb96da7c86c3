# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the examples of the README and the members guide on a real cluster. An untested command fails the test.

The hosts are loopback addresses, so the documented ports apply. The settings file and the service are substituted.
Each play runs with `--check --diff` first.
"""

from __future__ import annotations

import os
import random
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from etcd_testbed import releases, waiting
from etcd_testbed.gateway import Gateway
from etcd_testbed.session import current
from tests.integration.docs.readme import ELSEWHERE, MEMBERS_GUIDE, commands, files
from tests.support.ansible_playbook import TaskEnded, run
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

    def address(self, host: str) -> str:
        return f"{self.network}.{host.removeprefix('n')}"

    def play(self, playbook: str, *arguments: str) -> list[TaskEnded]:
        return self._preview_and_run(
            ["-i", str(self.directory / "inventory.yml"), str(self.directory / playbook), *arguments]
        )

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
        peer, client = f"http://{self.address(host)}:2380", f"http://{self.address(host)}:2379"
        self._spawn(
            host,
            {
                "ETCD_NAME": host,
                "ETCD_INITIAL_ADVERTISE_PEER_URLS": peer,
                "ETCD_INITIAL_CLUSTER": f"{host}={peer}",
                **self._addresses(host),
            },
        )
        waiting.until(f"{host} to be healthy", lambda: _not_healthy(client), READY_SECONDS)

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
            for task in play["tasks"]:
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
            self._spawn(host, {**variables, **self._addresses(host)})
        elif host not in self._running:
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


@pytest.fixture
def site():
    site = Site(current().new_directory())
    with site.starter:
        yield site
    site.kill_all()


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


def shell(command: str, clone: Path, collections: Path) -> str:
    """Runs a command in the clone, with a private collections directory."""
    environment = {
        **{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")},
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        "ANSIBLE_COLLECTIONS_PATH": str(collections),
        "ANSIBLE_HOME": str(clone.parent / "ansible"),
    }
    done = subprocess.run(
        ["sh", "-c", command], cwd=clone, env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, f"{command}\n{done.stdout}{done.stderr}"
    return done.stdout


def test_readme_installation(clone, tmp_path):
    install, build, install_archive, doc = (command for command in commands() if command not in ELSEWHERE)
    for name, command in {"checkout": install, "archive": f"{build} && {install_archive}"}.items():
        collections = tmp_path / name
        shell(command, clone, collections)
        assert (collections / "ansible_collections/quorum/etcd/MANIFEST.json").is_file()
        assert "learner" in shell(doc, clone, collections)


def test_readme_task(site):
    site.start_alone("n1")
    assert failures(site.play("join.yml", "--limit", "n2")) == []
    assert site.voters() == {"n1", "n2"}
    tasks = yaml.safe_load(files()["tasks.yml"].replace(NETWORK, site.network))

    assert failures(site.play_tasks(tasks)) == []
    assert site.voters() == {"n1"}


def test_members_guide(site):
    join, remove, remove_dead, join_replacement = commands(MEMBERS_GUIDE)
    site.start_alone("n1")
    joined = site.play_command(join)
    assert failures(joined) == []
    assert actions(site.preview) == actions(joined)
    assert site.voters() == {"n1", "n2", "n3"}
    again = site.play_command(join)
    assert failures(again) == []
    assert changed(again) == []
    assert failures(site.play("info.yml")) == []

    assert failures(site.play_command(remove)) == []
    assert site.voters() == {"n1", "n3"}

    # The replacement starts from three members, with n3 down.
    site.wipe("n2")
    assert failures(site.play("join.yml", "--limit", "n2")) == []
    site.kill("n3")
    (refused,) = (task.result for task in site.play_command(join_replacement) if task.outcome == "failed")
    documented = files(MEMBERS_GUIDE)["refusal"].replace(NETWORK, site.network)
    dead = next(member for member in refused["members"] if member["name"] == "n3")
    assert refused["refusal"] == yaml.safe_load(re.sub(r"0x\w+", f"0x{dead['id']}", documented))
    assert site.voters() == {"n1", "n2", "n3"}
    assert any("healthy" in str(message) or "Assertion" in str(message) for message in failures(site.play("info.yml")))

    assert failures(site.play_command(remove_dead)) == []
    assert site.voters() == {"n1", "n2"}
    assert failures(site.play_command(join_replacement)) == []
    assert site.voters() == {"n1", "n2", "n4"}


@pytest.mark.parametrize("learner", [True, False], ids=["interrupted join", "outage after etcdctl member add"])
def test_join_of_a_registered_member(site, learner):
    site.start_alone("n1")
    site.register("n2", learner)

    assert failures(site.play_command(commands(MEMBERS_GUIDE)[0])) == []

    assert site.voters() == {"n1", "n2", "n3"}
    assert not any(task.result.get("waits") for task in site.preview)


def test_examples_directory(site):
    site.start_alone("n1")
    site.install("example_remove.yml", (ROOT / "examples/remove.yml").read_text())
    (play,) = yaml.safe_load((ROOT / "examples/join.yml").read_text())
    play["vars"] = {
        "peer_url": "http://{{ ansible_host }}:2380",
        "data_dir": str(site.directory / "n2"),
        "start_etcd": site.starter.command("n2"),
    }
    site.install("example_join.yml", yaml.safe_dump([play]))

    joined = site.play("example_join.yml", "--limit", "n2")

    assert failures(joined) == []
    assert actions(site.preview) == actions(joined)
    assert site.voters() == {"n1", "n2"}
    assert failures(site.play("example_remove.yml", "-e", "member=n2")) == []
    assert site.voters() == {"n1"}


def test_replacement_in_one_play(site):
    site.start_alone("n1")
    assert failures(site.play("join.yml", "--limit", "n2,n3")) == []
    site.kill("n3")
    playbook = files(ROOT / "docs/guides/test-playbooks.md")["replace.yml"]
    # Every host must listen on its own address.
    playbook = playbook.replace("http://0.0.0.0", f"http://{site.address('n4')}")
    (play,) = yaml.safe_load(re.sub(r"etcd(?=\d)", "n", playbook))
    play["vars"] = {
        "etcd_connection": {"endpoints": "{{ endpoints }}"},
        "etcd_peer_url": "http://{{ ansible_host }}:2380",
        "etcd_client_url": "http://{{ ansible_host }}:2379",
    }
    site.install("replace.yml", yaml.safe_dump([play]))

    assert failures(site.play("replace.yml")) == []

    assert actions(site.preview) == [("n4", "remove")]
    assert site.voters() == {"n1", "n2", "n4"}


def test_authentication_guide(site):
    site.start_alone("n1")
    tasks = yaml.safe_load(files(ROOT / "docs/guides/authentication.md")["tasks.yml"])

    assert failures(site.play_tasks(tasks, vaulted_patroni_password="Correct-Horse-7")) == []

    assert site.gateway.call("/auth/user/get", {"name": "patroni"})["roles"] == ["patroni"]
