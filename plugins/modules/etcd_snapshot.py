#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot
short_description: Take a snapshot of an etcd cluster, or check one
version_added: 0.1.0
description:
  - A snapshot is a file with all keys of a cluster, its users and its members. A whole cluster can be made from it.
  - The snapshot holds every write that etcd acknowledged before the task began.
  - It comes from the healthy follower that has caught up most, because it is work for the member that gives it. The
    leader gives it only if no follower can. If the cluster has lost its quorum, a member that still answers gives it,
    and a warning says what may be missing.
  - The file appears at O(dest) when it is whole, checked and written to the disk. Until then it grows at O(dest) with
    the suffix C(.partial), and its size there shows how far it has come. If the task fails, nothing is left behind.
  - What RV(snapshot) returns is also kept in a file beside the snapshot, with the suffix C(.json).
  - Both files can be read by their owner only. They hold all that is in etcd.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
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
      - Path of the snapshot, on the host that runs the module. Its directory must exist.
      - If there is a snapshot already, the module checks it and changes nothing. So a task that is to take a new one
        each time needs a new path each time, such as one with the date, or O(force=true).
      - If there is a file that is no whole snapshot, the module fails.
    type: path
    required: true
  state:
    description:
      - V(present) takes a snapshot if there is none.
      - V(verified) checks the snapshot that is there. It reads every byte of it, and needs no etcd. A gzip, zip or
        tar file is unpacked to a temporary directory, and RV(snapshot) describes the snapshot in it.
    type: str
    choices:
      - present
      - verified
    default: present
  force:
    description:
      - Takes a new snapshot also if O(dest) exists, and replaces whatever is there once the new one is whole.
    type: bool
    default: false
  keep:
    description:
      - How many snapshots of this cluster stay in the directory of O(dest), this one included. Older ones are removed.
        The newest always stays, also if O(dest) is an older one.
      - If the cluster was rebuilt empty with the same ID, all snapshots of the old cluster stay until you delete them,
        and so do the first two of the new cluster.
      - Only snapshots with a file C(.json) of this module beside them count, and only they are removed. With O(keep) or
        O(keep_days), the module also removes what killed runs have left behind (C(.partial)).
    type: int
  keep_days:
    description:
      - Snapshots of this cluster in the directory of O(dest) that are older than so many days are removed, except this
        one.
    type: float
  rehearse_with:
    description:
      - Path of an etcd binary. The module restores the new or existing snapshot to a temporary directory, starts this
        binary on it without a network port, and reads from it. Check mode skips this.
      - If the rehearsal fails, the task fails, and no snapshot is added, replaced or removed.
    type: path
  max_size:
    description:
      - With O(state=verified), the size limit for a snapshot that is unpacked from an archive. The default is 16 GiB.
      - A number of bytes, or a size such as V(32GiB).
    type: bytes
  skip_hash_check:
    description:
      - With O(state=verified), accepts a database without a checksum, such as a copy of C(member/snap/db).
    type: bool
    default: false
  stall_timeout:
    description:
      - Seconds after which the module gives up on a member that sends nothing. A snapshot as a whole has no time limit.
    type: float
    default: 60
notes:
  - Give one task for the whole cluster, not one for each host (C(run_once)).
  - If authentication is on, the user needs the role V(root).
  - Ansible shows nothing of a module while it runs. To follow a large snapshot, look at the size of the file that
    grows, for example with C(watch ls -l).
  - The snapshot comes over gRPC, for which the module needs no package. With O(transport=gateway), or through a proxy
    that does not pass gRPC on, it comes over the JSON gateway, and takes four times as long.
seealso:
  - module: quorum.etcd.etcd_cluster_info
"""

EXAMPLES = r"""
- name: Take a snapshot, and keep those of the last seven times
  quorum.etcd.etcd_snapshot:
    endpoints:
      - http://10.0.0.1:2379
      - http://10.0.0.2:2379
    dest: "/var/backups/etcd/{{ now(utc=true, fmt='%Y-%m-%dT%H%M%SZ') }}.db"
    keep: 7
  run_once: true

