# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts with an init system, of which the playbooks of the collection make a cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml

from etcd_testbed.docker import lab
from etcd_testbed.docker.lab import Scenario
from tests.support.ansible_playbook import TaskEnded, run

VARIABLES = {
    "ansible_become": False,
    "etcd_cluster_address": "{{ etcd_address }}",
    "etcd_cluster_install_from": "present",
    "etcd_cluster_settings": {"unsafe-no-fsync": True},
}
"""The hosts' addresses are known to the engine alone, it is root who is connected, and the test bed brings etcd."""


@contextmanager
def hosts_with_systemd(folder: Path, *names: str, **options: Any) -> Iterator[Mapping[str, Any]]:
    """Each host's variables for Ansible, by its name. They are gone afterwards. `options` are those of a Scenario."""
    scenario = Scenario("site", folder / "lab", names, cluster={}, kind="systemd", version=None, **options)
    try:
        lab.create(scenario)
        yield yaml.safe_load(scenario.inventory.read_text())["all"]["hosts"]
    finally:
        lab.destroy(scenario)


class Site:
    """Some of the hosts are in the group `etcd`, as a person would write it into an inventory."""

    def __init__(self, folder: Path, hosts: Mapping[str, Any]) -> None:
        self.folder = folder
        self.inventory = folder / "hosts.yml"
        self._hosts = hosts

    def address(self, host: str) -> str:
        return str(self._hosts[host]["etcd_address"])

    def group(self, *names: str) -> None:
        hosts = {name: self._hosts[name] for name in names}
        self.inventory.write_text(yaml.safe_dump({"etcd": {"hosts": hosts, "vars": VARIABLES}}))

    def play(self, playbook: str) -> list[TaskEnded]:
        """What the tasks came to; none has failed."""
        ended = run(["-i", str(self.inventory), playbook], self.folder)
        failures = [task for task in ended if task.outcome not in ("ok", "skipped")]
        assert not failures, failures
        return ended

    def play_tasks(self, host: str, *tasks: dict[str, Any]) -> None:
        playbook = self.folder / "play.yml"
        playbook.write_text(yaml.safe_dump([{"hosts": host, "gather_facts": False, "tasks": list(tasks)}]))
        self.play(str(playbook))
