#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_backup
short_description: Back up an etcd cluster to the controller
version_added: 0.1.0
description:
  - Takes a snapshot of a cluster as M(quorum.etcd.etcd_snapshot) does, and brings it to the controller, where no host
    of the cluster can lose it.
  - The snapshot is verified on the host, and every byte of it again on the controller. Only then does it get its name,
    which is its time, and only then are old ones removed.
  - On the host it needs room for a copy of the database in the directory for temporary files of Ansible
    (C(ansible_remote_tmp)). If there is too little, nothing is written. The copy is deleted in the end.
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
    support: none
    details:
      - Every run takes a new backup.
options:
  dest:
    description:
      - Directory on the controller, an absolute path. If it does not exist, it is created for its owner alone.
    type: path
    required: true
  keep:
    description:
      - How many backups of this cluster stay in O(dest), the new one included. Older ones are removed.
      - If the cluster was rebuilt empty with the same ID, all backups of the old cluster stay until you delete them,
        and so do the first two of the new cluster.
    type: int
  keep_days:
    description:
      - Backups of this cluster in O(dest) that are older than so many days are removed, except the new one.
    type: float
  rehearse_with:
    description:
      - Path of an etcd binary on the host. The module restores the backup to a temporary directory there, starts this
        binary on it without a network port, and reads from it. Check mode skips this.
      - If the rehearsal fails, the task fails. The new backup is kept, and no old one is removed.
      - With O(data_dir), a backup that fails the rehearsal is not kept, and the member may still be running.
    type: path
  src:
    description:
      - An existing backup on the controller, which may be a gzip, zip or tar file. Requires O(rehearse_with).
      - The module copies it to the host and rehearses it. No backup is taken, removed or copied off-site.
    type: path
  max_size:
    description:
      - The size limit for a snapshot that is unpacked from O(src), such as V(32GiB). The default is 16 GiB.
    type: bytes
  skip_hash_check:
    description:
      - Accepts a database without a checksum as O(src), such as a copy of C(member/snap/db).
    type: bool
    default: false
  offsite_command:
    description:
      - A program and its arguments, run on the controller without a shell after the backup was verified.
      - In each argument, V({path}), V({directory}) and V({name}) stand for the backup's path, directory and file name.
      - If the command fails, the task fails. The backup is kept.
    type: list
    elements: str
  offsite_timeout:
    description:
      - Seconds after which O(offsite_command) is killed. V(0) allows 600 seconds, plus one for each MiB of the backup.
    type: float
    default: 0
  data_dir:
    description:
      - The data directory of a stopped member on this host. The backup is then taken of its data, as
        M(quorum.etcd.etcd_data_dir_snapshot) does, and no etcd is asked.
    type: path
  wal_dir:
    description:
      - The directory of its write-ahead log, if it is not in O(data_dir).
    type: path
  program:
    description:
      - The program of etcd that it ran. Needed with O(data_dir).
    type: path
  database_only:
    description:
      - Backs up the database in O(data_dir) without its write-ahead log. Use it if the log is damaged. Writes that were
        only in the log are lost.
    type: bool
    default: false
  wait_timeout:
    description:
      - Seconds that etcd may take to bring its log into its database. Only used with O(data_dir).
    type: float
    default: 600
  stall_timeout:
    description:
      - Seconds after which the module gives up on a member that sends nothing. The backup as a whole has no time limit.
    type: float
    default: 60
  staging:
    description:
      - Where the snapshot is on the host until it was fetched. The module chooses that itself.
    type: path
  staging_size:
    description:
      - The disk space that O(src) needs on the host, in bytes. The module sets this itself.
    type: int
notes:
  - The results of rehearsals and off-site copies are recorded in C(last_run.json) in O(dest).
  - Give one task for the whole cluster, not one for each host (C(run_once)).
  - If authentication is on, the user needs the role V(root).
seealso:
  - module: quorum.etcd.etcd_snapshot
