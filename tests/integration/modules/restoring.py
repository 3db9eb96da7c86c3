# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers for the tests of etcd_snapshot_restore."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_changes import Transaction
from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_snapshot_restore import restore_member
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused

from etcd_testbed import Cluster, releases

BUMP = 1_000_000_000
URLS = {f"n{number}": [f"http://10.0.0.{number}:2380"] for number in (1, 2, 3)}


def save(cluster: Cluster, path: Path) -> Path:
    """A snapshot, by etcd's own tool."""
    subprocess.run(
        [releases.find(cluster.version).etcdctl, "--endpoints", cluster.live_endpoints[0], "snapshot", "save", path],
        env={**os.environ, "ETCDCTL_API": "3"},
        capture_output=True,
        check=True,
    )
    return path


def etcdctl_as_root(cluster, password, *arguments):
    """For a password that the test bed does not know."""
    login = ["--endpoints", cluster.members[0].client_url, "--user", "root", "--password", password]
    return subprocess.check_output([releases.find(cluster.version).etcdctl, *login, *arguments], text=True)


def keys_served_from(data_dir, version, prefix, user=""):
    """Starts plain etcd on a data directory, on Unix sockets only, and returns the keys below a prefix."""
    release = releases.find(version)
    urls = ["--listen-client-urls=unix://client:0", "--advertise-client-urls=unix://client:0"]
    command = [release.etcd, f"--data-dir={data_dir}", "--listen-peer-urls=unix://peer:0", *urls]
    query = [release.etcdctl, "--endpoints=unix://client:0", "--dial-timeout=60s", "--command-timeout=60s"]
    query += [f"--user={user}", "--write-out=json", "get", "--prefix", prefix]
    with subprocess.Popen(command, cwd=data_dir, stderr=subprocess.DEVNULL) as etcd:
        try:
            return json.loads(subprocess.check_output(query, cwd=data_dir))["kvs"]
        finally:
            etcd.kill()


def restored(
    snapshot: Path, data_dir: Path, name: str = "n1", check_mode: bool = False, **options: Any
) -> dict[str, Any]:
    given = {"initial_cluster": URLS, "initial_cluster_token": "orders", "bump_revision": BUMP, **options}
    return restore_member(snapshot=str(snapshot), data_dir=str(data_dir), name=name, check_mode=check_mode, **given)


def refusal(*arguments, **options):
    """The code with which a restore is refused."""
    with pytest.raises(Refused) as refused:
        restored(*arguments, **options)
    return refused.value.refusal.code


def edited(snapshot, path, bucket, values):
    """A copy of the snapshot with `values` set in a bucket, and with a valid checksum."""
    original = snapshot.read_bytes()[:-32]
    transaction = Transaction(lambda position, size: original[position : position + size])
    transaction.replace(bucket, {**transaction.values(bucket), **values})
    content = bytearray(original)
    for piece in transaction.file_writes():
        content[piece.position : piece.position + len(piece.content)] = piece.content
    path.write_bytes(content + hashlib.sha256(content).digest())
    return path


def small_snapshot(folder):
    with Cluster(1) as cluster:
        for number in range(300):
            cluster.put(f"key{number}", "x" * 100)
        return save(cluster, folder / "whole.db")
