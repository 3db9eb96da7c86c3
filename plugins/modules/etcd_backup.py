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
  - Takes a snapshot in the same way as M(quorum.etcd.etcd_snapshot) and transfers it to the controller, so that it
    survives the loss of the cluster's hosts.
  - The snapshot is verified on the host, and its SHA-256 on the controller. Only then does the module save it and
    remove old backups. The file is named after its time, cluster, member and log position.
  - The host needs disk space for a temporary copy of the database in C(ansible_remote_tmp). The module checks this
    before writing, and deletes the copy afterwards.
  - With O(replay_with), the module runs a drill instead, which needs no cluster. It restores a downloaded directory of
    backups and increments on the controller, and can save the result as an ordinary snapshot.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._accept
  - quorum.etcd._attributes
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
  - quorum.etcd._snapshot
  - quorum.etcd._wal_dir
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
      - Absolute path to the backup directory on the controller. A missing directory is created with access for its
        owner only.
      - Required, except in a drill.
    type: path
  keep:
    description:
      - The number of backups of this cluster to keep in O(dest), including the new one. Older backups are removed.
      - If the cluster was rebuilt empty with the same ID, all backups of the old cluster and the first two of the new
        cluster are kept until you delete them.
    type: int
  keep_days:
    description:
      - The maximum age in days of this cluster's backups in O(dest). Older backups are removed. The new backup is
        always kept.
    type: float
  rehearse_with:
    description:
      - Path to an etcd binary on the host for a restore rehearsal. The module restores the backup to a temporary
        directory, starts this binary on it without opening a network port, and performs a read. Skipped in check mode.
      - If the rehearsal fails, the task fails, the new backup is kept, and no old backup is removed.
      - With O(data_dir), a backup that fails the rehearsal is discarded, and the member does not have to be stopped.
    type: path
  src:
    description:
      - Path to an existing backup on the controller, which may be a gzip, zip or tar file.
      - With O(rehearse_with), the module copies it to the host and rehearses a restore. No backup is taken,
        removed or copied off-site.
      - O(max_size) and O(skip_hash_check) apply to this file.
      - With O(replay_with), it is a directory with the backups and increments of any hosts. If that has several
        clusters, append C(@) and one of the listed cluster IDs.
    type: path
  replay_with:
    description:
      - The etcd binary on the controller for a drill, as a path or a name in E(PATH). The controller must run Linux.
      - V(download) fetches the release that the drill needs as the role does, also in check mode. It follows the
        variables C(etcd_cluster_mirror), C(etcd_cluster_download_dir) and C(etcd_cluster_archive_checksum).
      - The drill selects a backup and its increments in O(src), replays them, compares the result with the increments'
        checkpoints, and starts this binary on it without opening a network port. It does that in check mode too.
      - A drill takes only O(src), O(identity), O(until), O(max_age), O(output) and O(accept).
    type: path
    version_added: 0.7.0
  until:
    description:
      - The state that a drill restores, as V(end), a Raft index, or a time with a zone such as V(2027-01-02T09:30:00Z)
        or V(2027-01-02T09-30-00Z).
      - If not specified, the target is V(end).
    type: str
    version_added: 0.7.0
  max_age:
    description:
      - The drill fails if RV(drill.age) exceeds this many seconds.
      - An idle cluster uploads only its backups, so the limit must then exceed their interval.
    type: float
    version_added: 0.7.0
  output:
    description:
      - Path on the controller at which a successful drill saves its result, as an unencrypted snapshot that
        C(etcdutl snapshot restore) accepts. The file is readable only by its owner.
      - It replaces the result of an earlier drill, but no other file.
    type: path
    version_added: 0.7.0
  offsite_command:
    description:
      - A command and its arguments to run on the controller after the backup has been verified. No shell is used.
      - In each argument, V({path}) and V({name}) are replaced with the backup's path and file name. The command must
        have V({path}), and upload only that file.
      - It needs O(recipients) or O(allow_plaintext).
      - If the command fails, the task fails, but the backup is kept.
    type: list
    elements: str
  offsite_timeout:
    description:
      - Timeout in seconds after which O(offsite_command) is killed. V(0) means 600 seconds plus one second per MiB of
        backup size.
    type: float
    default: 0
  recipients:
    description:
      - Public keys for which the program C(age) on the controller encrypts the verified backup. Its name then ends in
        C(.db.age), and RV(snapshot) has the size and the checksum of that file.
      - Each item is an age or SSH public key, or the content of a recipients file. The task fails unless age can
        encrypt for every key. Post-quantum keys need age 1.3 or newer, and cannot be combined with other keys.
      - The plaintext is only in Ansible's local temporary directory. If the encryption fails, no backup is saved.
    type: list
    elements: str
    version_added: 0.4.0
  allow_plaintext:
    description:
      - Whether to take a plain backup without O(recipients), although O(offsite_command) is set, or the cluster's
        newest backup in O(dest) is encrypted. Otherwise the task refuses, because a lookup may have lost the keys.
    type: bool
    default: false
    version_added: 1.0.0
  identity:
    description:
      - Path to a file on the controller with age identities, or SSH private keys without a passphrase. It may be
        encrypted with Ansible Vault.
      - It decrypts O(src). With O(rehearse_with) and O(recipients), it must also decrypt the new backup.
    type: path
    version_added: 0.4.0
  data_dir:
    description:
      - Path to the data directory of a stopped member on this host. If set, the backup is created from this directory
        as by M(quorum.etcd.etcd_data_dir_snapshot), and the cluster is not contacted.
    type: path
  program:
    description:
      - Path to the etcd binary that the member ran. Required with O(data_dir).
    type: path
  database_only:
    description:
      - Whether the database in O(data_dir) is sufficient if its WAL cannot be replayed to the end. Entries that can be
        replayed are still included, and a warning states the loss.
    type: bool
    default: false
  wait_timeout:
    description:
      - Timeout in seconds for etcd to replay the WAL into the database. Only used with O(data_dir).
    type: float
    default: 600
  staging:
    description:
      - The temporary path of the snapshot on the host. Set by the action plugin; do not specify it.
    type: path
  staging_size:
    description:
      - The disk space that O(src) needs on the host, in bytes. Set by the action plugin; do not specify it.
    type: int
