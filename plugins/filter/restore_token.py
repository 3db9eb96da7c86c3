# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: restore_token
short_description: "Internal: Determine the cluster token for a restore"
version_added: 0.2.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Returns the cluster name followed by the label. The same snapshot and token always give the same cluster ID, which
    is how a finished restore is recognized.
  - If the hosts were restored from the snapshot with another spelling of the label, such as V(True) for V(true), or
    V(false) for no label, it returns the token of that restore, so that the restore is not repeated.
positional: label, hosts, snapshot
extends_documentation_fragment:
  - quorum.etcd._building_block
options:
  _input:
    description: The name of the cluster.
    type: str
    required: true
  label:
    description: The value of C(etcd_cluster_restore_again).
    type: str
    required: true
  hosts:
    description: The return value C(host) of M(quorum.etcd.etcd_host_info) for each host.
    type: list
    elements: dict
    required: true
  snapshot:
    description: The return value C(snapshot) of M(quorum.etcd.etcd_snapshot).
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the token of a restore on new hosts
  ansible.builtin.debug:
    msg: "{{ 'orders' | quorum.etcd.restore_token('-again', [], {'sha256': 'ab12'}) }}"
"""

RETURN = r"""
_value:
  description: The token.
  type: str
  sample: orders-again
"""

import typing as t

from ansible.errors import AnsibleFilterError


def restore_token(
    name: str, label: t.Any, hosts: t.Sequence[t.Mapping[str, t.Any]], snapshot: t.Mapping[str, t.Any]
) -> str:
    """Returns the initial cluster token for a restore: the cluster's name, followed by the restore's label.

    Among equivalent spellings of the label, it prefers one with which a host has already been restored.
    """
    # Imported lazily, because an Ansible worker that uses one filter loads all filters in the collection.
    from ansible_collections.quorum.etcd.plugins.module_utils._core.options import converters
    from ansible_collections.quorum.etcd.plugins.module_utils._core.state import model, peer_urls
    from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import restored_cluster

    try:
        members = {host["name"]: peer_urls.normalise(list(host["peer_urls"])) for host in hosts}
        existing_cluster_ids = {host["data_dir"]["cluster_id"] for host in hosts}
        sha256 = snapshot["sha256"]
    except (KeyError, TypeError, ValueError) as error:
        raise AnsibleFilterError(
            f"restore_token needs the results of etcd_host_info and etcd_snapshot: {error!r}"
        ) from None
    tokens = [f"{name}{spelling}" for spelling in converters.equivalent_restore_labels(str(label))]
    for token in tokens:
        cluster_id = restored_cluster(members, token, sha256).cluster_id
        if model.hex_id(cluster_id) in existing_cluster_ids:
            return token
    return tokens[0]


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"restore_token": restore_token}
