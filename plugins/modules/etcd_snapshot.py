#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot
short_description: Take or verify a snapshot of an etcd cluster
version_added: 0.1.0
description:
  - Saves the keys, users and members of a cluster to a snapshot file, from which the cluster can be restored.
  - If the cluster has quorum, the snapshot includes every write acknowledged before the task started. Its keys and
    values are compared with a snapshot of another member. If they differ, the snapshot is taken from the majority.
  - Without quorum, or if no majority has the same data, the snapshot is saved, but marked as stale, and the task fails.
    It removes no other snapshot. If O(dest) exists, it is saved beside that file, with the suffix C(.stale).
  - To keep load off the leader, the snapshot is taken from the most up-to-date healthy follower. The leader is only
    used if no follower can provide it.
  - The snapshot is written to O(dest) with the suffix C(.partial), and renamed once it is complete, verified and synced
    to disk. If the task fails, the partial file is removed.
  - The metadata in RV(snapshot) is saved next to the snapshot in a file with the suffix C(.json).
  - Both files are only readable by their owner, because a snapshot contains all data in etcd.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._accept
  - quorum.etcd._attributes
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
  - quorum.etcd._snapshot
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  idempotent:
    support: partial
    details:
      - With O(force=true) every run takes a new snapshot.
options:
  dest:
    description:
      - Path to the snapshot file on the host that runs the module. The parent directory must exist.
      - An existing snapshot of this cluster is verified and left unchanged, however old it is. To take a new snapshot
        on every run, use a unique path, for example with a timestamp, or set O(force=true).
      - A snapshot of another cluster is renamed to RV(set_aside) once the new one is complete. That includes one from
        before the cluster was restored or rebuilt. A rebuilt cluster has the old IDs, so with a quorum the module also
        compares the revision and a sample of the writes.
      - The module fails if the existing file is not a complete snapshot, or with O(state=present) if it is stale.
    type: path
    required: true
  state:
    description:
      - V(present) takes a snapshot unless O(dest) is one of this cluster. The cluster must respond in either case.
      - V(verified) reads and verifies an existing snapshot in full, without contacting etcd. A gzip, zip or tar file is
        unpacked to a temporary directory, and RV(snapshot) describes the snapshot in it. O(max_size) and
        O(skip_hash_check) only apply to this state.
    type: str
    choices:
      - present
      - verified
    default: present
  force:
    description:
      - Whether to take a new snapshot even if O(dest) exists. The file is only replaced when the new snapshot is
        complete, and is not set aside.
    type: bool
    default: false
  keep:
    description:
      - The number of snapshots of this cluster to keep in the directory of O(dest), including O(dest). Older snapshots
        are removed. The latest one is always kept, even if O(dest) is older.
      - If the cluster was rebuilt empty with the same ID, all snapshots of the old cluster and the first two of the new
        cluster are kept until you delete them.
      - Stale snapshots are not counted.
      - Only snapshots with a C(.json) metadata file from this module are counted and removed.
      - With O(keep) or O(keep_days), C(.partial) files from interrupted runs are also removed.
    type: int
  keep_days:
    description:
      - The maximum age in days of this cluster's snapshots in the directory of O(dest). Older snapshots are removed,
        except for O(dest) itself.
    type: float
  rehearse_with:
    description:
      - Path to an etcd binary for a restore rehearsal. The module restores the new or existing snapshot to a temporary
        directory, starts this binary on it without opening a network port, and performs a read. Skipped in check mode.
      - If the rehearsal fails, the task fails, and no snapshot is added, replaced or removed.
    type: path
notes:
  - Ansible shows no progress while a module runs. To monitor a large snapshot, watch the size of the C(.partial) file.
  - The snapshot is transferred over gRPC, which requires no additional package in this module. With
    O(transport=gateway), or through a proxy that does not support gRPC, the slower JSON gateway is used.
seealso:
  - module: quorum.etcd.etcd_cluster_info
"""

EXAMPLES = r"""
- name: Take a snapshot and keep the last seven
  quorum.etcd.etcd_snapshot:
    endpoints:
      - http://10.0.0.1:2379
      - http://10.0.0.2:2379
    dest: "/var/backups/etcd/{{ now(utc=true, fmt='%Y-%m-%dT%H%M%SZ') }}.db"
    keep: 7
  run_once: true

- name: Verify a snapshot offline
  quorum.etcd.etcd_snapshot:
    dest: /var/backups/etcd/2026-12-18T020000Z.db
    state: verified

- name: Test that a snapshot can be restored
  quorum.etcd.etcd_snapshot:
    dest: /var/backups/etcd/2026-12-18T020000Z.db
    state: verified
    rehearse_with: /usr/bin/etcd