"""

EXAMPLES = r"""
- name: Back up the cluster, and keep the last seven backups
  quorum.etcd.etcd_backup:
    endpoints:
      - http://10.0.0.1:2379
      - http://10.0.0.2:2379
    dest: /srv/backups/orders
    keep: 7
  run_once: true
"""

RETURN = r"""
snapshot:
  description: What the backup holds, in the form that M(quorum.etcd.etcd_snapshot) returns, with its path on the
    controller. Null in check mode.
  type: dict
  returned: success
  sample:
    path: /srv/inventory/etcd-backups/orders/2026-12-18T02-00-00Z.db
    size: 20480032
    sha256: 5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef
    revision: 980
    keys: 812
    hash: 2938743234
    cluster_id: 8a8f1b6a3b2a5d1c
    cluster_version: 3.6.0
    storage_version: 3.6.0
    member: n2
    members:
      - id: 8211f1d0f64f3269
        name: n1
        peer_urls: [https://10.0.0.1:2380]
        is_learner: false
    authentication: false
    taken_at: "2026-12-18T02:00:00Z"
offsite_error:
  description: Why O(offsite_command) failed. The backup in RV(snapshot) is complete.
  type: str
  returned: when the command failed
  sample: rclone exited with code 1.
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
  description: Paths on the controller of the backups that were removed. Always empty in check mode.
  type: list
  elements: str
  returned: success
  sample: [/srv/inventory/etcd-backups/orders/2026-12-11T02-00-00Z.db]
seconds:
  description: How long the member took to give the snapshot to the host. Null in check mode.
  type: float
  returned: success
  sample: 0.412
bytes_per_second:
  description: The rate of this transfer to the host. Null in check mode.
  type: int
  returned: success
  sample: 49708815
diff:
  description: The new backup.
  type: dict
  returned: success
  sample: {before: "", after: "a backup of the cluster: /srv/inventory/etcd-backups/orders/2026-12-18T02-00-00Z.db\n"}
refusal:
  description: Why there is no backup, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the module refused
  sample:
    code: too_little_room
    message: the snapshot needs 2147483680 bytes in /srv/inventory/etcd-backups/orders, and 1073741824 are free
    arithmetic: {before: null, after: null}
    next_step: Free some room there, or give another directory.
error:
  description: What went wrong between the module and etcd, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the module failed for another reason than a refusal
  sample:
    code: permission_denied
    message: "taking a snapshot at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use an etcd user with the role root.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import (
    CONNECTION,
    CONNECTION_TOGETHER,
    KEEP_EMPTY,
    VERBATIM,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_backup import stage_backup
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import run_module


def main() -> None:
    """The action plugin of the same name fetches what this takes."""
    module = EtcdModule(
        argument_spec={
            "dest": {"type": "path", "required": True},
            "keep": {"type": "int"},
            "keep_days": {"type": "float"},
            "rehearse_with": {"type": "path", "context": {"form": "command"}},
            "src": {"type": "path"},
            "max_size": {"type": "bytes", "context": {"form": "size"}},
            "skip_hash_check": {"type": "bool", "default": False},
            "offsite_command": {"type": "list", "elements": "str", **VERBATIM},
            "offsite_timeout": {"type": "float", "default": 0.0},
            "data_dir": {"type": "path", **KEEP_EMPTY},
            "wal_dir": {"type": "path"},
            "program": {"type": "path", "context": {"form": "command", "keep_empty": True}},
            "database_only": {"type": "bool", "default": False},
            "wait_timeout": {"type": "float", "default": 600.0},
            "stall_timeout": {"type": "float", "default": 60.0},
            "staging": {"type": "path"},
            "staging_size": {"type": "int"},
            **CONNECTION,
        },
        required_together=[*CONNECTION_TOGETHER, ["data_dir", "program"]],
        required_by={"src": "rehearse_with"},
        mutually_exclusive=[["src", "data_dir"]],
        supports_check_mode=True,
    )
    run_module(module, lambda: stage_backup(module.params, module.check_mode))


if __name__ == "__main__":
    main()
