# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill environment: three systemd containers, their inventory, and a shell settings file for the user."""

from __future__ import annotations

import shlex
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from types import TracebackType

import yaml

from etcd_testbed.docker import lab
from etcd_testbed.filling import MIB
from etcd_testbed.remote import RemoteCluster
from tests.support.ansible_playbook import COLLECTIONS, ROOT

HOSTS = ("etcd1", "etcd2", "etcd3")
DATA = "/var/lib/etcd/data"
FOLDER = ROOT / ".cache" / "drill"
VARIABLES = {
    "ansible_become": False,
    "etcd_cluster_name": "orders",
    "etcd_cluster_address": "{{ etcd_address }}",
    "etcd_cluster_install_from": "present",
    "etcd_cluster_tls": False,
    "etcd_cluster_allow_plaintext": True,
    "etcd_cluster_data_dir": DATA,
    # A small quota fills within seconds. fsync is off because all members share one disk.
    "etcd_cluster_settings": {"quota-backend-bytes": 16 * MIB, "unsafe-no-fsync": True},
}


class CommandFailed(Exception):
    """A command run by the drill failed. The message contains its output."""


class DrillLab:
    """A context manager that creates and removes the hosts. Leftovers of a killed drill are removed first."""

    def __init__(self, directory: Path = FOLDER) -> None:
        self._folder = directory
        self._inventory = directory / "hosts.yml"
        self._lab = lab.Scenario("drill", directory, HOSTS, cluster={}, kind="systemd", version=None)
        self.settings = directory / "env"
        self.endpoints: list[str] = []

    def __enter__(self) -> DrillLab:
        lab.create(self._lab)
        try:
            made = yaml.safe_load(self._lab.inventory.read_text())["all"]["hosts"]
            self.endpoints = [f"http://{made[name]['etcd_address']}:2379" for name in HOSTS]
            self._inventory.write_text(yaml.safe_dump({"etcd": {"hosts": made, "vars": VARIABLES}}, sort_keys=False))
            self.settings.write_text("".join(f"export {name}={value}\n" for name, value in self._settings().items()))
        except BaseException:
            self._remove()
            raise
        return self

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._remove()

    @property
    def cluster(self) -> RemoteCluster:
        return RemoteCluster({"endpoints": self.endpoints})

    def run(self, command: str) -> None:
        """Runs a command in a shell with the user's settings file. Raises CommandFailed."""
        done = subprocess.run(
            ["bash", "-c", f". {shlex.quote(str(self.settings))}; exec {command}"],
            cwd=ROOT,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        if done.returncode:
            raise CommandFailed(f"{command} failed:\n{done.stdout}")

    def on_hosts(self, names: Sequence[str], command: str) -> None:
        """Runs a command on these hosts at the same time."""
        self.run(f"ansible {','.join(names)} -m ansible.builtin.shell -a {shlex.quote(command)}")

    def _settings(self) -> dict[str, str]:
        return {
            "PATH": f"{shlex.quote(str(Path(sys.executable).parent))}:$PATH",
            "ANSIBLE_HOME": shlex.quote(str(self._folder / "ansible")),
            "ANSIBLE_INVENTORY": shlex.quote(str(self._inventory)),
            "ANSIBLE_COLLECTIONS_PATH": shlex.quote(str(COLLECTIONS)),
            "ETCDCTL_API": "3",
            "ETCDCTL_ENDPOINTS": ",".join(self.endpoints),
        }

    def _remove(self) -> None:
        lab.destroy(self._lab)
        shutil.rmtree(self._folder, ignore_errors=True)
