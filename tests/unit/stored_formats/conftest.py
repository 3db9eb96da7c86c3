# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writable copies of the fixtures, and a scripted cluster to back up."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import V2Keys
from ansible_collections.quorum.etcd.plugins.module_utils._functions import etcd_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._module import scheduled_backup, scheduled_jobs
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import snapshot as snapshot_operation

from tests.unit.plugins.module_utils._operations.backup.test_snapshot import blobs
from tests.unit.plugins.module_utils._operations.scripted_cluster import ScriptedCluster, ScriptedEndpoint


@pytest.fixture
def stored(tmp_path):
    """Git does not preserve the restrictive permissions that the files were written with."""
    root = shutil.copytree(Path(__file__).with_name("fixtures"), tmp_path / "stored")
    for path in root.rglob("*"):
        path.chmod(0o700 if path.is_dir() else 0o600)
    return root


@pytest.fixture
def snapshot(stored):
    (path,) = stored.glob("cc66e10/backups/*.db")
    return path


@pytest.fixture
def record(snapshot):
    return Path(f"{snapshot}.json")


@pytest.fixture
def connections(monkeypatch, snapshot):
    """Connects backups to a scripted cluster that serves the sample database. Lists the requested connections."""
    database, requested = snapshot.read_bytes()[:-32], []

    def pool(connection):
        requested.append(connection)
        return ScriptedCluster(voters=3).pool()

    monkeypatch.setattr(ScriptedEndpoint, "snapshot", lambda *_: blobs(database))
    monkeypatch.setattr(snapshot_operation, "list_v2_keys", lambda *_arguments: V2Keys([]))
    monkeypatch.setattr(scheduled_backup, "EndpointPool", pool)
    monkeypatch.setattr(etcd_snapshot, "EndpointPool", pool)
    return requested


@pytest.fixture
def run_backup(stored, snapshot, connections):
    """Runs a scheduled backup with the sample backup.conf, into the sample directory."""
    settings = stored / "cc66e10/backup.conf"
    settings.write_text(settings.read_text().replace('"/var/backups/etcd"', json.dumps(str(snapshot.parent))))
    return lambda: scheduled_jobs.main([str(settings)])
