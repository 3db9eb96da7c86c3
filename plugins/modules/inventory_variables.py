#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: inventory_variables
short_description: "Internal: Add variables to the files of an inventory"
version_added: 0.2.0
description:
  - Appends variables to the files in C(group_vars) and C(host_vars) on the controller. Existing text is never changed,
    and a variable that a file already has is not added.
  - If a group or host has a directory there, the file is C(etcd_cluster.yml) in it.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._building_block
options:
  directory:
    description:
      - The directory of the inventory. Without it, variables can only be shown, in check mode.
    type: str
    default: ""
  groups:
    description:
      - Dictionaries of variables, by group.
    type: dict
    default: {}
  hosts:
    description:
      - Dictionaries of variables, by inventory hostname.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
files:
  description: The files that were changed.
  type: list
  elements: str
  returned: success
text:
  description: The added variables, as YAML with the name of each file in a comment.
  type: str
  returned: success
"""
