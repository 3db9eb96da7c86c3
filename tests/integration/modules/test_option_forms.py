# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options as users type them, through ansible-playbook and against a real cluster."""

from __future__ import annotations

import pytest
import yaml

from etcd_testbed import releases
from tests.support.ansible_playbook import run

from ..inventory_plugin.listing import InventoryFile
from .driver import ensure, run_main, untouched


@pytest.mark.etcd(size=1)
def test_inexact_removal_is_refused_and_changes_nothing(cluster):
    member = cluster["etcd1"]
    with untouched(cluster):
        for name in ("ETCD1", member.member_id, f"{member.member_id:x}", member.peer_url):
            for check_mode in (False, True):
                result = ensure(cluster, name=name, state="Absent", check_mode=check_mode)
                assert result.refusal == "member_may_remain"
        assert not ensure(cluster, name="etcd2", state="absent").warnings


@pytest.mark.etcd(size=1)
def test_restore_with_typed_forms_equals_the_clean_restore(cluster, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert run_main("etcd_snapshot", {**cluster.connection, "dest": " s.db", "keep": ""}).changed
    first, second = "http://a:2380", "http://b:2380"
    typed = {
        "snapshot": "s.db",
        "data_dir": "data/",
        "wal_dir": "wal/",
        "name": 1,
        "initial_cluster": f"1={first}/, 2={second}",
    }
    assert run_main("etcd_snapshot_restore", {**typed, "release": "latest"}).refusal == "version_unsupported"
    assert not (tmp_path / "data").exists()
    assert run_main("etcd_snapshot_restore", {**typed, "release": f"v{cluster.version}"}).changed
    clean = {name: str(tmp_path / typed[name]) for name in ("snapshot", "data_dir", "wal_dir")}
    clean |= {"name": "1", "initial_cluster": {"1": [first], "2": [second]}}
    assert not run_main("etcd_snapshot_restore", clean).changed


@pytest.mark.expensive
@pytest.mark.etcd(size=1)
def test_action_plugins_parse_key_value_text(cluster, tmp_path):
    backup = f"endpoints='{cluster.endpoints[0]}/, ' dest=' {tmp_path}/backups/' keep_days="
    tasks = [
        {"quorum.etcd.etcd_backup": f"{backup} keep=1.0"},
        {"quorum.etcd.etcd_backup": f"{backup} keep=yes", "ignore_errors": True},
    ]
    playbook = tmp_path / "play.yml"
    playbook.write_text(yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    saved, bad_keep = (task.result for task in run([str(playbook)], tmp_path))
    assert [str(path) for path in (tmp_path / "backups").glob("*.db")] == [saved["snapshot"]["path"]]
    assert bad_keep["msg"].startswith("keep ")


@pytest.mark.expensive
@pytest.mark.etcd(size=1, tls=True)
def test_inventory_parses_options_like_a_module(cluster, tmp_path):
    file = InventoryFile(tmp_path)
    typed = {
        "endpoints": f" {cluster.endpoints[0]}/, ",
        "transport": "Gateway",
        "hostname_from": "Name",
        "group": " db ",
    }
    file.write({**cluster.connection, **typed, "request_timeout": "", "ca_cert": "", "validate_certs": "No"})
    assert file.list().groups["db"] == {"etcd1"}
    file.write({**cluster.connection, "validate_certs": "ture"})
    refused = file.list()
    assert refused.failed
    assert "validate_certs" in refused.said


@pytest.mark.expensive
@pytest.mark.etcd(size=1)
def test_snapshot_of_a_stopped_member_with_relative_paths(cluster, tmp_path, monkeypatch):
    member = cluster["etcd1"]
    member.stop()
    monkeypatch.chdir(tmp_path)
    (tmp_path / "data").symlink_to(member.data_dir)
    (tmp_path / "etcd").symlink_to(releases.find(cluster.version).etcd)
    result = run_main("etcd_data_dir_snapshot", {"data_dir": "data/", "program": "./etcd", "dest": "s.db"})
    assert result["snapshot"]["path"] == str(tmp_path / "s.db")
