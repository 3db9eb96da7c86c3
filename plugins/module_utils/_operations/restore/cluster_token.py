# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster token of a restore. With the snapshot, it determines the cluster ID that marks a finished restore."""

from __future__ import annotations

import typing as t

from ..._core.options.converters import equivalent_restore_labels
from ..._core.state import peer_urls
from ..._core.state.model import hex_id
from ..._formats.raft.bootstrap_files import restored_cluster


def restore_token(
    name: str, label: t.Any, hosts: t.Sequence[t.Mapping[str, t.Any]], snapshot: t.Mapping[str, t.Any]
) -> str:
    """Returns the initial cluster token for a restore: the cluster's name, followed by the restore's label.

    Among equivalent spellings of the label, such as "True" and "true", it prefers one with which a host has already
    been restored from the snapshot, so that the restore is not repeated.
    """
    members = {host["name"]: peer_urls.normalise(list(host["peer_urls"])) for host in hosts}
    existing_cluster_ids = {host["data_dir"]["cluster_id"] for host in hosts}
    tokens = [f"{name}{spelling}" for spelling in equivalent_restore_labels(str(label))]
    for token in tokens:
        if hex_id(restored_cluster(members, token, snapshot["sha256"]).cluster_id) in existing_cluster_ids:
            return token
    return tokens[0]
