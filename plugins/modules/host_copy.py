#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_copy
short_description: "Internal: Copy a large file to a host, and show progress"
version_added: 0.2.0
description:
  - Runs M(ansible.builtin.copy), and prints the size and the elapsed time at intervals.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._building_block
options:
  src:
    description:
      - The file on the controller.
    type: path
    required: true
  dest:
    description:
      - The file on the host.
    type: path
    required: true
  owner:
    description:
      - The owner of O(dest).
    type: str
  group:
    description:
      - The group of O(dest).
    type: str
  mode:
    description:
      - The permissions of O(dest).
    type: str
  compare:
    description:
      - Whether to compare checksums before and after the transfer.
      - V(false) always replaces O(dest), without M(ansible.builtin.copy). The caller must verify the content.
    type: bool
    default: true
    version_added: 0.6.0
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
dest:
  description: The file on the host.
  type: str
  returned: success
"""

import os

from ansible.module_utils.basic import AnsibleModule


def main() -> None:
    """Moves the file that the action plugin has uploaded to `src`."""
    spec = {
        **{name: {"type": "path", "required": True} for name in ("src", "dest")},
        **{name: {"type": "str"} for name in ("owner", "group", "mode")},
        "compare": {"type": "bool", "default": True},
    }
    module = AnsibleModule(argument_spec=spec, supports_check_mode=True)
    params = module.params
    if not module.check_mode:
        # The file stays private until it has its owner and its mode.
        os.umask(0o077)
        os.chmod(params["src"], 0o600)
        module.atomic_move(params["src"], params["dest"])
        module.set_fs_attributes_if_different(module.load_file_common_arguments(params), changed=True)
    module.exit_json(changed=True, dest=params["dest"])


if __name__ == "__main__":
    main()
