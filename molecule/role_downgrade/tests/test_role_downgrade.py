# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every member and its storage were downgraded with one restart, and no write was lost."""

from __future__ import annotations

import json

from etcd_testbed import catalogue
from etcd_testbed.verification.starts import ran_before, starts
from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = ["test_no_acknowledged_write_is_lost", "test_write_gaps_are_reported"]

RELEASE = catalogue.exact("3.6")


def test_server_cluster_and_storage_versions_are_downgraded(node):
    response = node.host.check_output(
        "python3 -c \"import urllib.request; print(urllib.request.urlopen('http://127.0.0.1:2379/version').read().decode())\""
    )
    assert json.loads(response) == {"etcdserver": RELEASE, "etcdcluster": "3.6.0", "storage": "3.6.0"}


def test_binaries_have_the_target_version(host):
    assert f"etcd Version: {RELEASE}\n" in host.check_output("/opt/etcd/bin/etcd --version")
    assert f"etcdctl version: {RELEASE}\n" in host.check_output("/opt/etcd/bin/etcdctl version")


def test_member_restarts_once_across_all_runs(node):
    first = 0 if ran_before(node) else 1
    assert starts(node) == first + 1


def test_downgrade_is_complete(node):
    """etcd validates the next downgrade only after this one is complete."""
    response = node.host.check_output(
        "ETCDCTL_API=3 /opt/etcd/bin/etcdctl --endpoints http://127.0.0.1:2379 downgrade validate 3.5"
    )
    assert "Downgrade validate success" in response