- name: Check a snapshot, without an etcd
  quorum.etcd.etcd_snapshot:
    dest: /var/backups/etcd/2026-12-18T020000Z.db
    state: verified

- name: Test that a snapshot restores
  quorum.etcd.etcd_snapshot:
    dest: /var/backups/etcd/2026-12-18T020000Z.db
    state: verified
    rehearse_with: /usr/bin/etcd
"""

RETURN = r"""
snapshot:
  description: What the snapshot holds. What cannot be had is null. Null as a whole if check mode took no snapshot.
  type: dict
  returned: success
  sample:
    path: /var/backups/etcd/2026-12-18T020000Z.db
    size: 20480032
    sha256: 5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef
    revision: 980
    compacted_revision: 500
    keys: 812
    hash: 2938743234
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
  contains:
    path:
      description: Its path.
      type: str
      returned: always
      sample: /var/backups/etcd/2026-12-18T020000Z.db
    size:
      description: Its size in bytes.
      type: int
      returned: always
      sample: 20480032
    sha256:
      description: The SHA-256 of the file, as C(sha256sum) prints it.
      type: str
      returned: always
      sample: 5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef
    revision:
      description: The revision of the keys.
      type: int
      returned: always
      sample: 980
    compacted_revision:
      description: The revision up to which the keys are compacted. V(0) if they never were.
      type: int
      returned: always
      sample: 500
    keys:
      description: How many keys it has, with all revisions that are not compacted, and with etcd's own keys.
      type: int
      returned: always
      sample: 812
    hash:
      description:
        - etcd's own hash of the keys at this revision (HashKV). Null if the member could not give it. Null also above
          256 MiB, since a member applies nothing while it makes the hash.
      type: int
      returned: always
      sample: 2938743234
    cluster_id:
      description: Id of the cluster, in hexadecimal. Null if the file C(.json) beside the snapshot is missing.
      type: str
      returned: always
      sample: 8a8f1b6a3b2a5d1c
    cluster_version:
      description: The cluster version.
      type: str
      returned: always
      sample: 3.6.0
    storage_version:
      description: The storage version. Null for etcd before 3.6.
      type: str
      returned: always
      sample: 3.6.0
    member:
      description: Name of the member that gave it. Null if the file C(.json) beside the snapshot is missing.
      type: str
      returned: always
      sample: n2
    members:
      description: The members of the cluster, as the snapshot has them.
      type: list
      elements: dict
      returned: always
      sample: *members
      contains:
        id:
          description: Id of the member, in hexadecimal.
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
          description: Whether it is a learner.
          type: bool
          returned: always
          sample: false
    authentication:
      description: Whether authentication is on in the snapshot, and so in a cluster that is made from it.
      type: bool
      returned: always
      sample: false
    taken_at:
      description: When it was taken, in UTC. Null if the file C(.json) beside the snapshot is missing.
      type: str
      returned: always
      sample: "2026-12-18T02:00:00Z"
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
seconds:
  description: How long the transfer took, until all of it was on the disk. Null if no snapshot was taken.
  type: float
  returned: success
  sample: 0.412
bytes_per_second:
  description: The rate of the transfer. Null if no snapshot was taken.
  type: int
  returned: success
  sample: 49708815
diff:
  description: The snapshot and those that are removed, before and after.
  type: dict
  returned: success
  sample: {before: "", after: "/var/backups/etcd/2026-12-18T020000Z.db\n"}
refusal:
  description: Why no snapshot was taken, or why the file is none, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the module refused
  sample:
    code: snapshot_damaged
    message: "the snapshot /var/backups/etcd/2026-12-18T020000Z.db is damaged: ..."
    arithmetic: {before: null, after: null}
    next_step: "Use another snapshot, or take this one again (force: true)."
error:
  description: What went wrong between the module and etcd, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the module failed for another reason than a refusal
  sample:
    code: permission_denied
    message: "taking a snapshot at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use an etcd user with the role root.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION, CONNECTION_TOGETHER
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_snapshot import provide_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import run_module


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
            **CONNECTION,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, lambda: provide_snapshot(module.params, module.check_mode))


if __name__ == "__main__":
    main()
