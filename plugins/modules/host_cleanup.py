#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_cleanup
short_description: "Internal: Stop units and delete files"
version_added: 0.3.0
description:
  - This module is private to the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
options:
  units:
    description: The systemd units to stop first.
    type: list
    elements: str
    default: []
  paths:
    description: The files and directories to delete, in this order.
    type: list
    elements: path
    default: []
  if_empty:
    description: The directories to delete if nothing remains in them.
    type: list
    elements: str
    default: []
  kept:
    description: The paths to report in RV(remaining) if they exist.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
deleted:
  description: The deleted paths.
  type: list
  elements: str
  returned: success
remaining:
  description: What remains of O(kept) and in the directories of O(if_empty).
  type: list
  elements: str
  returned: success
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import host_cleanup


def main() -> None:
    host_cleanup.main()


if __name__ == "__main__":
    main()
