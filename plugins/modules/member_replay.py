#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_replay
short_description: "Internal: Apply a member's WAL to a copy of a backup"
version_added: 0.4.0
description:
  - This module is private to the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
options:
  data_dir:
    description: The member's data directory. etcd may be running.
    type: path
    required: true
  wal_dir:
    description: The separate WAL directory, if any.
    type: path
  with_earlier:
    description: Whether RV(logs) includes the WALs that restores have set aside.
    type: bool
    default: false
  src:
    description: The backup on the controller. Without it, the module only describes the WALs.
    type: path
  suffix:
    description: The suffix of the directories to use, if a restore has set them aside.
    type: str
    default: ""
  last_index:
    description: The last entry to apply.
    type: int
  committed:
    description: The last entry of this WAL that is known to be committed.
    type: int
  program:
    description: The etcd binary. Without it, the WAL is only verified and searched for deletions.
    type: path
  dest:
    description: The path on the controller to which the action plugin fetches the result.
    type: path
  staging:
    description: The temporary path of the snapshot on the host. Set by the action plugin.
    type: path
  staging_size:
    description: Only verify that this many bytes are free at O(staging). Set by the action plugin.
    type: int
"""

EXAMPLES = r"""
- name: Describe the WAL
  quorum.etcd.member_replay:
    data_dir: /var/lib/etcd/data
"""

RETURN = r"""
deletions:
  description: The largest and the latest deletions after the backup, without any value.
  type: list
  elements: dict
  returned: when O(src) is set
  sample: [{index: 1204, target: prefix /orders/, user: root, key_count: 375}]
logs:
  description: The IDs, the last entry and the commit index of each WAL.
  type: list
  elements: dict
  returned: unless O(src) is set
  sample: [{directory: /var/lib/etcd/data/member/wal, last_index: 1210, commit: 1210}]
staged_size:
  description: The size of the file to fetch.
  type: int
  returned: when O(dest) is set
  sample: 20480032
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_replay


def main() -> None:
    member_replay.main()


if __name__ == "__main__":
    main()
