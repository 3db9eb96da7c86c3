#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot_restore
short_description: Restore the data directory of an etcd member from a snapshot
version_added: 0.1.0
description:
  - Creates the data directory for a member of a new cluster from a snapshot on the host. Stop etcd, run the module on
    every host with the same snapshot, O(initial_cluster) and O(initial_cluster_token), and then start all members. The
    C(quorum.etcd.restore) playbook performs the whole procedure.
  - Supports etcd 3.4 to 3.7 and requires no etcd binary. Newer storage versions are refused.
  - The old cluster's members are always removed from the data, whereas C(etcdctl snapshot restore) in etcd 3.4 leaves
    them in the database.
  - The revision is increased by O(bump_revision), and all earlier revisions are marked as compacted. This forces
    watchers and caches to resynchronize. C(etcdctl) and C(etcdutl) support this since 3.4.27 and 3.5.10.
  - Leases that may have expired are revoked before a client can connect, which deletes their keys. See
    O(min_lease_ttl).
  - The new data is staged before existing data is touched. Existing data is renamed, never deleted. An interrupted run
    is completed by the next run.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
    details:
      - The diff shows the member and cluster that the data directory belongs to.
  idempotent:
    support: full
    details:
      - A member that was already restored from the same snapshot is left unchanged, including any later writes.
