#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_alarm
short_description: Safely disarm the alarms of an etcd cluster
version_added: 0.1.0
description:
  - Unlike C(etcdctl alarm disarm), the module only disarms an alarm after verifying that its cause is resolved.
  - A member raises V(NOSPACE) when its database exceeds the quota. etcd then rejects all writes except deletions. The
    module defragments the members that use more than 90 percent of their quota, one at a time and the leader last. It
    disarms the alarm once all members are below 90 percent, and otherwise refuses with V(space_not_freed).
  - A member raises V(CORRUPT) when its keyspace differs from the others. The module compares the keyspaces of all
    voting members at the same revision. If they match, it disarms the alarm, provided that O(accept) contains
    V(corruption_passed). It refuses with V(member_corrupt) if a member differs from the majority, and with
    V(corruption_undecided) if there is no majority, a voting member is unavailable, or the majority's data may have
    been copied from one member.
  - Time spent on compaction and defragmentation does not count towards O(wait_timeout).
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
  state:
    description:
      - V(absent) performs the required maintenance and checks, and disarms the alarms.
      - To list the alarms without a change, use M(quorum.etcd.etcd_alarm_info).
    type: str
    choices:
      - absent
    required: true
  compact:
    description:
      - Whether to compact the key history before defragmenting if a member uses more than 90 percent of its quota. With
        V(true), both happen even if no alarm has been raised yet. The latest value of every key is kept.
      - Because of an etcd bug, a compaction loses the keys that the transaction at its revision has deleted and put
        again. The module lists all keys to detect that. It then compacts at an earlier revision or not at all, and
        warns.
      - Watchers that start or resume at an older revision receive the error C(required revision has been compacted) and
        must read the keys again. Kubernetes does this automatically.
    type: bool
    default: false
  data_dir:
    description:
      - The data directory of a member of this cluster on the host that runs the module.
      - Before a refusal, the module reads the database file there for up to 30 seconds. V(space_not_freed) then names
        the largest key prefixes, and O(disks) need no room for the history that O(compact) discards.
    type: path
    version_added: 0.3.0
seealso:
  - module: quorum.etcd.etcd_alarm_info
  - module: quorum.etcd.etcd_defrag
  - module: quorum.etcd.etcd_cluster_info
"""

EXAMPLES = r"""
- name: Free database space and disarm NOSPACE
  quorum.etcd.etcd_alarm:
    endpoints:
      - http://10.0.0.1:2379
      - http://10.0.0.2:2379
    state: absent
    compact: true
  run_once: true
"""

RETURN = r"""
alarms:
  description: The active alarms. Empty after O(state=absent).
  type: list
  elements: dict
  returned: success
  sample: []
  contains:
    kind:
      description: V(NOSPACE) or V(CORRUPT).
      type: str
      sample: NOSPACE
    member:
      description: The member that raised the alarm, or V(null) if it has been removed. See
        RV(quorum.etcd.etcd_member#module:member) for the structure.
      type: dict
      sample: null
text:
  description: A human-readable summary of alarms and quota usage.
  type: str
  returned: success
  sample: |
    NOSPACE raised by n1
    n1 has 17000000 bytes, 4000000 in use, 101% of a quota of 16777216
compacted_revision:
  description: The revision up to which the task has compacted the history, or V(null) if it has compacted nothing.
  type: int
  returned: success
  sample: 5120
  version_added: 0.7.0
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
  description: All members. See RV(quorum.etcd.etcd_cluster_info#module:members) for the structure.
  type: list
  elements: dict
  returned: when the cluster state could be read
  sample: []
plan:
  description:
    - The required steps, in order. Empty if no change is needed. See RV(quorum.etcd.etcd_member#module:plan) for the
      structure.
    - The actions are V(compact), V(move_leader), V(defragment), V(disarm_nospace) and V(disarm_corrupt).
    - The effect of a compaction cannot be predicted, so check mode assumes that it frees enough space.
  type: list
  elements: dict
  returned: success
  sample:
    - {action: disarm_nospace, member: {id: 8e9e05c52164694d, name: n2, peer_urls: [http://10.0.0.2:2380]}}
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
  description: The alarms and quota usage before and after the task. In check mode, the planned steps.
  type: dict
  returned: success
  sample: {before: "", after: ""}
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: space_not_freed
    message: "cannot disarm NOSPACE: ..."
    arithmetic: {before: null, after: null}
    next_step: "Allow discarding key history (compact: true), or delete keys and compact, or raise --quota-backend-bytes
      and restart the members; then run this again."
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: permission_denied
    message: "disarming an alarm at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use a user with the root role.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_alarm import disarm_alarms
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
            "state": {"type": "str", "choices": ["absent"], "required": True},
            "compact": {"type": "bool", "default": False},
            "data_dir": {"type": "path"},
            "wait_timeout": {"type": "float", "default": 120.0},
            **ACCEPT,
            **DISKS,
            **LEASE,
            **CONNECTION,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, disarm_alarms)


if __name__ == "__main__":
    main()
