# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook `backup` on real clusters, and the program that takes backups on a host by itself."""

from __future__ import annotations

import base64
import gzip
import json
import stat
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.quorum.etcd.plugins.plugin_utils._bundle import job_program

from etcd_testbed import Cluster, releases
from tests.support.ansible_playbook import PlaybookRun, TaskEnded, playbook_output
from tests.support.findings import evidence_of, without_machine_warnings

Play = Callable[..., dict[str, Any]]
Backup = Callable[..., dict[str, Any]]


@pytest.fixture
def play(tmp_path: Path) -> Play:
    """Runs a playbook on this machine as each host: the result of one of its tasks."""

    def played(playbook: str, task: str, cluster: Cluster, *arguments: str, **variables: Any) -> dict[str, Any]:
        hosts = {
            member.name: {"etcd_cluster_peer_urls": [member.peer_url], "etcd_cluster_client_urls": [member.client_url]}
            for member in cluster.members
        }
        common = {
            "ansible_connection": "local",
            "ansible_become": False,
            "etcd_cluster_name": "orders",
            "etcd_cluster_address": "127.0.0.1",
            "etcd_cluster_tls": False,
            "etcd_cluster_data_dir": str(tmp_path / "data"),
            **variables,
        }
        inventory = tmp_path / "inventory.yml"
        inventory.write_text(yaml.safe_dump({"etcd": {"hosts": hosts, "vars": common}}))
        run = PlaybookRun([playbook, "-i", str(inventory), *arguments], tmp_path)
        ended = [event for event in run if isinstance(event, TaskEnded)]
        (result,) = (one.result for one in ended if one.name == f"quorum.etcd.etcd_cluster : {task}")
        return dict(result)

    return played


@pytest.fixture
def backup(play: Play) -> Backup:
    def taken(cluster: Cluster, *arguments: str, **variables: Any) -> dict[str, Any]:
        task = "Back up the cluster to the controller"
        result = play("quorum.etcd.backup", task, cluster, *arguments, **variables)
        assert "snapshot" in result, result.get("msg")
        return result

    return taken


def snapshots_in(directory: Path) -> list[str]:
    return sorted(path.name for path in directory.glob("*.db"))


@pytest.mark.etcd(size=3, dead=1)
def test_a_backup_is_beside_the_inventory_and_nobody_else_can_read_it(etcd_cluster: Cluster, backup: Backup, tmp_path):
    """Also while a member is down."""
    etcd_cluster.put("a", "b")
    snapshot = backup(etcd_cluster)["snapshot"]

    path, directory = Path(snapshot["path"]), tmp_path / "etcd-backups" / "orders"
    assert path.parent == directory
    assert json.loads(path.with_name(f"{path.name}.json").read_text()) == {**snapshot, "format_version": 1}
    assert (snapshot["revision"], snapshot["size"]) == (2, path.stat().st_size)
    assert [stat.S_IMODE(one.stat().st_mode) for one in (directory, path)] == [0o700, 0o600]
    assert sorted(one.name for one in directory.iterdir()) == [".gitignore", path.name, f"{path.name}.json"]


@pytest.mark.etcd(size=1)
def test_check_mode_takes_none_and_old_ones_go_once_a_new_one_is_there(etcd_cluster: Cluster, backup: Backup, tmp_path):
    directory = tmp_path / "backups"
    given = {"etcd_cluster_backup_dir": str(directory), "etcd_cluster_backup_keep": 1}
    assert backup(etcd_cluster, "--check", **given)["snapshot"] is None
    assert not directory.exists()

    first, second = (backup(etcd_cluster, **given) for _time in range(2))
    assert second["removed"] == [first["snapshot"]["path"]]
    assert snapshots_in(directory) == [Path(second["snapshot"]["path"]).name]


