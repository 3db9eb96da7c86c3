#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_cluster_info
short_description: Retrieve the members, health and quorum of an etcd cluster
version_added: 0.1.0
description:
  - Reads the member list, through a quorum if possible, and queries the status of all members in parallel. Any number
    of unresponsive members delays the query by one O(request_timeout), and one second for their metrics.
  - The module also works if the cluster has lost quorum, and reports this in RV(has_quorum).
  - If authentication is enabled, the member list requires a login, which is impossible without a quorum. In this case,
    the module refuses with V(no_quorum) and returns the unauthenticated status of each endpoint in RV(endpoints).
  - If there is a quorum, it compares the members' revisions, which finds a member that has skipped or repeated writes.
  - In the first seconds after a member has started, it waits for etcd's first probes of the peer URLs.
  - If a member's metrics show slow disk syncs, it watches that disk for up to 12 seconds. To cause a sync, it may list
    the alarms, which writes a Raft entry and changes no data.
  - With O(desired_members), it also returns a safe plan from the current to the desired membership.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
options:
  hash:
    description:
      - Whether to compare the keyspace hashes of all voting members at the same revision. This makes each of them read
        its entire database, which crashes a member whose database is damaged. They are therefore asked one at a time,
        until one fails.
      - Writes through a member wait while it hashes, which can take over 15 seconds per GiB.
      - Requires the V(root) role if authentication is enabled. Not supported with O(transport=gateway) on etcd 3.4.
    type: bool
    default: false
  count_keys:
    description:
      - Whether to return RV(key_count).
    type: bool
    default: false
    version_added: 0.3.0
  expires_within_days:
    description:
      - Report certificates that expire within this number of days in RV(concerns). V(0) disables the check.
      - The check covers O(ca_cert), O(client_cert) and the certificates served at the members' client URLs.
    type: float
    default: 30
  desired_members:
    description:
      - The desired membership. The steps to reach it are returned in RV(plan), in a safe order.
    type: list
    elements: dict
    suboptions:
      name:
        description:
          - Name of the member.
        type: str
        required: true
      peer_urls:
        description:
          - Peer URLs of the member.
        type: list
        elements: str
        required: true
seealso:
  - module: quorum.etcd.etcd_member
"""

EXAMPLES = r"""
- name: Query the cluster
  quorum.etcd.etcd_cluster_info:
    endpoints:
      - http://10.0.0.1:2379
  register: cluster

- name: Fail if the cluster is unhealthy
  ansible.builtin.assert:
    that: cluster.healthy

