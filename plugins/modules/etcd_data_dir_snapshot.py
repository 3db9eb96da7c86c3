#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_data_dir_snapshot
short_description: Create a snapshot from the data directory of a stopped etcd member
version_added: 0.1.0
description:
  - Creates a snapshot from the data of a stopped voting member or learner, even if its cluster has permanently lost
    quorum. Use M(quorum.etcd.etcd_snapshot_restore) to create a new cluster from it. The C(quorum.etcd.recover)
    playbook performs the whole procedure.
  - The snapshot includes every write in the member's WAL, even those that are not marked as committed, because the
    cluster may have acknowledged them. C(etcd --force-new-cluster) discards these writes.
  - The member need not be able to start. Its WAL must reach back to its database or, if that is missing or damaged, to
    the creation of the cluster. No C(.snap) file is needed.
  - The data of a removed member ends at its removal. The module warns if the WAL shows that removal.
  - The member's data is not modified. The module works on a temporary copy in C(snapshot.work) inside O(data_dir),
    which needs disk space for the database and the WAL. It briefly runs etcd on this copy, without opening a network
    port or contacting other members.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._wal_dir
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  idempotent:
    support: partial
    details:
      - With O(force=true), every run creates a new snapshot.
options:
  data_dir:
    description:
      - Path to the data directory. The member must be stopped unless O(rehearse_with) is set.
    type: path
    required: true
  program:
    description:
      - Path to an etcd binary of the same minor version that the member ran.
    type: path
    default: /usr/bin/etcd
  dest:
    description:
      - Path to the snapshot file on the host. The parent directory must exist and have as much free disk space as the
        temporary copy needs.
      - An existing snapshot is verified, and left unchanged if its C(.json) metadata file shows that it was made from
        the data that is now in O(data_dir). Any other snapshot is renamed to RV(set_aside) once the new one is
        complete. That includes one from before the member was last started.
    type: path
    required: true
  force:
    description:
      - Whether to create a new snapshot even if O(dest) exists. The file is only replaced when the new snapshot is
        complete, and is not set aside.
    type: bool
    default: false
  database_only:
    description:
      - Whether the database is sufficient if the WAL is damaged, is missing or does not reach back to it, or if
        O(program) fails. Entries that can be replayed are still included.
      - The other writes are lost, even if they were acknowledged. A warning states the loss.
      - Without a readable WAL, C(cluster_id) and C(member) in RV(snapshot) can be V(null).
    type: bool
    default: false
  accept:
    description:
      - The refusal codes to override. With V(later_writes_exist), the snapshot may end before the revision that the
        member's unusable database had reached. With V(v2_keys), it may lack the member's v2 keys.
    type: list
    elements: str
    choices: [later_writes_exist, v2_keys]
    default: []
    version_added: 1.0.0
  rehearse_with:
    description:
      - Path of an etcd binary. A new or existing snapshot only counts after a temporary etcd has started from it and
        served a read. This needs disk space for a second copy of the database in O(data_dir).
      - With this option the member may still be running, so that you can test its data before you stop it. Its database
        must not change during the copy, which is the case without a quorum.
    type: path
  wait_timeout:
    description:
      - Timeout in seconds for etcd to replay the WAL into the database.
    type: float
    default: 600
seealso:
  - module: quorum.etcd.etcd_data_dir_info
  - module: quorum.etcd.etcd_snapshot
"""

EXAMPLES = r"""
- name: Create a snapshot from a surviving member's data
  quorum.etcd.etcd_data_dir_snapshot:
    data_dir: /var/lib/etcd
    dest: /var/backups/etcd/survivor.db
  become: true
"""

RETURN = r"""
snapshot:
  description:
    - The snapshot metadata, with the members of the original cluster. V(null) in check mode if a snapshot would be
      created. See RV(quorum.etcd.etcd_snapshot#module:snapshot) for the structure.
  type: dict
  returned: success
  sample:
    path: /var/backups/etcd/survivor.db
    size: 20480032
    sha256: 5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef
    revision: 980
    keys: 812
    hash: null
    cluster_id: 8a8f1b6a3b2a5d1c
    cluster_version: 3.6.0
    storage_version: 3.6.0
    member: n1
    members:
      - id: 8211f1d0f64f3269
        name: n1
        peer_urls: [https://10.0.0.1:2380]
        is_learner: false
    authentication: false
    taken_at: "2026-12-18T02:00:00Z"
    is_stale: true
set_aside:
  description: The new path of the snapshot that was at O(dest), or would be in check mode. Its metadata file moves too.
  type: str
  returned: when O(dest) was not made from the data in O(data_dir)
  sample: /var/backups/etcd/survivor.db.replaced-5f70bf18
  version_added: 1.1.0
diff:
  description: The paths of the snapshots, before and after.
  type: dict
  returned: success
  sample: {before: "", after: "/var/backups/etcd/survivor.db\n"}
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: data_in_use
    message: a running etcd process is using the data in /var/lib/etcd
    arithmetic: {before: null, after: null}
    next_step: Stop it first.
error:
  description:
    - The error from the temporary etcd process. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: server_error
    message: "/usr/bin/etcd cannot be started: No such file or directory"
    next_step: Install the etcd version that the member ran at that path.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_data_dir_snapshot import provide_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "data_dir": {"type": "path", "required": True},
            "wal_dir": {"type": "path"},
            "program": {"type": "path", "default": "/usr/bin/etcd", "context": {"form": "command"}},
            "dest": {"type": "path", "required": True},
            "force": {"type": "bool", "default": False},
            "database_only": {"type": "bool", "default": False},
            "accept": {"type": "list", "elements": "str", "choices": ["later_writes_exist", "v2_keys"], "default": []},
            "rehearse_with": {"type": "path", "context": {"form": "command"}},
            "wait_timeout": {"type": "float", "default": 600.0},
        },
        supports_check_mode=True,
    )
    run_module(module, provide_snapshot)


if __name__ == "__main__":
    main()
