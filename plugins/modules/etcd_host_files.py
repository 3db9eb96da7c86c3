#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_host_files
short_description: "Internal: Manage the directories and files of an etcd host in a single task"
version_added: 0.1.0
description:
  - Creates directories and files with the given content, ownership and permissions.
  - All files are compared before any is changed. New content is written to temporary files, which are then renamed
    atomically in the order of O(files). List a key immediately before its certificate to minimize the time during which
    they do not match.
  - An interrupted run is completed by the next run.
  - Until its ownership is set, a new file is only readable by the user that runs the module.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._files
  - quorum.etcd._building_block
attributes:
  check_mode:
    support: full
    details:
      - A missing user, group or directory is not an error in check mode, because an earlier task may create it in a
        normal run.
  diff_mode:
    support: full
    details:
      - The O(secrets) are never shown.
  idempotent:
    support: full
options:
  account:
    description:
      - A system account to create before the directories and files. An existing user or group is left unchanged.
    type: dict
    version_added: 0.2.0
    suboptions:
      user:
        description: The name of the user, who cannot log in.
        type: str
        required: true
      group:
        description: The name of the user's group.
        type: str
        required: true
      home:
        description: The home directory. It is not created.
        type: path
        required: true
seealso:
  - module: quorum.etcd.etcd_host_info
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
changed_paths:
  description: The directories and files that were changed, or would be changed in check mode.
  type: list
  elements: str
  returned: success
diff:
  description: The differences, each with its path in the headers. Secret content is never included.
  type: list
  elements: dict
  returned: success
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import etcd_host_files


def main() -> None:
    etcd_host_files.main()


if __name__ == "__main__":
    main()
