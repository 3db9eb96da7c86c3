# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore is repeated for a new label, and never for another spelling of the same one."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import restored_cluster
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.cluster_token import restore_token

URLS = ["https://10.0.0.1:2380"]


@pytest.mark.parametrize(
    ("before", "label", "token"),
    [
        ("etcd", False, "etcd"),
        ("etcdfalse", "", "etcdfalse"),
        ("etcdFalse", "no", "etcdFalse"),
        ("etcdNone", None, "etcdNone"),
        ("etcdtrue", True, "etcdtrue"),
        ("etcdTrue", "y", "etcdTrue"),
        ("etcd a", " a", "etcd a"),
        ("etcda", " a", "etcda"),
        ("etcd", True, "etcdTrue"),
        ("etcd1", 2, "etcd2"),
        ("other", "false", "etcd"),
    ],
)
def test_token(before, label, token):
    cluster_id = restored_cluster({"n1": URLS}, before, "ab").cluster_id
    hosts = [{"name": "n1", "peer_urls": URLS, "data_dir": {"cluster_id": f"{cluster_id:x}"}}]
    assert restore_token("etcd", label, hosts, {"sha256": "ab"}) == token
