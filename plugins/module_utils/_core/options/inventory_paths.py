# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the files that belong to an inventory are stored on the controller."""

from __future__ import annotations

import typing as t


def inventory_paths(
    directory: str, sources: t.Sequence[str], cluster: str, exists: t.Callable[[str], bool]
) -> dict[str, str]:
    """Returns the directories for an inventory's group_vars and host_vars, for its other files, and for its CAs.

    `directory` has the file that lists the hosts, and `sources` are the inventories that Ansible was given.
    """
    source_paths = [source.rstrip("/") for source in sources]
    enclosing = [source for source in source_paths if f"{directory}/".startswith(f"{source}/")]
    root = min(enclosing, key=len, default="")
    ca_dir = f"{directory}/etcd-ca/{cluster}"
    if not root:
        return {"variables": directory, "files": directory, "ca": ca_dir}
    # Ansible parses every file below a source that is a directory, and loads group_vars and host_vars only at its top.
    parent = root.rpartition("/")[0]
    if not exists(ca_dir):
        ca_dir = f"{parent}/etcd-ca/{cluster}"
    return {"variables": root, "files": parent, "ca": ca_dir}
