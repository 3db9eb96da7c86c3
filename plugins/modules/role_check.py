#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: role_check
short_description: "Internal: Run a check of the etcd_cluster role"
version_added: 0.2.0
description:
  - Applies a rule to the options and registered results of the role P(quorum.etcd.etcd_cluster#role), and fails with
    the problems that it finds. It runs on the controller and works only inside that role.
deprecated:
  removed_in: 10.0.0
  why: The role no longer uses it.
  alternative: Run the role, which makes its checks itself.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options:
  name:
    description:
      - The name of the check. The names are private and can change in any release.
    type: str
    required: true
  value:
    description:
      - The name of a value of P(quorum.etcd.role_value#lookup) to return if the check passes.
    type: str
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
value:
  description: The value.
  type: raw
  returned: on success, if O(value) is set
msg:
  description: The problems, one per line.
  type: str
  returned: failure
"""

from ansible.module_utils.basic import AnsibleModule


def main() -> None:
    """Validates the arguments. The action plugin of the same name runs the check on the controller."""
    spec = {"name": {"type": "str", "required": True}, "value": {"type": "str"}}
    AnsibleModule(argument_spec=spec, supports_check_mode=True).exit_json(changed=False)


if __name__ == "__main__":
    main()
