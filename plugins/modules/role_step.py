#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: role_step
short_description: "Internal: Run a step of the etcd_cluster role"
version_added: 0.2.0
description:
  - Runs one function of C(plugins/plugin_utils/_steps), which builds the arguments of its modules from the state of
    the run.
  - It works only inside the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
options:
  name:
    description: The file and the function.
    type: str
    required: true
  options:
    description: The keyword arguments of the function.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
because:
  description: The conditions under which the step ran. If one is not met, the step has C(skip_reason) instead.
  type: list
  elements: str
  returned: if the step has conditions
ran_on:
  description: The host on which the modules ran.
  type: str
  returned: if that is not the host of the task
"""
