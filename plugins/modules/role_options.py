#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: role_options
short_description: "Internal: Parse and validate the variables of the etcd_cluster role"
version_added: 0.2.0
description:
  - Converts the variables of the P(quorum.etcd.etcd_cluster#role) role to typed values, and reports all validation
    errors at once. Every entry point runs this module, which requires the role's variables to be in scope.
  - Each variable is returned under its name without the C(etcd_cluster_) prefix. Secrets are validated but not
    returned.
  - If another tool manages the host's member, variables that are not set take their values from it. The module refuses
    a run that would interfere with such a member.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options:
  entry_point:
    description:
      - The role entry point. Entry points that tolerate unreachable hosts only validate the variables that they use.
    type: str
    required: true
  overrides:
    description:
      - Values that override role variables, even extra variables, indexed by name without the C(etcd_cluster_) prefix.
    type: dict
    default: {}
  unreachable:
    description:
      - Hosts of the group that may be missing from the run.
    type: list
    elements: str
    default: []
  selected_address:
    description:
      - The default of C(etcd_cluster_address), once the host has been compared with the existing members.
    type: str
    default: ""
  check_mode:
    description: Whether the run is in check mode. Defaults to the task's mode.
    type: bool
  evaluate:
    description:
      - Internal variables of the role to evaluate with the parsed values, if the entry point checks all variables.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
default_address:
  description: The address that was found for the host. Empty if C(etcd_cluster_address) is set.
  type: str
  returned: success
evaluated:
  description: The values of the variables in O(evaluate), by name.
  type: dict
  returned: success
"""