options:
  state:
    description:
      - V(restored) puts the restored data in place in O(data_dir). etcd must not be running on the existing data.
      - V(staged) prepares and verifies the new data next to its final location, while etcd can keep running. A later
        task with V(restored) then verifies the snapshot again and renames the directories.
    type: str
    choices: [restored, staged]
    default: restored
  snapshot:
    description:
      - Path to the snapshot on the host. Its checksum and every page and record are verified first.
      - It may be compressed with gzip, or be the only database in a zip, tar or gzip-compressed tar archive. The format
        is detected from the content. It is unpacked to a temporary file on the disk of O(data_dir).
    type: path
    required: true
  verified_sha256:
    description:
      - The value of C(snapshot.sha256) that M(quorum.etcd.etcd_snapshot) or M(quorum.etcd.etcd_backup) has returned for
        the snapshot of which O(snapshot) is a copy. For an archive, that is the checksum of the unpacked snapshot.
      - The module then refuses any other file, and does not verify the pages and records again.
    type: str
    version_added: 0.7.0
  max_size:
    description:
      - The size limit for an unpacked archive or a copied database, in bytes or with a unit such as V(32GiB).
      - If not specified, the limit is 16 GiB.
    type: bytes
    version_added: 0.2.0
  skip_hash_check:
    description:
      - Accept a database without a checksum, such as a copy of C(member/snap/db). Such a copy lacks the writes that
        were only in the WAL, and changed values in it cannot be detected.
      - A snapshot with a wrong checksum is always refused.
    type: bool
    default: false
    version_added: 0.2.0
  rehearse_with:
    description:
      - Path to an etcd binary for a restore rehearsal. Before the data is staged, this binary must start on a restored
        copy and serve a read. It only listens on private Unix sockets.
      - Skipped in check mode, and if the data is already staged or in place.
    type: str
    version_added: 0.2.0
  data_dir:
    description:
      - The data directory of the member. If it exists, its owner becomes the owner of the new data. If root owns it,
        the owner of the old data is kept.
      - Symbolic links at O(data_dir), O(wal_dir), C(member) and C(member/wal) are kept, and their targets are restored.
    type: path
    required: true
  wal_dir:
    description:
      - Path to the WAL directory (C(--wal-dir)), if it is not in the default location.
      - It must not be inside the C(member) subdirectory of O(data_dir), except for the default C(member/wal).
      - The directory is renamed, so it cannot be a mount point. Use a subdirectory of the mount point instead.
    type: path
  name:
    description:
      - Name of the member.
    type: str
    required: true
  initial_cluster:
    description:
      - Maps the name of each member of the new cluster to a list of its peer URLs.
      - The format of etcd's C(--initial-cluster) flag, C(n1=URL,n2=URL), is also accepted.
    type: dict
    required: true
  initial_cluster_token:
    description:
      - A token that distinguishes the new cluster from others, such as its name. The same token, snapshot and members
        always produce the same cluster ID. To restore the same snapshot again, use a different token.
    type: str
    default: etcd-cluster
  release:
    description:
      - The etcd version that will run on the restored data, for example V(3.6.18). If set, snapshots from a newer minor
        version are refused.
    type: str
  bump_revision:
    description:
      - The amount to add to the revision. It must exceed the number of revisions created since the snapshot was taken,
        and the result must not exceed 2^62.
      - V(0) keeps the snapshot's revision, so watchers may miss changes.
    type: int
    default: 1000000000
  min_revision:
    description:
      - The new cluster starts at this revision if O(bump_revision) gives a lower one. Set it well above the revision of
        the cluster that is replaced, which an earlier restore may have raised.
      - If the replaced database has a higher revision than the new one, the module refuses with V(revision_too_large),
        and names the value to use. It does not if the snapshot's revision is kept, as with O(bump_revision=0).
      - It must be the same for all members. It changes neither the IDs nor a restored member whose cluster has started.
        Until then, a member is restored again if its revision is lower.
    type: int
    default: 0
    version_added: 0.3.0
  min_raft_index:
    description:
      - The Raft index at which the new cluster starts, up to 2^52. It must be the same for all members.
      - etcd holds a request with an old login token until it reaches the index at which that token was issued. With a
        value above the old cluster's index, it rejects the token at once, and the client logs in again.
    type: int
    default: 0
    version_added: 0.3.0
  accept:
    description:
      - The refusal codes to override.
      - Without V(later_writes_exist), the module refuses if a backup or an increment has writes that neither the
        snapshot nor the replaced data has. It looks in and below the snapshot's directory, and in those beside it.
    type: list
    elements: str
    choices: [later_writes_exist]
    default: []
    version_added: 1.0.0
  min_lease_ttl:
    description:
      - Leases that were granted with a lower TTL, in seconds, are revoked when the members start. etcd gives every
        other lease its full TTL again, so a lock or leader key returns to the client that held it in the snapshot.
      - If not specified, the limit is the snapshot's age, plus 120 seconds and one for each 10 MiB. The age counts from
        the time in the snapshot's record or file name. Without one, or for a stale backup, it counts from the file's
        modification time, and is at least one hour. Hosts may find different ages. The limit of the first leader then
        applies to all members.
      - Set it if you know the age better. V(0) keeps all leases.
      - A value must be the same for all members, also when an interrupted restore is finished. Otherwise their logs
        differ, and a member may fail to start. It changes neither the IDs nor a member that is already restored.
    type: int
    version_added: 1.0.0
  origin:
    description:
      - What the new cluster records in its database about this restore. Later restores use that record to tell which
        backups are of the latest cluster. It must be the same for all members.
    type: dict
    version_added: 1.0.0
    suboptions:
      name:
        description:
          - The name of the cluster. A cluster that is restored under another name counts as a copy, not as a successor.
          - If not specified, O(initial_cluster_token) is used.
        type: str
      restored_from:
        description:
          - The ID of the snapshot's cluster, in hexadecimal.
          - If not specified, it is taken from the record next to the snapshot, or from the snapshot's file name.
        type: str
      replaces:
        description:
          - Maps the ID of each cluster that the new one succeeds to its last known Raft index. The ID of a member can
            stand for a cluster whose ID is unknown.
          - If not specified, these are the snapshot's cluster and the clusters that it has replaced.
        type: dict
  root_password:
    description:
      - The password that root must have in the new cluster. It must be the same for all members. Unless root has it in
        the snapshot, it can have at most 72 bytes.
      - If authentication is disabled in the snapshot, it is enabled in the restored data, and root gets this password.
        Clients then need a user, which M(quorum.etcd.etcd_user) creates.
      - If the snapshot has authentication and another password, the module refuses with V(root_password_unknown),
        unless O(previous_root_password) or O(reset_root_password) allows it to be replaced.
      - Requires a libcrypt that supports bcrypt, such as libxcrypt. Without one, the module warns that it cannot
        verify the password, and refuses to set it.
    type: str
    version_added: 0.3.0
  root_password_file:
    description:
      - A file on the host whose first line is used if O(root_password) is not set.
    type: path
    version_added: 0.3.0
  previous_root_password:
    description:
      - If root has this password in the snapshot, the restored data gets O(root_password) instead.
    type: str
    version_added: 0.3.0
  reset_root_password:
    description:
      - Whether the restored data gets O(root_password), whatever password root has in the snapshot.
    type: bool
    default: false
    version_added: 0.3.0
  replace:
    description:
      - Whether existing data in O(data_dir) and O(wal_dir) may be moved aside, to a name such as
        C(member-before-restore-20261218T020000Z). If set to V(false), the module refuses to replace existing data.
    type: bool
    default: false
seealso:
  - module: quorum.etcd.etcd_snapshot
  - module: quorum.etcd.etcd_data_dir_info
