#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_alarm_info
short_description: List the alarms of an etcd cluster
version_added: 0.3.0
description:
  - Returns the active alarms and each member's quota usage.
  - A member raises V(NOSPACE) when its database exceeds the quota, and V(CORRUPT) when its keyspace differs from the
    others. Use M(quorum.etcd.etcd_alarm) to disarm them.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
seealso:
  - module: quorum.etcd.etcd_alarm
  - module: quorum.etcd.etcd_cluster_info
"""

EXAMPLES = r"""
- name: List the active alarms
  quorum.etcd.etcd_alarm_info:
    endpoints:
      - http://10.0.0.1:2379
      - http://10.0.0.2:2379
  register: result

- name: Require a cluster without alarms
  ansible.builtin.assert:
    that: result.alarms == []
    fail_msg: "{{ result.text }}"
"""

RETURN = r"""
alarms:
  description: The active alarms.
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
cluster_id:
  description: The cluster ID in hexadecimal.
  type: str
  returned: success
  sample: 8a8f1b6a3b2a5d1c
leader:
  description: The current leader, or V(null) if there is none. See RV(quorum.etcd.etcd_member#module:leader) for the
    structure.
  type: dict
  returned: success
  sample: null
quorum:
  description: The quorum size and fault tolerance. See RV(quorum.etcd.etcd_member#module:quorum) for the structure.
  type: dict
  returned: success
  sample: {voters: 3, size: 2, healthy: 3, fault_tolerance: 1}
members:
  description: All members. See RV(quorum.etcd.etcd_cluster_info#module:members) for the structure.
  type: list
  elements: dict
  returned: success
  sample: []
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the query is refused
  sample: {code: no_quorum, message: "...", arithmetic: {before: null, after: null}, next_step: "..."}
done:
  description: Always empty, because the module changes nothing.
  type: list
  elements: dict
  returned: on failure
  sample: []
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: permission_denied
    message: "listing the alarms at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use a user with the root role.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_alarm_info import list_alarms
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION, CONNECTION_TOGETHER
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(argument_spec=CONNECTION, required_together=CONNECTION_TOGETHER, supports_check_mode=True)
    run_module(module, list_alarms)


if __name__ == "__main__":
    main()
