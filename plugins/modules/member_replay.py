#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_replay
short_description: "Internal: Apply increments and a member's WAL to a copy of a backup"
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
      - V(described) describes the WALs.
      - V(collected) verifies the increments beside a backup, and bundles them in a temporary file.
      - V(received) verifies the bundle O(src).
      - V(compared) compares a WAL with a backup.
      - V(searched) also finds the later deletions.
      - V(applied) applies one to a copy of the backup, and compares the result with the original cluster.
    type: str
    choices: [described, collected, received, compared, searched, applied]
    default: described
    version_added: 0.5.0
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
  backup_dirs:
    description: The directories whose backups and increments RV(states) describes.
    type: list
    elements: path
    default: []
    version_added: 1.0.0
  restores:
    description: The C(records_dir), C(backup_dir) and C(revision_file) from which RV(earlier) is read.
    type: dict
    version_added: 0.7.0
  src:
    description: The backup on the controller, or for V(searched) its outline.
    type: path
  path:
    description: The backup on the host, instead of O(src).
    type: path
    version_added: 0.5.0
  sha256:
    description: The checksum with which the backup was verified.
    type: str
    version_added: 0.5.0
  source_entry:
    description: The entry from which the selected keys will be restored, if it follows the backup.
    type: int
    default: 0
  patterns:
    description: The keys whose puts and deletions are listed.
    type: list
    elements: str
    default: []
    version_added: 0.5.0
  suffix:
    description: The suffix of the directories to use, if a restore has set them aside.
    type: str
    default: ""
  uses_wal:
    description: Whether to read the member's WAL, after any O(archived) writes.
    type: bool
    default: true
    version_added: 0.6.0
  archived:
    description: The path of a bundle on the host, and the index and digest of its last write.
    type: dict
    version_added: 0.6.0
  request:
    description: The backup and the target for V(collected).
    type: dict
    version_added: 0.6.0
  last_index:
    description: The last entry to apply.
    type: int
  committed:
    description: The last entry of this WAL that is known to be committed.
    type: int
  program:
    description: The etcd binary.
    type: path
  image:
    description: The container image from which to copy the binary temporarily, instead of O(program).
    type: str
    version_added: 0.5.0
  only_keys:
    description: Whether to omit the compaction and the checksum of the result.
    type: bool
    default: false
    version_added: 0.5.0
  harmless_size:
    description: The size in bytes up to which a result with few free pages is not defragmented.
    type: int
    default: 0
    version_added: 0.7.0
  checkpoints:
    description: The state of each host's database, as in RV(logs), with which the replay is compared.
    type: dict
    default: {}
    version_added: 0.7.0
  accept:
    description: The refusal codes to override.
    type: list
    elements: str
    default: []
    version_added: 0.7.0
  keep_staged:
    description: Whether the action plugin keeps the result on the host, and returns its path.
    type: bool
    default: false
    version_added: 0.5.0
  staging:
    description: The temporary path on the host. Set by the action plugin.
    type: path
  staging_size:
    description: Only verify that there is room for a file of this size at O(staging). Set by the action plugin.
    type: int
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
archive:
  description: The entries and the period that the increments cover, and any gap. V(null) without increments.
  type: dict
  returned: when O(state=collected)
contents:
  description: The last entry, the size, the key count and the hash of the root password.
  type: dict
  returned: with RV(snapshot)
difference:
  description: The evidence that the member has another history than the backup. Empty without any.
  type: str
  returned: when O(state=searched)
earlier:
  description: The restore records, the saved replay results, and the initial revision of the last restore.
  type: dict
  returned: when O(restores) is set
found:
  description: The notable groups of deletions, and the writes to O(patterns). V(null) if the WAL is not usable.
  type: dict
  returned: when O(state=searched)
gap:
  description: Why the WAL does not continue the backup. Empty if it does.
  type: str
  returned: when O(state=searched)
history:
  description: Digests of some writes in the member's database, to compare with a backup on the controller.
  type: dict
  returned: when O(state=searched)
logs:
  description: The IDs, the last entry and the commit index of each WAL, and the state of its database.
  type: list
  elements: dict
  returned: when O(state=described)
states:
  description: The cluster and the log position of the member's database, and of the furthest files in O(backup_dirs).
  type: list
  elements: dict
  returned: when O(state=described)
snapshot:
  description: The verified result, as in M(quorum.etcd.etcd_snapshot).
  type: dict
  returned: when O(state=applied), unless O(only_keys=true)
staged:
  description: The temporary file with the result.
  type: str
  returned: when O(keep_staged=true)
verified_index:
  description: The last entry after which the result was equal to the original cluster.
  type: int
  returned: when O(state=applied)
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_replay


def main() -> None:
    member_replay.main()


if __name__ == "__main__":
    main()