notes:
  - The results of rehearsals and off-site copies are recorded in C(last_run.json) in O(dest). If that file belongs to
    another cluster, a numbered one is used.
  - A stale backup is stored and copied off-site, but removes no other backup, and the task fails.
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

- name: Test that a downloaded bucket restores the writes up to two hours ago
  quorum.etcd.etcd_backup:
    src: /srv/download
    identity: /srv/keys/identity.txt
    replay_with: download
    max_age: 7200
  run_once: true
"""

RETURN = r"""
snapshot:
  description: The backup's metadata, including its path on the controller. V(null) in check mode, and after a drill
    without O(output). See
    RV(quorum.etcd.etcd_snapshot#module:snapshot) for the structure.
  type: dict
  returned: success
  sample:
    path: /srv/backups/2026-12-18T02-00-00Z.8a8f1b6a3b2a5d1c.91bc3c398fb3c146.4-1032-980-1.c5d41402a.db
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
    is_stale: false
drill:
  description: The state that a drill has restored.
  type: dict
  returned: after a drill, even if the data is too old
  version_added: 0.7.0
  sample:
    backup: /srv/n2/2027-01-02T03-04-11Z.8a8f1b6a3b2a5d1c.91bc3c398fb3c146.4-5120-4903-1.h91bc3c39.db.age
    cluster_id: 8a8f1b6a3b2a5d1c
    etcd_version: 3.6.18
    increments: 326
    last_index: 7190
    verified_index: 7190
    revision: 6874
    key_count: 1015
    ends_at: "2027-01-02T08:30:41Z"
    age: 95
  contains:
    backup:
      description: Path of the selected backup.
      type: str
      returned: always
      sample: /srv/n2/2027-01-02T03-04-11Z.8a8f1b6a3b2a5d1c.91bc3c398fb3c146.4-5120-4903-1.h91bc3c39.db.age
    cluster_id:
      description: The cluster ID in hexadecimal. V(null) if no increment, record or file name has it.
      type: str
      returned: always
      sample: 8a8f1b6a3b2a5d1c
    etcd_version:
      description: The etcd release for the drill, which need not be the cluster's. It is the one that the increments
        have recorded, or else the tested release of the backup's minor version, or else the newest tested one.
      type: str
      returned: always
      version_added: 1.0.0
      sample: 3.6.18
    increments:
      description: The number of increments that were replayed.
      type: int
      returned: always
      sample: 326
    last_index:
      description: The Raft index of the last entry in the result.
      type: int
      returned: always
      sample: 7190
    verified_index:
      description: The last entry up to which the result is known to equal the original cluster.
      type: int
      returned: always
      sample: 7190
    revision:
      description: The keyspace revision.
      type: int
      returned: always
      sample: 6874
    key_count:
      description: The number of keys.
      type: int
      returned: always
      sample: 1015
    ends_at:
      description: The time in UTC at which the last write was saved, or that of the backup if it is later.
      type: str
      returned: always
      sample: "2027-01-02T08:30:41Z"
    age:
      description: The seconds since RV(drill.ends_at).
      type: int
      returned: always
      sample: 95
offsite_error:
  description: The error from O(offsite_command). The backup in RV(snapshot) is still complete.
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
  sample: [/srv/backups/2026-12-11T02-00-00Z.8a8f1b6a3b2a5d1c.91bc3c398fb3c146.4-310-275-1.c5d41402a.db]
seconds:
  description: The duration of the transfer from the member to the host, in seconds. V(null) in check mode.
  type: float
  returned: success
  sample: 0.412
bytes_per_second:
  description: The transfer rate from the member to the host. V(null) in check mode.
  type: int
  returned: success
  sample: 49708815
diff:
  description: The new backup.
  type: dict
  returned: success
  sample:
    before: ""
    after: >
      a backup of the cluster:
      /srv/backups/2026-12-18T02-00-00Z.8a8f1b6a3b2a5d1c.91bc3c398fb3c146.4-1032-980-1.c5d41402a.db
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: too_little_room
    message: the snapshot needs 2147483680 bytes in /srv/inventory/etcd-backups/orders, but only 1073741824 are free
    arithmetic: {before: null, after: null}
    next_step: Free disk space, or choose another directory.
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: permission_denied
    message: "taking a snapshot at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use a user with the root role.
"""

import typing as t

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_backup import (
    check_room,
    rehearse_staged,
    stage_backup,
)
from ansible_collections.quorum.etcd.plugins.module_utils._functions.results import Outcome
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import (
    ACCEPT,
    CONNECTION,
    CONNECTION_TOGETHER,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import KEEP_EMPTY, VERBATIM, EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def _run_on_host(staging: str, check_mode: bool, src: str = "", staging_size: int = 0, **options: t.Any) -> Outcome:
    """Takes a snapshot. For `src`, the action plugin calls this with `staging_size`, and again after its upload."""
    if not src:
        # The other options are for the controller.
        source = {name: value for name, value in options.items() if name in stage_backup.__annotations__}
        return stage_backup(staging=staging, check_mode=check_mode, **source)
    if staging_size:
        return check_room(staging=staging, size=staging_size, check_mode=check_mode)
    return rehearse_staged(staging=staging, rehearse_with=options["rehearse_with"])


def main() -> None:
    """Stages the snapshot on the host, from which the action plugin fetches it."""
    module = EtcdModule(
        argument_spec={
            "dest": {"type": "path"},
            "keep": {"type": "int"},
            "keep_days": {"type": "float"},
            "rehearse_with": {"type": "path", "context": {"form": "command"}},
            "src": {"type": "path"},
            "max_size": {"type": "bytes", "context": {"form": "size"}},
            "skip_hash_check": {"type": "bool", "default": False},
            "offsite_command": {"type": "list", "elements": "str", **VERBATIM},
            "offsite_timeout": {"type": "float", "default": 0.0},
            "recipients": {"type": "list", "elements": "str"},
            "allow_plaintext": {"type": "bool", "default": False},
            "identity": {"type": "path"},
            "data_dir": {"type": "path", **KEEP_EMPTY},
            "wal_dir": {"type": "path"},
            "program": {"type": "path", "context": {"form": "command", "keep_empty": True}},
            "database_only": {"type": "bool", "default": False},
            "wait_timeout": {"type": "float", "default": 600.0},
            "stall_timeout": {"type": "float", "default": 60.0},
            "replay_with": {"type": "path", "context": {"form": "command"}},
            "until": {"type": "str"},
            "max_age": {"type": "float"},
            "output": {"type": "path"},
            "staging": {"type": "path"},
            "staging_size": {"type": "int"},
            **ACCEPT,
            **CONNECTION,
        },
        required_together=[*CONNECTION_TOGETHER, ["data_dir", "program"]],
        required_one_of=[["dest", "replay_with"]],
        mutually_exclusive=[["src", "data_dir"]],
        supports_check_mode=True,
    )
    run_module(module, _run_on_host)


if __name__ == "__main__":
    main()
