#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: evaluate
short_description: "Internal: Evaluate and validate templated variables once"
version_added: 0.1.0
description:
  - Evaluates variables and returns their values. Ansible templates a variable and all its dependencies on every use,
    which later tasks can avoid by reading the registered result.
deprecated:
  removed_in: 10.0.0
  why: The role no longer uses it.
  alternative: Use M(ansible.builtin.set_fact) and M(ansible.builtin.assert).
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options:
  variables:
    description:
      - Names of the variables to evaluate, in order. Later variables reuse the values of earlier ones.
      - Variables that cannot be evaluated are omitted from the result.
    type: list
    elements: str
    required: true
  problems:
    description:
      - The name of a variable that contains a list of error messages. It is evaluated last.
      - If the list is not empty, the task fails with these messages.
    type: str
    required: true
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
evaluated:
  description: The values, indexed by variable name.
  type: dict
  returned: success
"""
