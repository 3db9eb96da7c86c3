#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_backups
short_description: "Internal: List, fetch or add to the backups on a host"
version_added: 0.4.0
description:
  - This module is private to the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
options:
  state:
    description:
      - V(listed) describes the backups in O(directory), and the file at O(path).
      - V(described) verifies and reads the snapshot at O(path).
      - V(fetched) copies the file at O(path) to the controller.
      - V(placed) copies it to O(target).
      - V(discarded) deletes the temporary file at O(path) with its directory, also in check mode.
      - V(stored) adds the replay result at O(path) to O(directory), unless a backup there has its checksum.
      - V(checked) verifies that C(age) can encrypt for O(recipients), and that the files in O(offsite) are usable.
    type: str
    choices: [listed, described, fetched, placed, stored, discarded, checked]
    required: true
  directory:
    description: The backup directory.
    type: path
  path:
    description: A snapshot on the host.
    type: path
  is_temporary:
    description: Whether O(path) is a temporary file, which is linked instead of copied.
    type: bool
    default: false
    version_added: 0.5.0
  target:
    description: The path of a copy on the same host.
    type: path
    version_added: 0.5.0
  count_keys:
    description: Whether to count the keys of the newest backups, which reads their files.
    type: bool
    default: false
  record:
    description: The fields of the stored backup's record.
    type: dict
  recipients:
    description: Public keys for C(age).
    type: list
    elements: str
  offsite:
    description: The program and the configuration files of the off-site command, and the account that runs it.
    type: dict
    version_added: 0.7.0
  host:
    description: The name of this host in the inventory, for the refusals of V(checked).
    type: str
  dest:
    description: The path on the controller to which the action plugin fetches the result.
    type: path
  staging:
    description: The temporary path of the snapshot on the host. Set by the action plugin.
    type: path
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
backups:
  description: The backups that have a record, the newest first.
  type: list
  elements: dict
  returned: when O(state=listed)
contents:
  description: The last entry, the size, the key count and the hash of the root password.
  type: dict
  returned: with RV(snapshot)
file:
  description: The size, the time and the record of the file at O(path). V(null) if there is none.
  type: dict
  returned: when O(state=listed)
problem:
  description: Why O(directory) or O(path) cannot be read. Empty otherwise.
  type: str
  returned: when O(state=listed)
snapshot:
  description: As in M(quorum.etcd.etcd_snapshot). V(null) for a file that must first be decrypted or unpacked.
  type: dict
  returned: when O(state=described)
staged_size:
  description: The size of the file to fetch.
  type: int
  returned: when O(dest) is set
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_backups


def main() -> None:
    member_backups.main()


if __name__ == "__main__":
    main()