@pytest.mark.expensive
@pytest.mark.timeout(600)
@pytest.mark.etcd(size=1)
def test_on_demand_results_reach_check_and_status(etcd_cluster, backup, play, tmp_path):
    given = {
        "etcd_cluster_backup_keep": 1,
        "etcd_cluster_program_dir": str(tmp_path),
        "etcd_cluster_backup_recipients": [],
    }
    good = backup(etcd_cluster, etcd_cluster_backup_offsite_command=["cp", "{path}", f"{tmp_path}/copy"], **given)
    failed = backup(
        etcd_cluster,
        etcd_cluster_backup_rehearse=True,
        etcd_cluster_backup_offsite_command=["false", "{path}"],
        **given,
    )
    assert (failed["refusal"]["code"], failed["removed"]) == ("rehearsal_failed", [])
    report = play("quorum.etcd.check", "Report whether the cluster needs attention", etcd_cluster)
    evidence = " ".join(map(evidence_of, report["findings"]))
    assert failed["offsite_error"] in evidence
    assert failed["refusal"]["message"] in evidence

    (tmp_path / "etcd").symlink_to(releases.find(etcd_cluster.version).etcd)
    archive = tmp_path / "copy.gz"
    archive.write_bytes(gzip.compress((tmp_path / "copy").read_bytes()))
    assert not backup(etcd_cluster, "--check", etcd_cluster_rehearse_from=str(archive), **given)["rehearsed"]
    existing = backup(etcd_cluster, etcd_cluster_rehearse_from=str(archive), **given)
    assert (existing["rehearsed"], existing["snapshot"]["sha256"]) == (True, good["snapshot"]["sha256"])
    assert str(archive) in playbook_output(["quorum.etcd.status", "-i", str(tmp_path / "inventory.yml")], tmp_path)

    assert len(backup(etcd_cluster, etcd_cluster_backup_rehearse=True, **given)["removed"]) == 2
    assert "msg" not in play("quorum.etcd.check", "Report whether the cluster needs attention", etcd_cluster)


# -- backups that a host takes by itself -------------------------------------------------------------------------------


@pytest.fixture
def scheduled(tmp_path: Path) -> Callable[..., tuple[int, dict[str, Any]]]:
    """Runs the program of the hosts as their systemd does: its exit code, and the result that it leaves."""
    file, settings, directory = tmp_path / "backup.pyz", tmp_path / "backup.conf", tmp_path / "backups"
    file.write_bytes(base64.b64decode(job_program()))
    directory.mkdir()

    def run(**connection: Any) -> tuple[int, dict[str, Any]]:
        given = {"directory": str(directory), "keep": 2, "keep_days": 0, "connection": connection}
        settings.write_text(f"# Made by the role.\n{json.dumps(given)}")
        ended = subprocess.run([sys.executable, "-I", file, settings], check=False, cwd="/", env={})
        return ended.returncode, json.loads((directory / "last_run.json").read_text())

    return run


@pytest.mark.etcd(size=3, tls=True, auth=True)
def test_a_host_takes_backups_with_python_alone(etcd_cluster: Cluster, scheduled, tmp_path: Path):
    given = {name: value for name, value in etcd_cluster.connection.items() if value is not None}
    runs = [scheduled(**given) for _time in range(3)]
    newest = runs[-1][1]["newest"]
    assert [(code, result["error"]) for code, result in runs] == [(0, None)] * 3
    assert newest["authentication"]
    kept = snapshots_in(tmp_path / "backups")
    assert len(kept) == 2
    assert Path(newest["path"]).name in kept

    code, result = scheduled(**{**given, "password": "another"})
    assert code == 1
    assert "authentication failed" in result["error"]
    assert result["newest"] == newest


@pytest.mark.etcd(size=1)
def test_check_fails_for_a_scheduled_backup_that_failed(etcd_cluster: Cluster, play: Play, tmp_path: Path):
    timer, newest = tmp_path / "etcd-backup.timer", {"taken_at": "2026-12-17T03:02:11Z", "size": 20_480_032}
    timer.touch()
    (tmp_path / "last_run.json").write_text(json.dumps({"error": "There is no room.", "newest": newest}))
    # The service name leads from /etc/systemd/system to the timer.
    given = [f"-eetcd_cluster_service=../../..{tmp_path}/etcd", f"-eetcd_cluster_backup_host_dir={tmp_path}"]
    failed = play("quorum.etcd.check", "Report whether the cluster needs attention", etcd_cluster, *given)
    assert len(without_machine_warnings(failed["findings"])) == 1, failed["msg"]
    lines = failed["msg"].splitlines()
    assert "  Evidence: etcd1: There is no room." in lines
    assert lines[-1] == "The newest backup is from 2026-12-17 03:02 UTC on etcd1, 20.5 MB."