- name: Plan the change to three members
  quorum.etcd.etcd_cluster_info:
    endpoints:
      - http://10.0.0.1:2379
    desired_members:
      - name: n1
        peer_urls: [http://10.0.0.1:2380]
      - name: n2
        peer_urls: [http://10.0.0.2:2380]
      - name: n3
        peer_urls: [http://10.0.0.3:2380]
"""

RETURN = r"""
healthy:
  description: Whether there is a quorum, the cluster is not split, no alarm is active, and all members are healthy and
    connected. V(false) if the endpoints belong to several clusters, because the result may describe the wrong one.
  type: bool
  returned: success
  sample: true
has_quorum:
  description: Whether a quorum confirmed the member list. Without a quorum RV(members) may be stale.
  type: bool
  returned: success
  sample: true
key_count:
  description: The number of keys on one voting member. V(null) if it does not respond, or the user may not read them.
  type: int
  returned: when O(count_keys=true)
  sample: 412
  version_added: 0.3.0
cluster_version:
  description:
    - The cluster version, which is the lowest minor version among the members. V(null) if unknown.
  type: str
  returned: success
  sample: 3.6.0
versions:
  description: The number of responding members per etcd version.
  type: dict
  returned: success
  sample: {3.6.16: 1, 3.7.3: 2}
downgrade:
  description: The downgrade status. Members cannot join while a downgrade is in progress.
  type: dict
  returned: success
  sample: {enabled: true, target_version: 3.6.0}
  contains:
    enabled:
      description: Whether a downgrade is in progress.
      type: bool
      returned: always
      sample: true
    target_version:
      description: The target version. V(null) if no downgrade is in progress.
      type: str
      returned: always
      sample: 3.6.0
cluster_id:
  description: The cluster ID in hexadecimal.
  type: str
  returned: success
  sample: 8a8f1b6a3b2a5d1c
quorum:
  description: The quorum size and fault tolerance of the cluster.
  type: dict
  returned: success
  sample: &quorum {voters: 3, size: 2, healthy: 3, fault_tolerance: 1}
  contains:
    voters:
      description: Number of voting members. A member that Raft treats as a learner does not count.
      type: int
      returned: always
      sample: 3
    size:
      description: Number of voting members required for a quorum.
      type: int
      returned: always
      sample: 2
    healthy:
      description: Number of healthy voting members.
      type: int
      returned: always
      sample: 3
    fault_tolerance:
      description:
        - Number of additional voting members that can fail without the cluster losing quorum.
        - Members that cannot reach each other do not count as a quorum.
      type: int
      returned: always
      sample: 1
leader:
  description: The current leader, or V(null) if there is none. See RV(quorum.etcd.etcd_member#module:leader) for the
    structure.
  type: dict
  returned: success
  sample:
    id: 8211f1d0f64f3269
    name: n1
    peer_urls: [http://10.0.0.1:2380]
    client_urls: [http://10.0.0.1:2379]
    is_learner: false
    role: leader
    started: true
    healthy: true
    reason: ""
members:
  description: All members with their status, voting members first.
  type: list
  elements: dict
  returned: success
  sample:
    - id: 8211f1d0f64f3269
      name: n1
      peer_urls: [http://10.0.0.1:2380]
      client_urls: [http://10.0.0.1:2379]
      is_learner: false
      role: leader
      started: true
      healthy: true
      reason: ""
      reachable: true
      error: null
      version: 3.7.3
      storage_version: 3.7.0
      leader: 8211f1d0f64f3269
      raft_term: 4
      raft_index: 48211
      raft_applied_index: 48211
      raft_lag: 0
      progress: null
      receiving_snapshot: false
      revision: 40312
      db_size: 25190400
      db_size_in_use: 20180992
      db_size_quota: 2147483648
      db_quota_used: 1
      feature_gates: [FastLeaseKeepAlive, TxnModeWriteWithSharedBuffer]
      alarms: []
  contains:
    id:
      description: The member ID in hexadecimal.
      type: str
      returned: always
      sample: 8211f1d0f64f3269
    name:
      description: The member name. Empty if the member has never started.
      type: str
      returned: always
      sample: n1
    peer_urls:
      description: The peer URLs as stored in etcd.
      type: list
      elements: str
      returned: always
      sample: [http://10.0.0.1:2380]
    client_urls:
      description: The advertised client URLs. Empty if the member has never started.
      type: list
      elements: str
      returned: always
      sample: [http://10.0.0.1:2379]
    is_learner:
      description: Whether the member is a learner (a non-voting member).
      type: bool
      returned: always
      sample: false
    role:
      description: One of V(leader), V(voter) or V(learner).
      type: str
      returned: always
      sample: leader
    started:
      description: Whether the member has started at least once, even if it is currently stopped.
      type: bool
      returned: always
      sample: true
    healthy:
      description: Whether the member is healthy. A healthy member has started, responds to requests, is connected to
        the leader in both directions, does not lag far behind, and has no active alarm.
      type: bool
      returned: always
      sample: true
    reason:
      description: The reason why the member is unhealthy. Empty for a healthy member.
      type: str
      returned: always
      sample: ""
    reachable:
      description: Whether the member responded.
      type: bool
      returned: always
      sample: true
    error:
      description: The C(code) and C(message) of the failed status request. V(null) if the member responded.
      type: dict
      returned: always
      sample:
        code: connection_refused
        message: "does not respond: requesting the status of http://10.0.0.3:2379: Connection refused"
    version:
      description: The member's etcd version. V(null) if the member did not respond.
      type: str
      returned: always
      sample: 3.7.3
    storage_version:
      description: The storage version of the member's data. V(null) if the member did not respond, and before etcd 3.6.
      type: str
      returned: always
      sample: 3.7.0
    leader:
      description: ID of the leader that the member follows. V(null) if it has no leader or did not respond.
      type: str
      returned: always
      sample: 8211f1d0f64f3269
    raft_term:
      description: The member's Raft term. V(null) if the member did not respond.
      type: int
      returned: always
      sample: 4
    raft_index:
      description: The member's Raft commit index. V(null) if the member did not respond.
      type: int
      returned: always
      sample: 48211
    raft_applied_index:
      description: The index of the last applied Raft entry. V(null) if the member did not respond.
      type: int
      returned: always
      sample: 48211
    raft_lag:
      description: The number of Raft entries by which the member lags behind the leader. V(null) if the member did not
        respond.
      type: int
      returned: always
      sample: 0
    progress:
      description: A learner's catch-up progress in percent. V(null) for voting members and unresponsive learners.
      type: int
      returned: always
      sample: 97
    receiving_snapshot:
      description: Whether the leader's metrics show that the member is receiving a snapshot. Meanwhile, it may not
        respond.
      type: bool
      returned: always
      sample: false
      version_added: 0.5.0
    revision:
      description: The member's current keyspace revision. V(null) if the member did not respond.
      type: int
      returned: always
      sample: 40312
    db_size:
      description: Size of the member's database in bytes. V(null) if the member did not respond.
      type: int
      returned: always
      sample: 25190400
    db_size_in_use:
      description: Bytes of the database that are in use. V(null) if the member did not respond.
      type: int
      returned: always
      sample: 20180992
    db_size_quota:
      description: The database quota in bytes. V(null) if unknown.
      type: int
      returned: always
      sample: 2147483648
    db_quota_used:
      description: The database size as a percentage of the quota. V(null) if the quota is unknown.
      type: int
      returned: always
      sample: 1
    feature_gates:
      description: The enabled feature gates. V(null) if unknown, and before etcd 3.6.
      type: list
      elements: str
      returned: always
      sample: [FastLeaseKeepAlive, TxnModeWriteWithSharedBuffer]
    alarms:
      description: The alarms that the member raised, V(NOSPACE) or V(CORRUPT).
      type: list
      elements: str
      returned: always
      sample: [NOSPACE]
concerns:
  description: Problems found in the cluster, the most severe first. They are also shown as warnings.
  type: list
  elements: dict
  returned: success
  sample:
    - code: even_size
      message: 4 voters tolerate no more failures than 3 would.
  contains:
    code:
      description:
        - One of V(cluster_id_mismatch), V(split_brain), V(removed_member_answers), V(no_quorum), V(too_few_healthy),
          V(no_fault_tolerance), V(even_size), V(alarm), V(member_unstarted), V(member_unhealthy), V(learner_waiting),
          V(duplicate_name), V(version_skew), V(downgrade), V(quota), V(fragmented), V(lag), V(certificate_expires),
          V(peer_url_unreachable), V(receiving_snapshot), V(vote_lost), V(data_differs) and V(data_not_compared).
        - With O(hash=true), also V(hash_failed).
        - V(slow_disk) is included, before its symptoms, if it causes another concern.
      type: str
      returned: always
      sample: even_size
    message:
      description: A description of the problem, followed by the next step.
      type: str
      returned: always
      sample: 4 voters tolerate no more failures than 3 would.
findings:
  description:
    - The problems in RV(concerns), with their parts as separate values. Failures come first, and causes precede the
      findings that they explain.
    - V(links_unverified) follows, and is also shown as a warning, if the fault tolerance depends on connections between
      members that serve no metrics at their client URLs.
    - The others are from etcd's metrics, and are not shown as warnings.
  type: list
  elements: dict
  returned: success
  version_added: 0.3.0
  sample:
    - code: lag
      severity: warning
      member: n3
      message: n3 is 1200 raft entries behind the leader.
      evidence: ["raft term 4, index 47011"]
      next_step: Wait for it to catch up. If it does not, check its disk and its network.
  contains:
    code:
      description: One of RV(concerns[].code), or V(slow_disk), V(slow_peer) or V(leader_changes).
      type: str
      returned: always
      sample: lag
    severity:
      description: V(failure) if the problem needs action, or V(warning) if it is transient or may be intended.
      type: str
      returned: always
      sample: warning
    member:
      description: The member's name, or its ID if it has none. V(null) unless exactly one member is affected.
      type: str
      returned: always
      sample: n3
    message:
      description: A description of the problem.
      type: str
      returned: always
      sample: n3 is 1200 raft entries behind the leader.
    evidence:
      description: The observed values, apart from those in the message.
      type: list
      elements: str
      returned: always
      sample: ["raft term 4, index 47011"]
    next_step:
      description: What to do about the problem.
      type: str
      returned: always
      sample: Wait for it to catch up. If it does not, check its disk and its network.
initial_cluster:
  description: The member list in the format of C(ETCD_INITIAL_CLUSTER).
  type: str
  returned: success
  sample: n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380
initial_cluster_state:
  description: The value of C(ETCD_INITIAL_CLUSTER_STATE) for a member that joins.
  type: str
  returned: success
  sample: existing
hash:
  description: The result of the keyspace comparison.
  type: dict
  returned: when O(hash=true)
  sample:
    revision: 40312
    consistent: true
    hashes: {8211f1d0f64f3269: 3189302198, 91bc3c398fb3c146: 3189302198}
    errors: {}
  contains:
    revision:
      description: The revision up to which the keyspaces were compared.
      type: int
      returned: always
      sample: 40312
    consistent:
      description: Whether the hashes and the revisions agree. V(null) if fewer than two members could be compared.
      type: bool
      returned: always
      sample: true
    hashes:
      description: The hash of each member, by ID.
      type: dict
      returned: always
      sample: {8211f1d0f64f3269: 3189302198}
    errors:
      description: The error for each member that returned no hash, by member ID.
      type: dict
      returned: always
      sample: {}
plan:
  description: The steps towards O(desired_members), as far as they can be planned. Empty if no change is needed.
  type: list
  elements: dict
  returned: when O(desired_members) is given
  sample:
    - action: add_learner
      member: {id: null, name: n3, peer_urls: [http://10.0.0.3:2380]}
  contains:
    action:
      description:
        - One of V(add_learner), V(add_voter), V(start), V(update_peer_urls), V(promote), V(move_leader) and V(remove),
          where V(start) means to start etcd on the member's host.
      type: str
      returned: always
      sample: add_learner
    member:
      description: The ID, name and peer URLs of the affected member, where known.
      type: dict
      returned: always
      sample: {id: null, name: n3, peer_urls: [http://10.0.0.3:2380]}
refusal:
  description: The reason why RV(plan) does not reach O(desired_members), or why a login is impossible. V(null) if the
    plan is complete. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when O(desired_members) is set, or when the cluster cannot process logins
  sample: null
endpoints:
  description: The status of each endpoint, as far as it is available without authentication.
  type: list
  elements: dict
  returned: when authentication is enabled and no member issues a token
  sample:
    - endpoint: https://10.0.0.2:2379
      answers: true
      version: 3.7.3
      cluster_version: 3.7.0
      storage_version: 3.7.0
      reason: RAFT NO LEADER
      failed_checks: []
  contains:
    endpoint:
      description: The endpoint URL.
      type: str
      returned: always
      sample: https://10.0.0.2:2379
    answers:
      description: Whether the endpoint responded.
      type: bool
      returned: always
      sample: true
    version:
      description: The member's etcd version. V(null) if unknown.
      type: str
      returned: always
      sample: 3.7.3
    cluster_version:
      description: The cluster version. V(null) if unknown.
      type: str
      returned: always
      sample: 3.7.0
    storage_version:
      description: The storage version of the member's data. V(null) if unknown, and before etcd 3.6.
      type: str
      returned: always
      sample: 3.7.0
    reason:
      description: The health error reported by etcd, or the connection error. Empty for a healthy member.
      type: str
      returned: always
      sample: RAFT NO LEADER
    failed_checks:
      description: The failed C(/readyz) checks.
      type: list
      elements: str
      returned: always
      sample: [non_learner]
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: failure
  sample:
    code: connection_refused
    message: "requesting the status of http://10.0.0.1:2379: Connection refused"
    next_step: Start etcd there (systemctl start), or correct endpoints.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_cluster_info import describe_cluster
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION, CONNECTION_TOGETHER
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "hash": {"type": "bool", "default": False},
            "count_keys": {"type": "bool", "default": False},
            "expires_within_days": {"type": "float", "default": 30.0},
            "desired_members": {
                "type": "list",
                "elements": "dict",
                "options": {
                    "name": {"type": "str", "required": True},
                    "peer_urls": {"type": "list", "elements": "str", "required": True},
                },
            },
            **CONNECTION,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, describe_cluster, awaits_probes=True)


if __name__ == "__main__":
    main()
