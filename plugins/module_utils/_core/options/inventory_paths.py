# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the files that belong to an inventory are stored on the controller."""

from __future__ import annotations

import typing as t


def inventory_paths(
    directory: str, sources: t.Sequence[str], cluster: str, exists: t.Callable[[str], bool]
) -> dict[str, str]:
    """`directory` has the file that lists the hosts, and `sources` are the inventories that Ansible was given.

    Ansible parses every file below a source that is a directory, and loads group_vars and host_vars only at its top.
    """
    given = (source.rstrip("/") for source in sources)
    root = min((source for source in given if f"{directory}/".startswith(f"{source}/")), key=len, default="")
    beside, ca_inside = root.rpartition("/")[0] if root else directory, f"{directory}/etcd-ca/{cluster}"
    return {
        "variables": root or directory,
        "files": beside,
        "ca": ca_inside if root and exists(ca_inside) else f"{beside}/etcd-ca/{cluster}",
    }
