# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: inventory_paths
short_description: "Internal: Determine where the files that belong to an inventory are stored"
version_added: 0.2.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Ansible parses every file in an inventory that is given as a directory, so other files are stored beside it.
  - A CA directory that already exists inside the inventory stays in use.
positional: sources, cluster
extends_documentation_fragment:
  - quorum.etcd._building_block
options:
  _input:
    description: The value of C(inventory_dir).
    type: str
    required: true
  sources:
    description: The value of C(ansible_inventory_sources).
    type: list
    elements: str
    required: true
  cluster:
    description: The name of the cluster.
    type: str
    default: etcd
"""

EXAMPLES = r"""
- name: Show the default CA directory
  ansible.builtin.debug:
    msg: "{{ (inventory_dir | quorum.etcd.inventory_paths(ansible_inventory_sources, 'orders')).ca }}"
"""

RETURN = r"""
_value:
  description: The parent of C(group_vars) as C(variables), that of other files as C(files), and the CA directory as
    C(ca).
  type: dict
  sample: {variables: /srv/inventory, files: /srv, ca: /srv/etcd-ca/orders}
"""

import os
import typing as t


def inventory_paths(directory: str, sources: t.Sequence[str], cluster: t.Any = "etcd") -> dict[str, str]:
    """Returns the directories for an inventory's group_vars and host_vars, its other files, and the cluster's CAs."""
    # Imported lazily, because an Ansible worker that uses one filter loads all filters in the collection.
    from ansible_collections.quorum.etcd.plugins.module_utils._core.options import inventory_paths as rules

    return rules.inventory_paths(str(directory), list(map(str, sources)), str(cluster), _may_exist)


def _may_exist(path: str) -> bool:
    """Returns whether a path exists, or cannot be examined for lack of permission."""
    try:
        os.lstat(path)
    except (OSError, ValueError) as error:
        # A directory that cannot be examined may hold the CAs. The task that reads them reports the cause.
        return isinstance(error, PermissionError)
    return True


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"inventory_paths": inventory_paths}
