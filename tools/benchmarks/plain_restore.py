# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The baseline of the restore benchmark: a playbook that runs `etcdutl snapshot restore` before it stops the members.

It works on the role's own unit and data directory, so that both sides stop and start the same service.
"""

from __future__ import annotations

from typing import Any

ETCDUTL, ETCDCTL = "/opt/etcdutl", "/opt/etcd/bin/etcdctl"
DATA_DIR = "/var/lib/etcd/data"
_COPY, _STAGED = "/var/lib/etcd-snapshot.db", "/var/lib/etcd-restored"
_INITIAL_CLUSTER = (
    "{% for host in groups.etcd %}{{ host }}=http://{{ hostvars[host].etcd_address }}:2380"
    "{{ '' if loop.last else ',' }}{% endfor %}"
)


def tasks(snapshot: str, token: str) -> list[dict[str, Any]]:
    restore = (
        f"{ETCDUTL} snapshot restore {_COPY} --data-dir={_STAGED} --bump-revision=1000000000 --mark-compacted "
        "--name={{ inventory_hostname }} --initial-advertise-peer-urls=http://{{ etcd_address }}:2380 "
        f"--initial-cluster={_INITIAL_CLUSTER} --initial-cluster-token={token}"
    )
    swap = f"mv member member-before-restore-plain && mv {_STAGED}/member member"
    return [
        {"name": "Copy the snapshot", "ansible.builtin.copy": {"src": snapshot, "dest": _COPY, "mode": "0600"}},
        {"name": "Restore beside the data", "ansible.builtin.shell": f"{restore} && chown -R etcd: {_STAGED}"},
        {"name": "Stop etcd", "ansible.builtin.systemd_service": {"name": "etcd", "state": "stopped"}},
        {"name": "Swap the data", "ansible.builtin.shell": {"cmd": swap, "chdir": DATA_DIR}},
        {"name": "Start etcd", "ansible.builtin.systemd_service": {"name": "etcd", "state": "started"}},
        {
            "name": "Check endpoint health",
            "ansible.builtin.command": ETCDCTL + " --endpoints=http://{{ etcd_address }}:2379 endpoint health",
            "register": "health",
            "until": "health.rc == 0",
            "retries": 60,
            "delay": 1,
        },
        {"name": "Delete the copy", "ansible.builtin.command": f"rm -r {_COPY} {_STAGED}"},
    ]
