#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_recovery_plan
short_description: "Internal: Plan the recovery of an etcd cluster that has lost quorum"
version_added: 0.1.0
description:
  - Compares the hosts' M(quorum.etcd.etcd_data_dir_info) results, selects the host with the most up-to-date log by the
    rules of a Raft election, and reports whether it may lack acknowledged writes.
  - The module refuses a recovery if the cluster has quorum or can regain it by starting members.
  - A recovery must be confirmed with O(survivor). Without it, the module refuses and recommends a host.
  - The module makes no changes. The C(quorum.etcd.recover) playbook applies the plan.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._accept
  - quorum.etcd._connection
  - quorum.etcd._building_block
attributes:
  check_mode:
    support: full
    details:
      - This action does not modify state.
  diff_mode:
    support: full
    details:
      - The diff shows the surviving data on each host.
  idempotent:
    support: full
    details:
      - This action does not modify state.
options:
  hosts:
    description:
      - The reachable cluster hosts.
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
          - Whether etcd is running on the host.
        type: bool
        required: true
      state:
        description:
          - The value of RV(quorum.etcd.etcd_host_info#module:host.data_dir.state).
        type: str
        choices: [absent, empty, data, incomplete, staged, unreadable]
        required: true
      directory:
        description:
          - The value of RV(quorum.etcd.etcd_data_dir_info#module:directory).
        type: dict
        required: true
  unreachable:
    description:
      - Names of the unreachable hosts. Only used for display.
    type: list
    elements: str
    default: []
  survivor:
    description:
      - The name of the member whose data is used to create the new cluster. Setting this option confirms the recovery.
    type: str
  database_only:
    description:
      - Whether to use O(survivor) even if its WAL is damaged, is missing or does not reach back to its database. Writes
        that cannot be replayed are lost. If set to V(false), such a survivor is refused with V(data_damaged).
      - Has no effect if the whole WAL can be replayed.
    type: bool
    default: false
  known_states:
    description:
      - The states of the cluster that backups, increments and databases show. If one has a write that the best host
        lacks, the recovery is refused with V(later_writes_exist).
    type: list
    elements: dict
    default: []
    version_added: 1.0.0
  cluster_name:
    description:
      - The name of the cluster, with which the advice confirms a restore.
    type: str
    version_added: 1.0.0
seealso:
  - module: quorum.etcd.etcd_data_dir_info
  - module: quorum.etcd.etcd_data_dir_snapshot
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
action:
  description:
    - V(recover) means that a new cluster must be created from the data of RV(survivor).
    - V(start) means that an earlier recovery left members stopped, which only need to be started.
    - V(nothing) means that all hosts have healthy members.
  type: str
  returned: success
survivor:
  description: The name of the member whose data is used. V(null) if no data is needed.
  type: str
  returned: success
database_only:
  description: Whether the survivor's WAL cannot be replayed to its end. Pass this to
    M(quorum.etcd.etcd_data_dir_snapshot).
  type: bool
  returned: success
text:
  description: A human-readable summary of the surviving data on each host and the possible data loss.
  type: str
  returned: on success, and on refusal unless the cluster still has quorum
done:
  description: Always empty, because the module changes nothing.
  type: list
  elements: dict
  returned: failure
diff:
  description: The surviving data on each host.
  type: dict
  returned: success
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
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
            "known_states": {"type": "list", "elements": "dict", "default": []},
            "cluster_name": {"type": "str"},
            **ACCEPT,
            **CONNECTION,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, lambda: plan_recovery(module.params))


if __name__ == "__main__":
    main()
