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
"""

EXAMPLES = r"""
- name: Copy a snapshot
  quorum.etcd.host_copy:
    src: /srv/backups/monday.db
    dest: /var/lib/etcd/data/restore.snapshot
    mode: "0600"
"""

RETURN = r"""
dest:
  description: The file on the host.
  type: str
  returned: success
  sample: /var/lib/etcd/data/restore.snapshot
"""

from ansible.module_utils.basic import AnsibleModule


def main() -> None:
    """The action plugin of the same name does the work. This only validates the arguments."""
    spec = {
        **{name: {"type": "path", "required": True} for name in ("src", "dest")},
        **{name: {"type": "str"} for name in ("owner", "group", "mode")},
    }
    AnsibleModule(argument_spec=spec, supports_check_mode=True).exit_json(changed=False)


if __name__ == "__main__":
    main()
