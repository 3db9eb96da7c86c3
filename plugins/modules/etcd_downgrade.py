#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_downgrade
short_description: Validate, enable or cancel the downgrade of an etcd cluster
version_added: 0.1.0
description:
  - Enables a downgrade and waits until every member has lowered its storage version. Only then can the previous minor
    version of etcd start on a member's data.
  - Afterwards, replace the binaries and restart the members one at a time, the leader last. The
    C(quorum.etcd.downgrade) playbook performs the whole procedure.
  - etcd finishes the downgrade automatically once every member, including learners, runs the target version. The module
    refuses to enable a downgrade if a member is down or the cluster has a learner.
  - Members cannot join while a downgrade is in progress.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
  - quorum.etcd._wait
options:
  state:
    description:
      - V(validated) checks whether the downgrade can be enabled, without making changes.
      - V(enabled) enables the downgrade and waits until every member has lowered its storage version. No change is made
        if all members already run O(release).
      - V(cancelled) cancels the downgrade and waits until no member reports it as enabled. Members that were already
        downgraded keep running the older version until you upgrade them.
      - V(finished) waits until every member runs O(release) and etcd has finished the downgrade, without making
        changes.
    type: str
    choices:
      - validated
      - enabled
      - cancelled
      - finished
    default: enabled
  release:
    description:
      - The target version, for example V(3.6) or V(3.6.18). It must be one minor version below the cluster version.
        etcd ignores the patch version.
      - Required unless O(state=cancelled).
    type: str
seealso:
  - module: quorum.etcd.etcd_cluster_info
"""

EXAMPLES = r"""
- name: Enable the downgrade to 3.6
  quorum.etcd.etcd_downgrade:
    endpoints:
      - http://10.0.0.1:2379
      - http://10.0.0.2:2379
    release: 3.6.18

- name: Wait for the downgrade to finish after restarting all members with etcd 3.6
  quorum.etcd.etcd_downgrade:
    endpoints:
      - http://10.0.0.1:2379
    release: 3.6.18
    state: finished

- name: Cancel the downgrade
  quorum.etcd.etcd_downgrade:
    endpoints:
      - http://10.0.0.1:2379
    state: cancelled
"""

RETURN = r"""
target:
  description: The target version. V(null) if no downgrade is in progress. etcd before 3.6 does not report it.
  type: str
  returned: success
  sample: 3.6.0
members:
  description: All members. See RV(quorum.etcd.etcd_cluster_info#module:members) for the structure.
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
plan:
  description: The required step, either V(enable_downgrade) or V(cancel_downgrade). Empty if no change is needed. See
    RV(quorum.etcd.etcd_member#module:plan) for the structure.
  type: list
  elements: dict
  returned: success
  sample:
    - {action: enable_downgrade, member: {id: null, name: null, peer_urls: []}}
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
  sample:
    - code: cluster_unsettled
      message: "the downgrade to 3.6 is enabled, but not every member is ready for it: ..."
      seconds: 2.0
text:
  description: A human-readable summary of etcd versions, storage versions and downgrade status. Includes the next step
    if members run different minor versions.
  type: str
  returned: success
  sample: |
    n1: etcd 3.7.3, storage version 3.6.0
    n2: etcd 3.6.16, storage version 3.6.0
    downgrade: off
diff:
  description: The etcd versions, storage versions and downgrade status before and after the task.
  type: dict
  returned: success
  sample: {before: "", after: ""}
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: another_learner
    message: "cannot downgrade to 3.6: n4 is a learner, and etcd completes a downgrade only when every member, including
      learners, runs the older version"
    arithmetic: {before: null, after: null}
    next_step: 'Promote it (etcd_member with state: promoted) or remove it (etcd_member with state: absent, member_id:
      "0x8e9e05c52164694d") first.'
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: permission_denied
    message: "validating the downgrade at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use a user with the root role.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_downgrade import ensure_downgrade
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION, CONNECTION_TOGETHER
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "state": {
                "type": "str",
                "choices": ["validated", "enabled", "cancelled", "finished"],
                "default": "enabled",
            },
            "release": {"type": "str", "context": {"form": "release", "keep_empty": True}},
            "wait_timeout": {"type": "float", "default": 120.0},
            **CONNECTION,
        },
        required_if=[["state", state, ["release"]] for state in ("validated", "enabled", "finished")],
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, ensure_downgrade)


if __name__ == "__main__":
    main()
