#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_data
short_description: "Internal: Describe a member's data, or set it aside"
version_added: 0.3.0
description:
  - This module is private to the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
options:
  data_dir:
    description: The member's data directory.
    type: path
    required: true
  wal_dir:
    description: The separate WAL directory, if any.
    type: path
  backup_dir:
    description: A directory with backups, whose revisions are returned.
    type: path
  revision_file:
    description: The file with the initial revision of the last restore.
    type: path
  keep_as:
    description: Link the files into directories with this suffix, so that they survive the deletion of the originals.
    type: str
  count_keys:
    description: Only count the keys, which reads the whole database.
    type: bool
    default: false
  remove_leftovers:
    description: Only delete the copies of the database that failed defragmentations have left.
    type: bool
    default: false
  digest:
    description: Only compute digests of the keys and values, which reads the whole database. etcd may be running.
    type: dict
    suboptions:
      compacted:
        description: The history up to this revision is ignored.
        type: int
        required: true
      revisions:
        description: The last revision of each digest.
        type: list
        elements: int
        required: true
  origin:
    description: Only read the WAL, for RV(was_copied).
    type: bool
    default: false
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
damage:
  description: Why the keys cannot be read. Empty if the database is intact, or cannot be opened.
  type: str
  returned: when O(digest) is set
data:
  description: The directories, IDs, revisions, database size and first v2 keys. Unreadable values are V(null).
  type: dict
  returned: unless O(keep_as), O(count_keys), O(digest), O(origin) or O(remove_leftovers) is set
digests:
  description: The digest for each requested revision that the database has.
  type: dict
  returned: when O(digest) is set
disks:
  description: The file systems afterwards. See RV(quorum.etcd.etcd_host_info#module:disks).
  type: list
  elements: dict
  returned: when O(remove_leftovers) is set
key_count:
  description: The number of keys. V(null) if the database is damaged or in use.
  type: int
  returned: when O(count_keys) is set
kept:
  description: The new directories.
  type: list
  elements: str
  returned: when O(keep_as) is set
problem:
  description: Why there are no digests. Empty if there are some.
  type: str
  returned: when O(digest) is set
was_copied:
  description: Whether the member has received its database from a leader. V(null) if the WAL does not show that.
  type: bool
  returned: when O(origin) is set
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_data


def main() -> None:
    member_data.main()


if __name__ == "__main__":
    main()
