# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of a life cycle, the controller's directory, and the runs of ansible-playbook."""

from __future__ import annotations

import dataclasses
import json
import shutil
import subprocess
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

import yaml

from etcd_testbed.docker import ssh
from tests.support import reboots
from tests.support.age_keys import Key, installed_program, new_key
from tests.support.ansible_playbook import PlaybookRun, TaskEnded
from tests.support.site import Site, hosts_with_systemd, prefixed, shared_directory
from tests.support.tested_releases import ETCD_3_5, ETCD_3_6, ETCD_3_7

from .probe import OFFSITE

HOSTS = ("n1", "n2", "n3", "n4", "n5")
FIRST_MEMBERS = HOSTS[:3]
NEIGHBORS = HOSTS[:4]
"""The hosts of a second cluster, `events`."""
CLIENT = "c1"
VERSIONS = (ETCD_3_5, ETCD_3_6, ETCD_3_7)
SCHEDULE = "2099-01-01"
"""A date far in the future, so that the scheduled jobs run only when the oracle starts them."""
RUN_SECONDS = 900
PREFIX = "etcd_cluster_"

VARIABLES = {
    "address": "{{ etcd_address }}",
    "install_from": "archive",
    "settings": {"unsafe-no-fsync": True, "bcrypt-cost": 4},
    "wait_timeout": 45,
    "reboot_options": reboots.OPTIONS,
    "backup_schedule": SCHEDULE,
    # Only the oracle starts the archive, so that no file changes between two of its observations.
    "backup_wal_interval": "{{ 86400 if etcd_cluster_backup_schedule else 0 }}",
    "backup_offsite_command": ["install", "-D", "{path}", "{{ inventory_dir }}/offsite/{name}"],
    "backup_host_offsite_command": ["install", "-D", "{path}", OFFSITE + "/{name}"],
    "backup_recipients": [],
    "maintain_schedule": SCHEDULE,
    "clients": [
        {
            "name": "orders",
            "hosts": CLIENT,
            "dest": "/etc/orders",
            "prefixes": ["/orders/"],
            "reload_command": "systemctl restart orders",
            "health_command": "client get /orders/health",
        }
    ],
}
CLIENT_SETUP = r"""
set -e
cat > /usr/local/bin/client <<'END'
#!/bin/sh
set -a; . /etc/orders/client.env; exec etcdctl --dial-timeout 3s --command-timeout 3s "$@"
END
cat > /usr/local/bin/write <<'END'
#!/bin/sh
key=/orders/$(date +%s%N); response=$(client put $key value --write-out json) && echo $key $response >> /acknowledged
END
cat > /etc/systemd/system/orders.service <<END
[Unit]
StartLimitIntervalSec=0
[Service]
EnvironmentFile=/etc/orders/client.env
ExecStart=/usr/bin/etcdctl watch --prefix /orders/
StandardOutput=null
Restart=always
RestartSec=2
END
cat > /etc/systemd/system/writer.service <<END
[Service]
ExecStart=/bin/sh -c 'while sleep 1; do write; done'
END
chmod +x /usr/local/bin/client /usr/local/bin/write
touch /acknowledged
"""
NEIGHBOR_SETUP = r"""
set -e
install -D /usr/bin/etcd /opt/events/etcd
cat > /etc/systemd/system/events.service <<END
[Service]
ExecStart=/opt/events/etcd --name $(hostname) --data-dir /srv/events --unsafe-no-fsync --initial-cluster $2 \
  --listen-peer-urls http://$1:2480 --initial-advertise-peer-urls http://$1:2480 \
  --listen-client-urls http://$1:2479 --advertise-client-urls http://$1:2479 \
  --heartbeat-interval 500 --election-timeout 2500
[Install]
WantedBy=multi-user.target
END
systemctl enable --now events
"""


