#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: role_options
short_description: Parse and check the variables of the role etcd_cluster
version_added: 0.2.0
description:
  - Converts the variables of the role P(quorum.etcd.etcd_cluster#role) to typed values, and fails with all their
    problems at once. Each entry point of the role runs it. It needs the role's variables.
  - The result has each variable under its name without C(etcd_cluster_). Secrets are checked but not returned.
  - It connects to the host only if C(etcd_cluster_address) is not set, to find the address.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
options:
  entry_point:
    description:
      - The entry point of the role. One that works with unreachable hosts checks only the variables that it reads.
    type: str
    required: true
  overrides:
    description:
      - Values that replace variables, including extra variables, by name without C(etcd_cluster_).
    type: dict
    default: {}
  unreachable:
    description:
      - Hosts of the group that may be missing from the run.
    type: list
    elements: str
    default: []
  evaluate:
    description:
      - Internal variables of the role to evaluate with the parsed values, if the entry point checks all variables.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Check the options
  quorum.etcd.role_options:
    entry_point: status
  register: etcd_cluster__options
"""

RETURN = r"""
default_address:
  description: The address that was found for the host. Empty if C(etcd_cluster_address) is set.
  type: str
  returned: success
  sample: 10.0.0.1
evaluated:
  description: The values of the variables in O(evaluate), by name.
  type: dict
  returned: success
  sample: {etcd_cluster__unit_mark: 5f1d2c0a9b3e4d67}
"""

from ansible.module_utils.basic import AnsibleModule


def main() -> None:
    """The action plugin of the same name does the work on the controller. This only validates the arguments."""
    spec = {
        "entry_point": {"type": "str", "required": True},
        "overrides": {"type": "dict", "default": {}},
        "unreachable": {"type": "list", "elements": "str", "default": []},
        "evaluate": {"type": "list", "elements": "str", "default": []},
    }
    AnsibleModule(argument_spec=spec, supports_check_mode=True).exit_json(changed=False)


if __name__ == "__main__":
    main()
