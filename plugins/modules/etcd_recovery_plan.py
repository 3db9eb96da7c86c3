#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_recovery_plan
short_description: Plan how a cluster that has lost its quorum is recovered
version_added: 0.1.0
description:
  - Compares what M(quorum.etcd.etcd_data_dir_info) found on the hosts. It picks the host whose log goes furthest, as an
    election does, and says whether acknowledged writes can be missing there.
  - It refuses if a quorum is alive, or can come back by starting members.
  - Without O(survivor) it always refuses. The refusal says which host to name.
  - It never changes anything. The playbook C(quorum.etcd.recover) carries out what it plans.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._accept
  - quorum.etcd._connection
attributes:
  check_mode:
    support: full
    details:
      - This action does not modify state.
  diff_mode:
    support: full
    details:
      - The diff shows what is left on each host.
  idempotent:
    support: full
    details:
      - This action does not modify state.
options:
  hosts:
    description:
      - The hosts of the cluster that can be reached.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description:
          - Name of the host's member.
        type: str
        required: true
      running:
        description:
          - Whether its etcd runs.
        type: bool
        required: true
      state:
        description:
          - What the data directory is, as C(host.data_dir.state) of M(quorum.etcd.etcd_host_info) says.
        type: str
        choices: [absent, empty, data, incomplete, staged, unreadable]
        required: true
      directory:
        description:
          - What it holds, in the form of C(directory) of M(quorum.etcd.etcd_data_dir_info).
        type: dict
        required: true
  unreachable:
    description:
      - Names of the hosts that cannot be reached. They are only shown.
    type: list
    elements: str
    default: []
  survivor:
    description:
      - Name of the member from whose data a new cluster is to be made. This is your consent to it.
    type: str
  database_only:
    description:
      - Consent to use the database of O(survivor) alone if its write-ahead log is damaged or missing. Writes that only
        the log held are lost. Without it, the module refuses such a survivor with C(data_damaged).
      - Has no effect if the log is intact.
    type: bool
    default: false
seealso:
  - module: quorum.etcd.etcd_data_dir_info
  - module: quorum.etcd.etcd_data_dir_snapshot
"""

EXAMPLES = r"""
- name: Plan the recovery of a cluster
  quorum.etcd.etcd_recovery_plan:
    endpoints:
      - http://10.0.0.1:2379
    hosts:
      - name: n1
        running: false
        state: data
        # The return value `directory` of quorum.etcd.etcd_data_dir_info
        directory:
          cluster_id: 8a8f1b6a3b2a5d1c
          member_id: 8211f1d0f64f3269
          last_term: 4
          last_index: 1206
          members: &members
            - id: 8211f1d0f64f3269
              name: n1
              peer_urls: [http://10.0.0.1:2380]
              client_urls: [http://10.0.0.1:2379]
              is_learner: false
          members_at_last_index: *members
    unreachable: [n2, n3]
    survivor: n1
"""

RETURN = r"""
action:
  description:
    - V(recover) if a new cluster is to be made from the data of RV(survivor). V(start) if only members are to be
      started that a recovery has left stopped. V(nothing) if all hosts have healthy members.
  type: str
  returned: success
  sample: recover
survivor:
  description: Name of the member whose data are used. Null if none are needed.
  type: str
  returned: success
  sample: n1
database_only:
  description: Whether the survivor's database must be used without its log. Pass it to
    M(quorum.etcd.etcd_data_dir_snapshot).
  type: bool
  returned: success
  sample: false
text:
  description: What is left on each host, and what may be lost, for people.
  type: str
  returned: success, and if the module refused for another reason than that a quorum is alive
  sample: |
    HOST  ETCD         ROLE   TERM  LAST ENTRY  COMMITTED  REVISION
    n1    stopped      voter  4     1206        1205       980
    n2    unreachable  -      -     -           -          -
    n3    unreachable  -      -     -           -          -

    The log of n1 goes furthest: to entry 1206 of term 4.

    A write was acknowledged once 2 of 3 voters had it in their logs. The logs of
    n2, n3 cannot be read. Writes that only they had are lost: usually those of the
    last moment, and more if n1 was cut off or stopped before.
done:
  description: Always empty, because the module changes nothing.
  type: list
  elements: dict
  returned: failure
  sample: []
diff:
  description: What is left on each host.
  type: dict
  returned: success
  sample: {prepared: ""}
refusal:
  description: Why the cluster is not recovered, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the module refused
  sample:
    code: recovery_unconfirmed
    message: there is no quorum without n2, n3, whose data cannot be read; n1 has the most of what is left
    arithmetic:
      before: {voters: 3, size: 2, healthy: 1, fault_tolerance: 0}
      after: null
    next_step: "Only if n2, n3 will never come back, make a new cluster: -e etcd_cluster_recover_from=n1"
error:
  description: What went wrong between the module and etcd, in the form that M(quorum.etcd.etcd_member) returns.
  type: dict
  returned: when the module failed for another reason than a refusal
  sample:
    code: tls_error
    message: "asking the status of https://10.0.0.1:2379: the certificate has expired"
    next_step: Check ca_cert, client_cert, client_key and whether the endpoint speaks https.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import (
    ACCEPT,
    CONNECTION,
    CONNECTION_TOGETHER,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_recovery_plan import HOSTS, plan_recovery
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "hosts": {"type": "list", "elements": "dict", "required": True, "options": HOSTS},
            "unreachable": {"type": "list", "elements": "str", "default": []},
            "survivor": {"type": "str"},
            "database_only": {"type": "bool", "default": False},
            **ACCEPT,
            **CONNECTION,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, lambda: plan_recovery(module.params))


if __name__ == "__main__":
    main()
