#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot_restore
short_description: Make the data directory of a member of a new cluster from a snapshot
version_added: 0.1.0
description:
  - Makes the data directory with which a member of a new cluster starts, from a snapshot on this host. Run it on the
    host of every member, with the same snapshot, O(initial_cluster) and O(initial_cluster_token), while no etcd runs.
    Then start all members.
  - It needs no program of etcd, and works for every release from 3.4 to 3.7. A newer storage version is refused.
  - Nothing of the old cluster's members stays in the data, with any release. C(etcdctl snapshot restore) of etcd 3.4
    leaves them in the database.
  - The revision goes up by O(bump_revision), and all revisions before it are compacted. So watchers and caches notice
    that they have to read everything again, and never go back in time unnoticed. C(etcdctl) and C(etcdutl) can do this
    since 3.4.27 and 3.5.10.
  - It writes the new data beside their place before it touches what is there. Data that are already there are renamed,
    never deleted. If a run is interrupted, the next run completes it.
  - The playbook C(quorum.etcd.restore) does all that belongs to a restore.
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
      - The diff shows whose data the directory holds.
  idempotent:
    support: full
    details:
      - A member that was made from the same snapshot stays as it is, with all that was written since.
options:
  state:
    description:
      - With V(restored), the data are in O(data_dir). No etcd may run with the data that are there.
      - With V(staged), the new data are beside their place, and everything that can fail has been done. Etcd may run
        meanwhile. A task with V(restored) then only renames directories.
    type: str
    choices: [restored, staged]
    default: restored
  snapshot:
    description:
      - The snapshot, a file on this host. Its checksum and every page and record are verified first.
      - It may be compressed with gzip, or be the only database in a zip, tar or gzip-compressed tar archive. The format
        is detected from the content. It is unpacked to a temporary file on the disk of O(data_dir).
    type: path
    required: true
  max_size:
    description:
      - The largest size to which an archive or a copied database is unpacked, in bytes or with a unit such as V(32GiB).
      - If it is not set, the limit is 16 GiB.
    type: bytes
    version_added: 0.2.0
  skip_hash_check:
    description:
      - Accept a database without a checksum, such as a copy of C(member/snap/db). Such a copy lacks the writes that
        were only in the write-ahead log, and changed values in it cannot be detected.
      - A snapshot with a wrong checksum is always refused.
    type: bool
    default: false
    version_added: 0.2.0
  rehearse_with:
    description:
      - An etcd binary. Before the data is staged, a throwaway process of this binary must start on a restored copy and
        serve a read. It listens only on private Unix sockets.
      - No rehearsal runs in check mode, or if the data is already staged or in place.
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
      - The directory of the write-ahead log, as in etcd's flag C(--wal-dir), if it is not in O(data_dir).
      - It cannot be in C(member) of O(data_dir), unless it is etcd's default, C(member/wal).
      - It is renamed, so it cannot be a mount point. Use a subdirectory of the mount point.
    type: path
  name:
    description:
      - Name of the member.
    type: str
    required: true
  initial_cluster:
    description:
      - The peer URLs of each member of the new cluster, as a list, by the name of the member.
      - The format of etcd's C(--initial-cluster) flag, C(n1=URL,n2=URL), is also accepted.
    type: dict
    required: true
  initial_cluster_token:
    description:
      - A text that tells the new cluster from others, such as its name. The same text, snapshot and members make the
        same cluster. To restore a snapshot again into a cluster that was made from it, give another text.
    type: str
    default: etcd-cluster
  release:
    description:
      - Release of the etcd that will start with the data, such as V(3.6.16). If it is given, a snapshot of a newer
        minor release is refused.
    type: str
  bump_revision:
    description:
      - How far the revision goes up. It has to be more than the number of revisions since the snapshot was taken. With
        V(0) the revision stays that of the snapshot, and watchers may miss changes. The sum may not exceed 2^62.
    type: int
    default: 1000000000
  replace:
    description:
      - Whether data that are in O(data_dir) and O(wal_dir) may be renamed. Their new names say why and when, such as
        C(member-before-restore-20261218T020000Z). Otherwise the module refuses.
    type: bool
    default: false
seealso:
  - module: quorum.etcd.etcd_snapshot
  - module: quorum.etcd.etcd_data_dir_info
"""

EXAMPLES = r"""
- name: Restore this member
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
  description: Id of the new cluster, in hexadecimal. It is the same on all hosts.
  type: str
  returned: success
  sample: 8a8f1b6a3b2a5d1c
member:
  description: The member of this host.
  type: dict
  returned: success
  sample: &member
    id: 8211f1d0f64f3269
    name: n1
    peer_urls: [https://10.0.0.1:2380]
  contains: &member_keys
    id:
      description: Id of the member, in hexadecimal.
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
  description: The revision with which the new cluster begins.
  type: int
  returned: success
  sample: 1000000980
snapshot_revision:
  description: The revision of the snapshot.
  type: int
  returned: success
  sample: 980
authentication:
  description: Whether authentication is on in the snapshot. It is then on in the new cluster, with the same users and
    passwords.
  type: bool
  returned: success
  sample: false
rehearsed:
  description: Whether this task rehearsed the restore with O(rehearse_with).
  type: bool
  returned: success
  sample: true
  version_added: 0.2.0
was_in_place:
  description: Whether the data directory held this member already. Nothing has to be done then.
  type: bool
  returned: success
  sample: false
kept:
  description: The new names of the data that were there before.
  type: list
  elements: str
  returned: success
  sample: [/var/lib/etcd/data/member-before-restore-20261218T020000Z]
diff:
  description: Whose data the directory holds, before and after.
  type: dict
  returned: success
  sample:
    before: "no data\n"
    after: "member n1 of the cluster 8a8f1b6a3b2a5d1c\n"
refusal:
  description: Why the member is not restored.
  type: dict
  returned: when it was refused
  sample:
    code: snapshot_damaged
    message: "the snapshot /var/tmp/orders.db is damaged: it was cut off"
    next_step: Use another snapshot.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import VERBATIM
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_snapshot_restore import (
    REVISIONS_AHEAD,
    restore_member,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "snapshot": {"type": "path", "required": True},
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
            "replace": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    run_module(module, lambda: restore_member(module.params, module.check_mode))


if __name__ == "__main__":
    main()
