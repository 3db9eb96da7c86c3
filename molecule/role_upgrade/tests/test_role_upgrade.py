# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every member was upgraded with one restart, and no write was lost."""

from __future__ import annotations

import json
import os
from pathlib import Path

from etcd_testbed import catalogue
from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = ["test_no_acknowledged_write_is_lost", "test_write_gaps_are_reported"]

RELEASE = catalogue.exact("3.5")


def test_server_and_cluster_versions_are_upgraded(node):
    response = node.host.check_output(
        "python3 -c \"import urllib.request; print(urllib.request.urlopen('http://127.0.0.1:2379/version').read().decode())\""
    )
    assert json.loads(response) == {"etcdserver": RELEASE, "etcdcluster": "3.5.0"}


def test_the_oldest_backup_on_the_controller_is_from_before_the_upgrade():
    """Each run, even a killed one, takes a backup before its first change."""
    backups = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"]).glob("etcd-backups/etcd/*.db")
    metadata = [json.loads(path.with_name(f"{path.name}.json").read_text()) for path in sorted(backups)]
    assert metadata[0]["cluster_version"] == "3.4.0"
    assert metadata[0]["revision"] > 1


def test_binaries_have_the_target_version(host):
    assert f"etcd Version: {RELEASE}\n" in host.check_output("/opt/etcd/bin/etcd --version")
    assert f"etcdctl version: {RELEASE}\n" in host.check_output("/opt/etcd/bin/etcdctl version")


def test_member_restarts_once_across_all_runs(node):
    """The first start, and the upgrade."""
    started = node.host.check_output("journalctl --no-pager --unit etcd | grep --count 'Started etcd.service'")
    assert int(started) == 2


def test_renamed_setting_is_translated(node):
    """etcd logs an unknown variable and then ignores it."""
    assert 'ETCD_BACKEND_BBOLT_FREELIST_TYPE="array"' in node.host.check_output("cat /etc/etcd/etcd.env")
    output = node.host.check_output("journalctl --no-pager --unit etcd | grep 'environment variable'")
    assert '"variable-name":"ETCD_BACKEND_BBOLT_FREELIST_TYPE"' in output
    assert "unrecognized environment variable" not in output


def test_binary_directory_is_created_and_has_no_leftovers(host):
    assert host.check_output("stat --format '%A %U' /opt/etcd /opt/etcd/bin").split("\n") == ["drwxr-xr-x root"] * 2
    assert host.check_output("ls --almost-all /opt/etcd/bin").split() == ["etcd", "etcdctl"]


def test_installation_works_with_noexec_var_tmp(host):
    assert "noexec" in host.check_output("findmnt --noheadings --output OPTIONS --target /var/tmp")
