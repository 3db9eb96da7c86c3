#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_leader
short_description: Transfer the leadership of an etcd cluster
version_added: 0.1.0
description:
  - Transfers leadership to or away from a member, for example before host maintenance. Exactly one of O(member) and
    O(away_from) is required.
  - etcd only checks that the target is a connected voting member, and the request hangs if the target has stopped
    responding. The module therefore requires a voting member that responds, follows the leader and lags by at most 1000
    Raft entries. It verifies the new leader afterwards.
  - Writes pause briefly during the transfer, and clients may have to retry writes that are in flight.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
  - quorum.etcd._wait
options:
  member:
    description:
      - The name or ID of the member that should be the leader. A name that is also the host or ID of another
        member is refused.
    type: str
  away_from:
    description:
      - The name or ID of a member that should not be the leader. If it is, the healthy voting member with the highest
        applied index takes over.
    type: str
seealso:
  - module: quorum.etcd.etcd_member
  - module: quorum.etcd.etcd_cluster_info
"""

EXAMPLES = r"""
- name: Make n1 the leader
  quorum.etcd.etcd_leader:
    endpoints:
      - http://10.0.0.1:2379
      - http://10.0.0.2:2379
    member: n1

- name: Transfer leadership away from n1 before maintenance
  quorum.etcd.etcd_leader:
    endpoints:
      - http://10.0.0.1:2379
      - http://10.0.0.2:2379
    away_from: n1
"""

RETURN = r"""
member:
  description: The member specified in O(member) or O(away_from). See RV(quorum.etcd.etcd_member#module:member) for the
    structure.
  type: dict
  returned: success
  sample: null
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
    - {action: move_leader, member: {id: 8e9e05c52164694d, name: n2, peer_urls: [http://10.0.0.2:2380]}}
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
      message: "cannot move leadership to n2: ..."
      seconds: 1.5
diff:
  description: The membership, leader and quorum before and after the task.
  type: dict
  returned: success
  sample: {before: "", after: ""}
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: member_unhealthy
    message: "cannot move leadership to n2: ..."
    arithmetic: {before: null, after: null}
    next_step: Bring n2 back first, or choose a healthy voting member.
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: permission_denied
    message: "transferring leadership at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use a user with the root role.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_leader import move_leadership
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION, CONNECTION_TOGETHER
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "member": {"type": "str", "context": {"form": "member_id", "keep_empty": True}},
            "away_from": {"type": "str", "context": {"form": "member_id", "keep_empty": True}},
            "wait_timeout": {"type": "float", "default": 120.0},
            **CONNECTION,
        },
        mutually_exclusive=[["member", "away_from"]],
        required_one_of=[["member", "away_from"]],
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, move_leadership)


if __name__ == "__main__":
    main()
