#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_restart
short_description: Restart an etcd member without losing quorum
version_added: 0.1.0
description:
  - Waits until the cluster can keep quorum without the member, transfers leadership if necessary, restarts the systemd
    service or static pod, and waits until the member is a healthy voting member again.
  - Refuses with V(disk_read_only) or V(disk_error) if a test write fails on one of the member's disks, and with
    V(would_not_start) if its database ends before its Raft snapshot. If etcd has a configuration file or runs in a
    container, only O(data_dir) is tested.
  - Run this module on the member's host. Use C(serial=1) for a rolling restart.
  - It combines a restart and the checks of M(quorum.etcd.etcd_gate) in a single task. A single-member cluster is
    unavailable during the restart.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._accept
  - quorum.etcd._connection
  - quorum.etcd._wait
  - quorum.etcd._wait.learner
attributes:
  check_mode:
    support: full
    details:
      - Also waits until the member can be stopped safely, and refuses if it cannot.
  diff_mode:
    support: full
  idempotent:
    support: none
    details:
      - Each run restarts the member.
options:
  name:
    description:
      - The name of the member on this host. If the service runs a different member, the module refuses with
        V(ambiguous_identity).
    type: str
    required: true
  service:
    description:
      - The name of the member's systemd unit.
    type: str
    default: etcd
  manifest:
    description:
      - The manifest of the static pod that runs the member, such as V(/etc/kubernetes/manifests/etcd.yaml). The module
        then terminates etcd and waits for the kubelet to start it again. The manifest is not changed.
    type: path
    version_added: 0.2.0
  data_dir:
    description:
      - The member's data directory on the host, by which its process is identified. Required with O(manifest).
    type: path
    version_added: 0.2.0
  wait_for_return:
    description:
      - Whether to wait until the member is a healthy voting member again. If the restart changes its peer URLs, set
        this to V(false) and wait after updating the member list.
    type: bool
    default: true
  run_id:
    description:
      - The ID of the run of P(quorum.etcd.etcd_cluster#role) that holds the host lease. The module checks it
        immediately before the restart, and refuses if another run has acquired the lease.
    type: str
  change_record:
    description:
      - Path to the record of a change staged by P(quorum.etcd.etcd_cluster#role). The staged files are activated
        immediately before the restart.
      - If the member does not become healthy, the module restores the previous files, restarts and verifies the member,
        and fails with V(rolled_back), V(rollback_failed) or V(rollback_unsafe). A member that is still starting is not
        rolled back.
      - With O(wait_for_return=false), the change remains pending until it is committed.
    type: path
seealso:
  - module: quorum.etcd.etcd_gate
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
  description: The member's etcd version after the restart. V(null) if the module did not wait for the member.
  type: str
  returned: success
  sample: 3.7.3
seconds:
  description: The duration of the service restart in seconds. V(null) in check mode.
  type: float
  returned: success
  sample: 0.42
member:
  description: The restarted member. See RV(quorum.etcd.etcd_member#module:member) for the structure.
  type: dict
  returned: success
  sample: null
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
  description: The restart, preceded by a leadership transfer if one is required. See
    RV(quorum.etcd.etcd_member#module:plan) for the structure.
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
  description:
    - Details of the failure. See RV(quorum.etcd.etcd_member#module:error) for the structure.
    - The code V(restart_failed) means that systemd could not restart the service or that etcd did not become ready in
      time.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: restart_failed
    message: "restart etcd: it is not ready after 120 s"
    next_step: "The full log is on this host: journalctl --unit etcd."
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_restart import restart_member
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
            "name": {"type": "str", "required": True},
            "service": {"type": "str", "default": "etcd"},
            "manifest": {"type": "path"},
            "data_dir": {"type": "path"},
            "wait_for_return": {"type": "bool", "default": True},
            "run_id": {"type": "str"},
            "change_record": {"type": "path"},
            **ACCEPT,
            **CONNECTION,
            **WAIT,
        },
        required_together=CONNECTION_TOGETHER,
        required_by={"manifest": "data_dir"},
        supports_check_mode=True,
    )
    run_module(module, restart_member)


if __name__ == "__main__":
    main()
