#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_data_dir_snapshot
short_description: Make a snapshot from the data of a stopped member
version_added: 0.1.0
description:
  - Makes a snapshot of all that a stopped member has, also if its cluster has lost its quorum for good. A new cluster
    can be made from it with M(quorum.etcd.etcd_snapshot_restore). The playbook C(quorum.etcd.recover) does all
    of this.
  - The snapshot holds every write that the member has in its log. The last of them can be acknowledged although the
    member does not yet know that. C(etcd --force-new-cluster) drops them.
  - The module never changes the data of the member. It works on a copy in O(data_dir), C(snapshot.work), which needs
    room for the database and the write-ahead log, and is deleted in the end. On this copy it runs the etcd of the host
    for a moment, which listens on no port and reaches no other member.
  - It also works with the data of a learner.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  idempotent:
    support: partial
    details:
      - With O(force=true) every run makes a new snapshot.
options:
  data_dir:
    description:
      - The data directory. No etcd may run with it, unless O(rehearse_with) is set.
    type: path
    required: true
  wal_dir:
    description:
      - The directory of the write-ahead log, if it is not in the data directory.
    type: path
  program:
    description:
      - The program of etcd that the member ran, or one of the same minor release.
    type: path
    default: /usr/bin/etcd
  dest:
    description:
      - Path of the snapshot on the host. Its directory must exist, and needs as much room as the copy.
      - If there is a snapshot already, the module checks it and changes nothing.
    type: path
    required: true
  force:
    description:
      - Makes a new snapshot also if O(dest) exists, and replaces it once the new one is whole.
    type: bool
    default: false
  database_only:
    description:
      - Makes the snapshot from the database alone, and ignores the write-ahead log. Use it if the log is damaged or
        missing.
      - Writes that only the log held are lost, even if they were acknowledged.
      - Without a readable log, C(cluster_id) and C(member) of RV(snapshot) can be null.
    type: bool
    default: false
  rehearse_with:
    description:
      - Path of an etcd binary. A new snapshot is only saved after a temporary etcd has started from it and served a
        read. This needs disk space for a second copy of the database in O(data_dir).
      - With this option the member may still be running, so that you can test its data before you stop it. Its database
        must not change during the copy, which is the case without a quorum.
    type: path
  wait_timeout:
    description:
      - Seconds that etcd may take to bring its log into its database.
    type: float
    default: 600
seealso:
  - module: quorum.etcd.etcd_data_dir_info
  - module: quorum.etcd.etcd_snapshot
"""

EXAMPLES = r"""
- name: Make a snapshot of what this member has
  quorum.etcd.etcd_data_dir_snapshot:
    data_dir: /var/lib/etcd
    dest: /var/backups/etcd/survivor.db
  become: true
"""

RETURN = r"""
snapshot:
  description:
    - What the snapshot holds, in the form that M(quorum.etcd.etcd_snapshot) returns. RV(ignore:members) are those of
      the lost cluster. Null if check mode made no snapshot.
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
diff:
  description: The path of the snapshot, before and after.
  type: dict
  returned: success
  sample: {before: "", after: "/var/backups/etcd/survivor.db\n"}
refusal:
  description: Why there is no snapshot, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the module refused
  sample:
    code: data_in_use
    message: an etcd runs with the data in /var/lib/etcd
    arithmetic: {before: null, after: null}
    next_step: Stop it first.
error:
  description:
    - What went wrong with the etcd that worked on the copy, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the module failed for another reason than a refusal
  sample:
    code: server_error
    message: "/usr/bin/etcd cannot be started: No such file or directory"
    next_step: Install etcd there first, of the release that the member ran.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_data_dir_snapshot import provide_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "data_dir": {"type": "path", "required": True},
            "wal_dir": {"type": "path"},
            "program": {"type": "path", "default": "/usr/bin/etcd", "context": {"form": "command"}},
            "dest": {"type": "path", "required": True},
            "force": {"type": "bool", "default": False},
            "database_only": {"type": "bool", "default": False},
            "rehearse_with": {"type": "path", "context": {"form": "command"}},
            "wait_timeout": {"type": "float", "default": 600.0},
        },
        supports_check_mode=True,
    )
    run_module(module, lambda: provide_snapshot(module.params, module.check_mode))


if __name__ == "__main__":
    main()