@dataclass(frozen=True)
class Command:
    """An ansible-playbook command. The names in `variables` lack the role's prefix."""

    playbook: str
    variables: Mapping[str, str] = field(default_factory=dict)
    check: bool = False
    limit: str = ""
    copy: int | None = None
    """The number of the older copy of the controller's directory to run from, or None for the current directory."""
    kill: int | None = None
    """The number of changed task results after which the run is killed, or None to let it finish."""

    @property
    def arguments(self) -> list[str]:
        options = [*(["--check"] if self.check else []), *([f"--limit={self.limit}"] if self.limit else [])]
        variables = [f"-e{PREFIX}{name}={value}" for name, value in self.variables.items()]
        return [f"quorum.etcd.{self.playbook}", *options, *variables]

    def with_changes(self, **changes) -> Command:
        return dataclasses.replace(self, **changes)


@dataclass(frozen=True)
class Outcome:
    """The exit code, task results and output of a playbook run."""

    command: Command
    exit_code: int
    tasks: list[TaskEnded]
    printed: str

    @property
    def succeeded(self) -> bool:
        return self.exit_code == 0

    @property
    def was_killed(self) -> bool:
        return self.exit_code < 0

    @property
    def failure(self) -> Mapping:
        """The failed result that ended the run, or {}. Earlier failures may have been ignored."""
        failed = [task.result for task in self.tasks if task.outcome in ("failed", "unreachable")]
        failed += [
            loop_result for result in failed for loop_result in result.get("results", ()) if loop_result.get("failed")
        ]
        coded = [result for result in failed if {"refusal", "error", "findings"} & result.keys()]
        return (coded or failed)[-1] if failed and self.exit_code > 0 else {}

    @property
    def reason(self) -> Mapping:
        """The refusal or error that ended the run, or {}."""
        return self.failure.get("refusal") or self.failure.get("error") or {}

    @property
    def findings(self) -> list[Mapping]:
        """The last list of findings that the run has returned."""
        return [[], *(task.result["findings"] for task in self.tasks if "findings" in task.result)][-1]

    @property
    def failures(self) -> list[Mapping]:
        """The findings with the severity `failure`."""
        return [finding for finding in self.findings if finding["severity"] == "failure"]

    @property
    def next_steps(self) -> list[str]:
        """The next steps of the refusal, error or failed findings. If there are none, the failure's message."""
        steps = [self.reason.get("next_step"), *(finding["next_step"] for finding in self.failures)]
        return list(filter(None, steps)) or [str(self.failure.get("msg"))]

    @property
    def plan(self) -> str:
        """The texts and prepared diffs that the run has shown, apart from its summary."""
        results = [task.result for task in self.tasks if "summary" not in task.result]
        texts = (result.get("text") or _prepared_diff(result) for result in results)
        return "\n".join(dict.fromkeys(filter(None, texts)))


def _prepared_diff(result: Mapping) -> str:
    diffs = result.get("diff") or []
    return "".join(diff.get("prepared", "") for diff in (diffs if isinstance(diffs, list) else [diffs]))


