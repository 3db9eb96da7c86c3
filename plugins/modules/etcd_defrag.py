#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_defrag
short_description: Defragment the members of an etcd cluster, one at a time
version_added: 0.1.0
description:
  - Defragments member databases to return free space to the file system. Compaction alone makes space reusable, but
    does not shrink the database file.
  - A member blocks requests while it is being defragmented. The module therefore processes one member at a time, and
    first waits until all others are healthy and have caught up. The leader is processed last, after a leadership
    transfer.
  - Members below O(threshold) or O(min_size) are skipped. So are learners, which etcd does not defragment.
  - The module refuses with V(member_unhealthy) if any member, including a learner, is unhealthy or still catching up. A
    V(NOSPACE) alarm does not prevent defragmentation.
  - An interrupted run is completed by the next run.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._accept
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
  - quorum.etcd._disks
  - quorum.etcd._lease
  - quorum.etcd._wait
options:
  threshold:
    description:
      - Only defragment a member if more than this percentage of its database is free.
    type: float
    default: 50
  min_size:
    description:
      - Only defragment a member if its database has at least this size, in bytes or with a unit such as V(100MiB).
      - The defaults of this option and O(threshold) match the fragmentation warning of
        M(quorum.etcd.etcd_cluster_info).
    type: int
    default: 104857600
  members:
    description:
      - Names of the members to consider. By default, all members are considered.
    type: list
    elements: str
notes:
  - A cluster with a single voting member is unavailable during defragmentation. In this case, the module refuses unless
    O(accept) contains V(would_stop_writes).
  - Run this module once per cluster, for example with C(run_once).
  - Each defragmentation request has its own timeout of 30 seconds plus 0.1 seconds per MiB of database size. Its
    duration does not count towards O(wait_timeout).
seealso:
  - module: quorum.etcd.etcd_alarm
  - module: quorum.etcd.etcd_cluster_info
"""

EXAMPLES = r"""
- name: Defragment all members above the default thresholds
  quorum.etcd.etcd_defrag:
    endpoints:
      - http://10.0.0.1:2379
      - http://10.0.0.2:2379
  run_once: true

- name: Defragment n2 if more than 20 percent of its database is free
  quorum.etcd.etcd_defrag:
    endpoints:
      - http://10.0.0.1:2379
    members:
      - n2
    threshold: 20
    min_size: 0
"""

RETURN = r"""
defragmented:
  description: The defragmented members, in the order of defragmentation.
  type: list
  elements: dict
  returned: on success, and on failure if a member was already defragmented
  sample: []
  contains:
    id:
      description: The member ID in hexadecimal.
      type: str
      sample: 8e9e05c52164694d
    name:
      description: The member name.
      type: str
      sample: n2
    before:
      description: The database size before defragmentation, in bytes.
      type: int
      sample: 209715200
    after:
      description: The database size after defragmentation, in bytes.
      type: int
      sample: 52428800
    freed:
      description: The disk space freed, in bytes.
      type: int
      sample: 157286400
    seconds:
      description: The duration in seconds. The member applied no entries during this time.
      type: float
      sample: 1.204
left_alone:
  description: The skipped members.
  type: list
  elements: dict
  returned: success
  sample: []
  contains:
    id:
      description: The member ID in hexadecimal.
      type: str
      sample: 8e9e05c52164694d
    name:
      description: The member name.
      type: str
      sample: n4
    reason:
      description: The reason why the member was skipped.
      type: str
      sample: is a learner, and etcd defragments only voting members
cluster_id:
  description: The cluster ID in hexadecimal.
  type: str
  returned: when the cluster state could be read
  sample: 8a8f1b6a3b2a5d1c
leader:
  description: The current leader, or V(null) if there is none. See RV(quorum.etcd.etcd_member#module:leader) for the
    structure.
  type: dict
  returned: when the cluster state could be read
  sample: null
quorum:
  description: The quorum size and fault tolerance. See RV(quorum.etcd.etcd_member#module:quorum) for the structure.
  type: dict
  returned: when the cluster state could be read
  sample: {voters: 3, size: 2, healthy: 3, fault_tolerance: 1}
members:
  description: All members. See RV(quorum.etcd.etcd_member#module:members) for the structure.
  type: list
  elements: dict
  returned: when the cluster state could be read
  sample: []
plan:
  description: The required steps, in order. Empty if no change is needed. See RV(quorum.etcd.etcd_member#module:plan)
    for the structure.
  type: list
  elements: dict
  returned: success
  sample:
    - {action: defragment, member: {id: 8e9e05c52164694d, name: n2, peer_urls: [http://10.0.0.2:2380]}}
done:
  description: The completed steps, including those completed before a failure.
  type: list
  elements: dict
  returned: always
  sample: []
waits:
  description: The temporary conditions that the module waited for. See RV(quorum.etcd.etcd_member#module:waits) for the
    structure.
  type: list
  elements: dict
  returned: when the cluster state could be read
  sample:
    - code: member_unhealthy
      message: "cannot defragment while a member is unhealthy: ..."
      seconds: 1.5
diff:
  description: The database sizes and the leader before and after the task. In check mode, the planned steps.
  type: dict
  returned: success
  sample: {before: "", after: ""}
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: member_unhealthy
    message: "cannot defragment while a member is unhealthy: ..."
    arithmetic: {before: null, after: null}
    next_step: 'Bring n3 back (systemctl start), or remove it (etcd_member with state: absent, member_id:
      "0x8e9e05c52164694d"). Then run this again.'
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: permission_denied
    message: "defragmenting http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use a user with the root role.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_defrag import defragment
from ansible_collections.quorum.etcd.plugins.module_utils._module.admin_arguments import DISKS, LEASE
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
            "threshold": {"type": "float", "default": 50.0},
            "min_size": {"type": "int", "default": 104857600, "context": {"form": "size"}},
            "members": {"type": "list", "elements": "str"},
            "wait_timeout": {"type": "float", "default": 120.0},
            **ACCEPT,
            **DISKS,
            **LEASE,
            **CONNECTION,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, defragment)


if __name__ == "__main__":
    main()
