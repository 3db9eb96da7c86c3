#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_gate
short_description: Wait until it is safe to continue a rolling change of an etcd cluster
version_added: 0.1.0
description:
  - Checks the whole cluster and waits until a member can be stopped safely or has become healthy.
  - Use this module instead of a fixed pause between the steps of a rolling restart or upgrade.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._accept
  - quorum.etcd._connection
  - quorum.etcd._wait
  - quorum.etcd._wait.learner
options:
  state:
    description:
      - V(stoppable) waits until the cluster can keep quorum without the member O(name). If this member is the leader,
        leadership is transferred. The only member of a cluster can always be stopped. etcd's API does not show whether
        the member can start again; M(quorum.etcd.etcd_restart) tests its files for that, also in check mode.
      - V(running) waits until O(name) is a healthy voting member. If O(name) is omitted, this applies to all members.
      - V(started) is like V(running), but also accepts learners. Use it after starting a member that may be a learner.
    type: str
    choices:
      - stoppable
      - running
      - started
    required: true
  name:
    description:
      - Name of the member. Required for O(state=stoppable).
    type: str
seealso:
  - module: quorum.etcd.etcd_cluster_info
"""

EXAMPLES = r"""
- name: Wait until n1 can be stopped
  quorum.etcd.etcd_gate:
    endpoints:
      - http://10.0.0.2:2379
    state: stoppable
    name: n1

- name: Restart etcd
  ansible.builtin.systemd_service:
    name: etcd
    state: restarted

- name: Wait until n1 is healthy
  quorum.etcd.etcd_gate:
    endpoints:
      - http://10.0.0.2:2379
    state: running
    name: n1
"""

RETURN = r"""
member:
  description: The member, or V(null) if O(name) is omitted. See RV(quorum.etcd.etcd_member#module:member) for the
    structure.
  type: dict
  returned: success
  sample: null
version:
  description:
    - The member's etcd version at the end of the wait. V(null) if O(name) is omitted or the member did not respond.
  type: str
  returned: success
  sample: 3.7.3
members:
  description: All members. See RV(quorum.etcd.etcd_member#module:members) for the structure.
  type: list
  elements: dict
  returned: when the cluster state could be read
  sample: []
cluster_id:
  description: The cluster ID in hexadecimal.
  type: str
  returned: when the cluster state could be read
  sample: 8a8f1b6a3b2a5d1c
leader:
  description: The current leader, or V(null) if there is none.
  type: dict
  returned: when the cluster state could be read
  sample: null
quorum:
  description: The quorum size and fault tolerance. See RV(quorum.etcd.etcd_member#module:quorum) for the structure.
  type: dict
  returned: when the cluster state could be read
  sample: {voters: 3, size: 2, healthy: 3, fault_tolerance: 1}
plan:
  description: The leadership transfer, if one is required. See RV(quorum.etcd.etcd_member#module:plan) for the
    structure.
  type: list
  elements: dict
  returned: success
  sample: []
done:
  description: The completed steps.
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
  sample: []
diff:
  description: The membership and quorum before and after the task.
  type: dict
  returned: success
  sample: {before: "", after: ""}
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: would_lose_quorum
    message: "cannot stop n1: 1 of 3 voters would be healthy and 2 are needed (n3 does not respond: requesting the
      status of http://10.0.0.3:2379: Connection refused)"
    arithmetic: {before: null, after: null}
    next_step: Bring the other members back first (systemctl start).
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: connection_refused
    message: "requesting the status of http://10.0.0.1:2379: Connection refused"
    next_step: Start etcd there (systemctl start), or correct endpoints.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_gate import pass_gate
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import (
    ACCEPT,
    CONNECTION,
    CONNECTION_TOGETHER,
    WAIT,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "state": {"type": "str", "choices": ["stoppable", "running", "started"], "required": True},
            "name": {"type": "str"},
            **ACCEPT,
            **CONNECTION,
            **WAIT,
        },
        required_if=[["state", "stoppable", ["name"]]],
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, pass_gate)


if __name__ == "__main__":
    main()