"""

RETURN = r"""
snapshot:
  description: The snapshot metadata, in which unknown values are V(null). In check mode, the whole value is V(null) if
    a snapshot would be taken.
  type: dict
  returned: on success, and for a stale snapshot
  sample:
    path: /var/backups/etcd/2026-12-18T020000Z.db
    size: 20480032
    sha256: 5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef
    revision: 980
    compacted_revision: 500
    keys: 812
    hash: null
    cluster_id: 8a8f1b6a3b2a5d1c
    cluster_version: 3.6.0
    storage_version: 3.6.0
    member: n2
    members: &members
      - id: 8211f1d0f64f3269
        name: n1
        peer_urls: [https://10.0.0.1:2380]
        is_learner: false
    authentication: false
    taken_at: "2026-12-18T02:00:00Z"
    is_stale: false
  contains:
    path:
      description: Path to the snapshot file.
      type: str
      returned: always
      sample: /var/backups/etcd/2026-12-18T020000Z.db
    size:
      description: The file size in bytes.
      type: int
      returned: always
      sample: 20480032
    sha256:
      description: The SHA-256 checksum of the file, as printed by C(sha256sum).
      type: str
      returned: always
      sample: 5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef
    revision:
      description: The keyspace revision.
      type: int
      returned: always
      sample: 980
    compacted_revision:
      description: The revision of the last compaction, or V(0) if there was none.
      type: int
      returned: always
      sample: 500
    keys:
      description: The number of keys, including all uncompacted revisions and etcd's internal keys.
      type: int
      returned: always
      sample: 812
    hash:
      description:
        - etcd's keyspace hash (HashKV) at this revision, if an existing metadata file has it. V(null) for a new
          snapshot, because a member applies no entries while it calculates the hash.
      type: int
      returned: always
      sample: 2938743234
    cluster_id:
      description: The cluster ID in hexadecimal. V(null) if the metadata file is missing.
      type: str
      returned: always
      sample: 8a8f1b6a3b2a5d1c
    cluster_version:
      description: The cluster version.
      type: str
      returned: always
      sample: 3.6.0
    storage_version:
      description: The storage version. V(null) for etcd before 3.6.
      type: str
      returned: always
      sample: 3.6.0
    member:
      description: The name of the member that provided the snapshot. V(null) if the metadata file is missing.
      type: str
      returned: always
      sample: n2
    members:
      description: The member list stored in the snapshot.
      type: list
      elements: dict
      returned: always
      sample: *members
      contains:
        id:
          description: The member ID in hexadecimal.
          type: str
          returned: always
          sample: 8211f1d0f64f3269
        name:
          description: Name of the member. Empty if it never started.
          type: str
          returned: always
          sample: n1
        peer_urls:
          description: The peer URLs.
          type: list
          elements: str
          returned: always
          sample: [https://10.0.0.1:2380]
        is_learner:
          description: Whether the member is a learner.
          type: bool
          returned: always
          sample: false
    authentication:
      description: Whether authentication is enabled in the snapshot, and therefore in a cluster restored from it.
      type: bool
      returned: always
      sample: false
    taken_at:
      description: The time at which the snapshot was taken, in UTC. V(null) if the metadata file is missing, and
        the file is not named like a backup.
      type: str
      returned: always
      sample: "2026-12-18T02:00:00Z"
    is_stale:
      description: Whether the snapshot may lack writes that the cluster had at that time, because its member
        had no quorum, was stopped or differed from another. V(null) if neither the metadata file nor its name says so.
      type: bool
      returned: always
      sample: false
      version_added: 1.0.0
rehearsed:
  description: Whether a temporary etcd has started on the restored snapshot and served a read.
  type: bool
  returned: success
  sample: true
damaged_members:
  description: Names of the members that sent a damaged database. The snapshot comes from another member.
  type: list
  elements: str
  returned: success
  sample: [n3]
removed:
  description: Paths of the snapshots that were removed, or would be in check mode.
  type: list
  elements: str
  returned: success
  sample: [/var/backups/etcd/2026-12-11T020000Z.db]
set_aside:
  description: The new path of the snapshot that was at O(dest), or would be in check mode. Its metadata file moves too.
  type: str
  returned: when O(dest) was a snapshot of another cluster
  sample: /var/backups/etcd/latest.db.replaced-5f70bf18
  version_added: 1.1.0
seconds:
  description: The duration of the transfer in seconds. V(null) if no snapshot was taken.
  type: float
  returned: success
  sample: 0.412
bytes_per_second:
  description: The transfer rate. V(null) if no snapshot was taken.
  type: int
  returned: success
  sample: 49708815
diff:
  description: The added and removed snapshots.
  type: dict
  returned: success
  sample: {before: "", after: "/var/backups/etcd/2026-12-18T020000Z.db\n"}
refusal:
  description: The reason why no snapshot was taken or the file is invalid. See
    RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: snapshot_damaged
    message: "the snapshot /var/backups/etcd/2026-12-18T020000Z.db is damaged: ..."
    arithmetic: {before: null, after: null}
    next_step: "Use another snapshot, or take this one again with etcd_snapshot (force: true)."
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: permission_denied
    message: "taking a snapshot at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use a user with the root role.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_snapshot import provide_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import (
    ACCEPT,
    CONNECTION,
    CONNECTION_TOGETHER,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "dest": {"type": "path", "required": True},
            "state": {"type": "str", "choices": ["present", "verified"], "default": "present"},
            "force": {"type": "bool", "default": False},
            "keep": {"type": "int"},
            "keep_days": {"type": "float"},
            "rehearse_with": {"type": "path", "context": {"form": "command"}},
            "max_size": {"type": "bytes", "context": {"form": "size"}},
            "skip_hash_check": {"type": "bool", "default": False},
            "stall_timeout": {"type": "float", "default": 60.0},
            **ACCEPT,
            **CONNECTION,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, provide_snapshot)


if __name__ == "__main__":
    main()
