# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plain `serial: 1` playbooks that change a cluster which the role deployed, as the baseline of the clients benchmark.

They wait for each member's health, but never move leadership and do not look after the clients.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

Task = Mapping[str, Any]

BINARIES = "/usr/local/bin"
PKI = "/etc/etcd/pki"
_ETCDCTL = f"{BINARIES}/etcdctl --cacert={PKI}/ca.crt --cert={PKI}/client.crt --key={PKI}/client.key"
_LOCAL = f"{_ETCDCTL} --endpoints=https://127.0.0.1:2379"


def _retried(name: str, command: str, **keywords: Any) -> Task:
    retries = {"register": "result", "until": "result.rc == 0", "retries": 30, "delay": 1}
    return {"name": name, "ansible.builtin.shell": command, **retries, **keywords}


def _service(state: str) -> Task:
    return {"name": f"Ensure that etcd is {state}", "ansible.builtin.systemd_service": {"name": "etcd", "state": state}}


_HEALTH = _retried("Check endpoint health", f"{_LOCAL} endpoint health")


def restart(directory: Path) -> Path:
    return _playbook(directory, "etcd", _service("restarted"), _HEALTH)


def upgrade(directory: Path, archive: str) -> Path:
    unpack = {"src": archive, "dest": BINARIES, "extra_opts": ["--strip-components=1"]}
    return _playbook(
        directory,
        "etcd",
        {"name": "Unpack the archive", "ansible.builtin.unarchive": unpack},
        _service("restarted"),
        _HEALTH,
    )


def replace(directory: Path, member: str, other_address: str) -> Path:
    """Rebuilds a member on its host with the steps of etcd's guide: remove, wipe, add, start."""
    members = f"{_ETCDCTL} --endpoints=https://{other_address}:2379 member"
    peer_url = "https://{{ etcd_cluster_address }}:2380"
    settings = {"content": "{{ result.stdout_lines | select('match', 'ETCD_INITIAL') | join('\n') }}\n"}
    return _playbook(
        directory,
        member,
        _retried("Remove the member", f"{members} remove $({members} list | grep ', {member},' | cut -d , -f 1)"),
        _service("stopped"),
        {"name": "Delete the data", "ansible.builtin.file": {"path": "/var/lib/etcd/data/member", "state": "absent"}},
        _retried("Add the member", f"{members} add {member} --peer-urls={peer_url}"),
        {"name": "Write the join settings", "ansible.builtin.copy": {**settings, "dest": "/etc/etcd/first_start.env"}},
        _service("started"),
        _HEALTH,
    )


def _playbook(directory: Path, hosts: str, *tasks: Task) -> Path:
    file = directory / "plain.yml"
    play = {"hosts": hosts, "serial": 1, "gather_facts": False, "tasks": list(tasks)}
    file.write_text(yaml.safe_dump([play], sort_keys=False))
    return file
