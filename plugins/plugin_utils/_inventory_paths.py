# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the directories that belong to an inventory on the controller."""

from __future__ import annotations

import os
import typing as t

from ..module_utils._core.options import inventory_paths as rules


def inventory_paths(directory: t.Any, sources: t.Sequence[t.Any], cluster: t.Any) -> dict[str, str]:
    """Returns the directories for an inventory's group_vars and host_vars, its other files, and the cluster's CAs.

    The arguments are the values of `inventory_dir`, `ansible_inventory_sources` and `etcd_cluster_name`, unparsed.
    """
    return rules.inventory_paths(str(directory), list(map(str, sources)), str(cluster), _may_exist)


def _may_exist(path: str) -> bool:
    """Returns whether a path exists, or cannot be examined for lack of permission."""
    try:
        os.lstat(path)
    except (OSError, ValueError) as error:
        # A directory that cannot be examined may hold the CAs. The task that reads them reports the cause.
        return isinstance(error, PermissionError)
    return True