class LifeSite(Site):
    """A Site that also keeps the history of the root password, the hosts and the controller's directory."""

    def __init__(self, folder: Path, hosts: dict, mirror: Path, environment: Mapping[str, str]) -> None:
        super().__init__(folder, hosts, FIRST_MEMBERS)
        self.environment, self.inventory = environment, self.directory() / "hosts.yml"
        self.passwords: list[str] = []
        """Every root password that the inventory has had, the oldest first."""
        self.variables = {**VARIABLES, "mirror": str(mirror), "root_password": self.new_password()}
        self.lost: set[str] = set()
        self._used: set[str] = set()
        self.has_lost_recipients = False
        self.copies = 0
        self._copied: object = None
        self.directory().mkdir(parents=True)

    def host_at(self, url: str) -> str:
        return next(host for host in HOSTS if f"{self.address(host)}:" in url)

    def disconnect(self) -> None:
        ssh.disconnect(shared_directory(self.folder))

    def new_password(self) -> str:
        self.passwords.append(f"root-secret-{len(self.passwords):02}")
        return self.passwords[-1]

    @property
    def spares(self) -> list[str]:
        return [host for host in HOSTS if host not in (*self.group, *self.lost)]

    @property
    def observed(self) -> list[str]:
        """The hosts that have been in the group and are not lost."""
        self._used.update(self.group)
        return sorted(self._used - self.lost)

    def directory(self, copy: int | None = None) -> Path:
        """Returns the controller's directory, or its older copy with this number."""
        return self.folder / ("current" if copy is None else f"copy-{copy}") / "checkout"

    @property
    def has_ca(self) -> bool:
        return any(self.directory().glob("etcd-ca/*/ca.key"))

    def ca_files(self, copy: int | None = None) -> dict[str, bytes]:
        paths = self.directory(copy).glob("etcd-ca/**/*")
        return {str(path): path.read_bytes() for path in paths if path.is_file()}

    def backups(self, copy: int | None = None) -> list[Path]:
        return sorted(path for path in self.directory(copy).glob("etcd-backups/*/*.db*") if path.suffix != ".json")

    @cached_property
    def key(self) -> Key:
        return new_key(self.folder / "identity")

    def recipients(self, copy: int | None = None) -> list[str] | str | None:
        """Returns `backup_recipients` from the current inventory or an older copy. Only [] asks for plain backups."""
        if copy is None:
            return self.variables.get("backup_recipients")
        inventory = yaml.safe_load((self.directory(copy) / "hosts.yml").read_text())
        return inventory["etcd"]["vars"].get(f"{PREFIX}backup_recipients")

    def set_recipients(self, recipients: list[str]) -> None:
        self.variables.update(backup_recipients=recipients, backup_identity=str(self.key.identity))
        self.has_lost_recipients = False

    def inventory_content(self) -> dict:
        variables = {"ansible_become": False, **prefixed(**dict(sorted(self.variables.items())))}
        return {
            "all": {"hosts": self.hostvars},
            "etcd": {"hosts": dict.fromkeys(sorted(self.group)), "vars": variables},
        }

    def keep_copy(self) -> None:
        """Copies the controller's directory if its inventory or CAs have changed, as a colleague's pull would."""
        self.write_inventory()
        content = self.inventory.read_text(), self.ca_files()
        if content != self._copied:
            shutil.copytree(self.directory(), self.directory(self.copies))
            self.copies, self._copied = self.copies + 1, content

    def execute(self, command: Command) -> Outcome:
        """Runs a playbook, and kills it after `command.kill` changes or RUN_SECONDS."""
        self.write_inventory()
        inventory = str(self.directory(command.copy) / "hosts.yml")
        run = PlaybookRun(["-i", inventory, *command.arguments], self.folder, self.environment)
        watchdog = threading.Timer(RUN_SECONDS, run.kill)
        watchdog.start()
        tasks = []
        try:
            for task in (event for event in run if isinstance(event, TaskEnded)):
                tasks.append(task)
                if task.changed and sum(ended.changed for ended in tasks) == command.kill:
                    run.kill()
        finally:
            watchdog.cancel()
        return Outcome(command, run.exit_code, tasks, "".join(run.text) + json.dumps([ended.result for ended in tasks]))


@contextmanager
def new_site(folder: Path, mirror: Path, environment: Mapping[str, str]) -> Iterator[LifeSite]:
    """Yields new hosts with the client application and the second cluster, still untouched by the collection."""
    with hosts_with_systemd(folder, *HOSTS, CLIENT, capabilities=("NET_ADMIN", "SYS_ADMIN")) as hosts:
        site = LifeSite(folder, hosts, mirror, environment)
        reboots.allow(site.containers.values())
        site.shell(CLIENT, CLIENT_SETUP)
        for host in HOSTS:
            target = f"{site.containers[host].id}:/usr/bin/age"
            subprocess.run(["docker", "cp", "--follow-link", installed_program("age"), target], check=True)
        peers = ",".join(f"{host}=http://{site.address(host)}:2480" for host in NEIGHBORS)
        for host in NEIGHBORS:
            site.shell(host, NEIGHBOR_SETUP, site.address(host), peers)
        yield site