"""

EXAMPLES = r"""
- name: Restore this member from a snapshot
  quorum.etcd.etcd_snapshot_restore:
    snapshot: /var/tmp/orders.db
    data_dir: /var/lib/etcd/data
    name: n1
    initial_cluster:
      n1: [https://10.0.0.1:2380]
      n2: [https://10.0.0.2:2380]
      n3: [https://10.0.0.3:2380]
    initial_cluster_token: orders
    replace: true
  become: true
"""

RETURN = r"""
cluster_id:
  description: ID of the new cluster, in hexadecimal. It is the same on all hosts.
  type: str
  returned: success
  sample: 8a8f1b6a3b2a5d1c
member:
  description: The restored member.
  type: dict
  returned: success
  sample: &member
    id: 8211f1d0f64f3269
    name: n1
    peer_urls: [https://10.0.0.1:2380]
  contains: &member_keys
    id:
      description: The member ID in hexadecimal.
      type: str
      returned: always
      sample: 8211f1d0f64f3269
    name:
      description: Name of the member.
      type: str
      returned: always
      sample: n1
    peer_urls:
      description: The peer URLs.
      type: list
      elements: str
      returned: always
      sample: [https://10.0.0.1:2380]
members:
  description: All members of the new cluster.
  type: list
  elements: dict
  returned: success
  sample: [*member]
  contains: *member_keys
revision:
  description: The initial revision of the new cluster. Each revoked lease that has keys then adds one.
  type: int
  returned: success
  sample: 1000000980
revoked_keys:
  description: The number of the snapshot's keys whose lease has a TTL below O(min_lease_ttl), or below the limit that
    this host has found without it.
  type: int
  returned: success
  sample: 3
  version_added: 1.0.0
snapshot_revision:
  description: The revision of the snapshot.
  type: int
  returned: success
  sample: 980
authentication:
  description: Whether authentication is enabled in the snapshot. The new cluster inherits all users and passwords,
    and also has authentication if O(root_password) is set.
  type: bool
  returned: success
  sample: false
root_password_replaced:
  description: Whether the restored data has O(root_password) instead of the snapshot's, or instead of none.
  type: bool
  returned: success
  sample: false
  version_added: 0.3.0
rehearsed:
  description: Whether this task rehearsed the restore with O(rehearse_with).
  type: bool
  returned: success
  sample: true
  version_added: 0.2.0
was_in_place:
  description: Whether the data directory already contained the restored member, so that no change was needed.
  type: bool
  returned: success
  sample: false
kept:
  description: The paths to which the previous data was moved.
  type: list
  elements: str
  returned: success
  sample: [/var/lib/etcd/data/member-before-restore-20261218T020000Z]
diff:
  description: The member and cluster that the data directory belongs to, before and after the task.
  type: dict
  returned: success
  sample:
    before: "no data\n"
    after: "member n1 of the cluster 8a8f1b6a3b2a5d1c\n"
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: snapshot_damaged
    message: "the snapshot /var/tmp/orders.db is damaged: it is truncated: it has 16384 bytes, but its pages require
      20480"
    next_step: "Use another snapshot, or take this one again with etcd_snapshot (force: true)."
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_snapshot_restore import (
    REVISIONS_AHEAD,
    restore_member,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import VERBATIM, EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "snapshot": {"type": "path", "required": True},
            "verified_sha256": {"type": "str"},
            "max_size": {"type": "bytes", "context": {"form": "size"}},
            "skip_hash_check": {"type": "bool", "default": False},
            "rehearse_with": {"type": "str", "context": {"form": "command"}},
            "data_dir": {"type": "path", "required": True},
            "wal_dir": {"type": "path"},
            "name": {"type": "str", "required": True},
            "initial_cluster": {"type": "dict", "required": True, "context": {"form": "initial_cluster"}},
            "initial_cluster_token": {"type": "str", "default": "etcd-cluster", "no_log": False, **VERBATIM},
            "release": {"type": "str", "context": {"form": "release"}},
            "state": {"type": "str", "choices": ["restored", "staged"], "default": "restored"},
            "bump_revision": {"type": "int", "default": REVISIONS_AHEAD},
            "min_revision": {"type": "int", "default": 0},
            "min_raft_index": {"type": "int", "default": 0},
            "accept": {"type": "list", "elements": "str", "choices": ["later_writes_exist"], "default": []},
            "min_lease_ttl": {"type": "int"},
            "origin": {
                "type": "dict",
                "options": {
                    "name": {"type": "str"},
                    "restored_from": {"type": "str"},
                    "replaces": {"type": "dict", "context": {"form": "indexes"}},
                },
            },
            "root_password": {"type": "str", "no_log": True},
            "root_password_file": {"type": "path", "no_log": False},
            "previous_root_password": {"type": "str", "no_log": True},
            "reset_root_password": {"type": "bool", "default": False, "no_log": False},
            "replace": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    run_module(module, restore_member)


if __name__ == "__main__":
    main()
