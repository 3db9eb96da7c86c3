# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of the role, on which the benchmark `backups` runs its playbooks."""

from __future__ import annotations

import contextlib
import json
import os
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from etcd_testbed.gateway import Gateway, encoded

from . import restore, role
from .timing import Timing

WRITERS = 8
VALUE = "x" * 1024
LATER = "/later/"


def put_later_keys(url: str, numbers: range) -> None:
    """Each key takes one entry of the WAL."""

    def write(part: range) -> None:
        with contextlib.closing(Gateway(url, keeps_alive=True)) as gateway:
            for number in part:
                gateway.put(f"{LATER}{number}", VALUE, restore.TIMEOUT)

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(write, (numbers[first::WRITERS] for first in range(WRITERS))))


def delete_prefix(gateway: Gateway, prefix: str) -> None:
    end = prefix[:-1] + chr(ord(prefix[-1]) + 1)
    gateway.call("/kv/deleterange", {"key": encoded(prefix), "range_end": encoded(end)}, restore.TIMEOUT)


class Site:
    """By default, no playbook takes a backup before its change."""

    def __init__(self, hosts: role.Hosts, backups: Path, size: int) -> None:
        self.hosts = hosts
        self.urls = [f"http://{address}:2379" for address in hosts.addresses()]
        self._backups = backups
        self._variables = {
            **role.archive_variables(restore.VERSION),
            "etcd_cluster_backup_dir": str(backups),
            "etcd_cluster_backup_before_change": False,
            "etcd_cluster_settings": {"quota-backend-bytes": restore.quota(size)},
        }

    def play(self, playbook: str, *arguments: str, **options: object) -> Timing:
        # Otherwise the kernel would write the previous run's data during this one.
        os.sync()
        variables = self._variables | {f"etcd_cluster_{name}": value for name, value in options.items()}
        return self.hosts.run(f"quorum.etcd.{playbook}", *arguments, f"--extra-vars={json.dumps(variables)}")

    def only_backup(self) -> Path:
        (file,) = (path for path in self._backups.glob("*.db*") if path.suffix != ".json")
        return file

    def restore(self, file: Path, **options: object) -> Timing:
        """Deletes the replaced data afterwards."""
        timing = self.play("restore", restore_from=str(file), forget="etcd", restore_again=uuid.uuid4().hex, **options)
        self.delete_replaced_data()
        return timing

    def delete_replaced_data(self) -> None:
        self.hosts.run_tasks([{"ansible.builtin.raw": "rm -rf /var/backups/etcd /var/lib/etcd/*/*-before-restore-*"}])
