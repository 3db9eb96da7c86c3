#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_restart
short_description: Restart the etcd member of a host while the other members keep the quorum
version_added: 0.1.0
description:
  - Run this module on the host of the member. Use it with C(serial=1) to restart the members of a cluster one after the
    other.
  - It waits until the other members keep the quorum without the member. If the member is the leader, it moves the
    leadership. Then it has systemd restart the member, and waits until the member is a healthy voter again.
  - That is what M(quorum.etcd.etcd_gate) does before and after a restart, in one task.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._accept
  - quorum.etcd._connection
  - quorum.etcd._wait
attributes:
  check_mode:
    support: full
    details:
      - In check mode the module waits as well until the member can be stopped, or refuses.
  diff_mode:
    support: full
  idempotent:
    support: none
    details:
      - Each run restarts the member.
options:
  name:
    description:
      - Name of the member. It must run on this host. If the service runs another member, the module refuses
        (C(ambiguous_identity)) and changes nothing.
    type: str
    required: true
  service:
    description:
      - Name of its systemd unit.
    type: str
    default: etcd
  wait_for_return:
    description:
      - Whether to wait until the member is a healthy voter again. Set it to V(false) if the member listens at other
        peer URLs after the restart, and wait after their update.
    type: bool
    default: true
  run_id:
    description:
      - The run that has the lease of the host, as M(quorum.etcd.etcd_host_lease) returns it in C(holder.run_id). If
        another run has taken the lease by the time that the member can be stopped, the module does not restart it.
    type: str
  change_record:
    description:
      - The record of a change that M(quorum.etcd.member_change) has staged. Its files become live right before the
        restart.
      - If the member does not return healthy, the module restores the previous files, restarts and verifies the member,
        and fails with the code V(rolled_back), V(rollback_failed) or V(rollback_unsafe). A member that is still
        starting is not rolled back.
      - With O(wait_for_return=false), the change stays open until it is committed.
    type: path
seealso:
  - module: quorum.etcd.etcd_gate
  - module: quorum.etcd.etcd_host_lease
"""

EXAMPLES = r"""
- name: Restart the members one at a time
  hosts: etcd
  serial: 1
  become: true
  tasks:
    - name: Restart the member
      quorum.etcd.etcd_restart:
        name: "{{ inventory_hostname }}"
        endpoints:
          - http://10.0.0.1:2379
          - http://10.0.0.2:2379
          - http://10.0.0.3:2379
"""

RETURN = r"""
version:
  description: Release that the member runs now. Null if the module did not wait for its return.
  type: str
  returned: success
  sample: 3.7.3
seconds:
  description: How long systemd took to restart the member. Null in check mode.
  type: float
  returned: success
  sample: 0.42
member:
  description: The member, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: success
  sample: null
members:
  description: All members, in the form that M(quorum.etcd.etcd_member) returns.
  type: list
  elements: dict
  returned: when the cluster was observed
  sample: []
cluster_id:
  description: Id of the cluster in hexadecimal.
  type: str
  returned: when the cluster was observed
  sample: 8a8f1b6a3b2a5d1c
leader:
  description: The leader. Null while there is no leader.
  type: dict
  returned: when the cluster was observed
  sample: null
quorum:
  description: The arithmetic of the quorum, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the cluster was observed
  sample: {voters: 3, size: 2, healthy: 3, fault_tolerance: 1}
plan:
  description: The restart, and before it the move of the leadership if the module needs one, in the form that
    M(quorum.etcd.etcd_member) returns.
  type: list
  elements: dict
  returned: success
  sample: []
done:
  description: The steps that were made.
  type: list
  elements: dict
  returned: always
  sample: []
waits:
  description: What the module waited for, and how long, in the form that M(quorum.etcd.etcd_member) returns.
  type: list
  elements: dict
  returned: when the cluster was observed
  sample: []
diff:
  description: Membership and quorum before and after.
  type: dict
  returned: success
  sample: {before: "", after: ""}
refusal:
  description: Why the member cannot be restarted safely, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the module refused
  sample:
    code: would_lose_quorum
    message: "cannot stop n1: 1 of 3 voters would be healthy and 2 are needed (n3 does not answer)"
    arithmetic: {before: null, after: null}
    next_step: Bring the other members back first.
error:
  description: What went wrong, in the form that M(quorum.etcd.etcd_member) returns. The code V(restart_failed) means
    that systemd could not restart the member, or that etcd was not ready in time.
  type: dict
  returned: when the module failed for another reason than a refusal
  sample:
    code: restart_failed
    message: "restart etcd: it is not ready after 120 s"
    next_step: "The full log is on this host: journalctl --unit etcd."
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import (
    ACCEPT,
    CONNECTION,
    CONNECTION_TOGETHER,
    WAIT,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_restart import restart_member
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "service": {"type": "str", "default": "etcd"},
            "wait_for_return": {"type": "bool", "default": True},
            "run_id": {"type": "str"},
            "change_record": {"type": "path"},
            **ACCEPT,
            **CONNECTION,
            **WAIT,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, lambda: restart_member(module))


if __name__ == "__main__":
    main()
