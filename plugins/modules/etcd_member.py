#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_member
short_description: Add, promote, update and remove members of an etcd cluster
version_added: 0.1.0
description:
  - Manages the membership of a running etcd cluster. The module does not install, start or stop etcd.
  - Before each change, the module reads the member list through a quorum, queries the status of every member, and
    calculates the quorum after the change. It refuses an unsafe change, and returns a stable code, the quorum
    calculation and the next step in RV(refusal). Some checks can be overridden with O(accept).
  - To add a member, run three tasks on its host. Register it with O(state=present) and O(data_dir), start etcd with
    RV(environment) if RV(needs_start) is true, and then use O(state=promoted). By default, the member joins as a
    learner, so it does not affect the quorum while it catches up.
  - At least one of O(name), O(peer_urls) and O(member_id) is required. If they identify different members, the module
    refuses with V(ambiguous_identity). It refuses with V(ambiguous_name) if only O(name) selects the member, and is
    also the host or ID of another.
  - A lock in etcd serializes concurrent changes by this collection, even from different controllers. To complete an
    interrupted task, run it again.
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
      - Performs the same queries and checks as a normal run, up to the first request that would change the cluster.
      - Also waits for temporary conditions to clear, because the outcome depends on them.
      - With O(state=promoted), assumes that earlier tasks register and start a member that has never started, and warns
        about that. An unknown member needs O(peer_urls), and must pass the checks of O(state=present).
      - Creates no Raft entry to test a learner, so it does not detect a partitioned learner on an idle cluster.
  diff_mode:
    support: full
  idempotent:
    support: full
options:
  state:
    description:
      - V(present) ensures that the member is registered with exactly the URLs in O(peer_urls). A missing member is
        added, and the peer URLs of an existing member are updated. If the cluster has no quorum until this member
        starts, as after C(etcdctl member add) on a single member, the module warns and returns RV(environment). A
        voting member that is down satisfies this state, so that a later task can start it.
      - V(promoted) ensures that the member is a healthy voting member. The module waits for a learner to catch
        up, verifies that it is live and that the voting members can connect to it, and promotes it. Testing those
        connections usually takes two seconds, and can take eleven. The module waits for that even beyond
        O(wait_timeout).
      - V(absent) ensures that the member is removed. The member may be down, and does not have to be listed in
        O(endpoints). If no member matches, the task changes nothing. It is refused with V(member_may_remain) if a
        member has a similar name, host, URL or ID, or if a member is down whose name or peer URL has another form, such
        as V(m3) for V(etcd3).
    type: str
    choices:
      - present
      - promoted
      - absent
    default: present
  name:
    description:
      - The member name.
      - etcd does not enforce unique names, and stores no name until a member's first start. Until then, the name only
        selects a member that this collection has registered under it. Otherwise, and for a duplicated name, also
        specify O(peer_urls) or O(member_id).
      - If several members have this name, a new member needs another one, and an update needs O(member_id).
    type: str
  peer_urls:
    description:
      - The member's peer URLs. Each consists of the scheme V(http) or V(https), a host and a port. Required to add a
        member.
      - The URLs are compared as a set. Their order, the case of scheme and host, a trailing slash and the notation of
        IPv6 addresses are ignored.
      - Malformed URLs are rejected before they reach etcd, because a member update with a malformed URL destroys the
        cluster.
    type: list
    elements: str
  member_id:
    description:
      - The member ID, in hexadecimal (as printed by C(etcdctl member list)) or in decimal.
      - Quote it. If it is a member's ID rounded to a floating-point number, the module fails and names that member.
    type: str
  data_dir:
    description:
      - The member's data directory (C(--data-dir)). Set it only in a task that runs on the member's host, as a user who
        can read that directory. The module changes nothing in it.
      - The module then refuses a member that has run before but has no data there, with V(data_lost). It refuses the
        data of a removed member with V(stale_data), that of another cluster with V(cluster_id_mismatch), and that of
        another member with V(ambiguous_identity). O(accept) overrides none of these.
      - Not used with O(state=absent).
    type: path
    version_added: 1.1.0
  wal_dir:
    description:
      - The member's write-ahead log (WAL) directory (C(--wal-dir)), if it is not C(member/wal) in O(data_dir).
    type: path
    version_added: 1.1.0
  learner:
    description:
      - Whether O(state=present) adds a new member as a learner, which does not vote until it is promoted with
        O(state=promoted).
      - If set to V(false), it is added as a voting member, and counts as down in the quorum calculation until it has
        started.
      - In check mode, O(state=promoted) assumes that an unknown member is added in this way.
    type: bool
    default: true
  move_leader:
    description:
      - Whether to transfer leadership to the most up-to-date healthy voting member before removing the leader.
      - If set to V(false), writes are unavailable until the remaining members have elected a new leader.
    type: bool
    default: true
  release:
    description:
      - The etcd version that the new member will run, for example V(3.6.18).
      - If this version is incompatible with the cluster, the module refuses to add the member. etcd itself only detects
        this when the member starts, and leaves it in the member list.
      - Only used with O(state=present). It is also checked for a learner or an unstarted member that is already
        registered.
    type: str
  min_fault_tolerance:
    description:
      - The number of member failures that the cluster must still tolerate after a healthy voting member is removed. If
        it would tolerate fewer, the module refuses with V(below_min_fault_tolerance).
    type: int
    default: 0
seealso:
  - module: quorum.etcd.etcd_cluster_info
  - module: quorum.etcd.etcd_gate
"""

EXAMPLES = r"""
- name: Add the member n4, on its host
  module_defaults:
    group/quorum.etcd.etcd:
      endpoints:
        - https://10.0.0.1:2379
        - https://10.0.0.2:2379
        - https://10.0.0.3:2379
      ca_cert: /etc/etcd/ca.crt
      client_cert: /etc/etcd/client.crt
      client_key: /etc/etcd/client.key
  block:
    - name: Register it as a learner
      quorum.etcd.etcd_member:
        name: n4
        peer_urls:
          - https://10.0.0.4:2380
        data_dir: /var/lib/etcd/default
      register: joining

    - name: Start etcd, without waiting until it is ready
      ansible.builtin.command: /usr/local/bin/start-etcd # your own tasks to configure and start the service
      environment: "{{ joining.environment }}"
      when: joining.needs_start

    - name: Promote it once it has caught up
      quorum.etcd.etcd_member:
        name: n4
        peer_urls:
          - https://10.0.0.4:2380
        state: promoted

- name: Remove n2 only if the cluster still tolerates one failure afterwards
  quorum.etcd.etcd_member:
    endpoints:
      - http://10.0.0.1:2379
    name: n2
    state: absent
    min_fault_tolerance: 1

- name: Remove a member that another tool has added but never started, by its peer URL
  quorum.etcd.etcd_member:
    endpoints:
      - http://10.0.0.1:2379
    peer_urls:
      - http://10.0.0.9:2380
    state: absent

- name: Change the peer URL of n2, which must already listen on the new one
  module_defaults:
    group/quorum.etcd.etcd:
      endpoints:
        - http://10.0.0.1:2379
  block:
    - name: Update the member
      quorum.etcd.etcd_member:
        name: n2
        peer_urls:
          - http://10.0.0.2:2381

    - name: Verify that it is a healthy voting member
      quorum.etcd.etcd_gate:
        name: n2
        state: running
      when: not ansible_check_mode
"""

RETURN = r"""
member:
  description: The state of the member after the task. V(null) if it is not in the cluster.
  type: dict
  returned: success
  sample: &member
    id: 8211f1d0f64f3269
    name: n4
    peer_urls: [https://10.0.0.4:2380]
    client_urls: [https://10.0.0.4:2379]
    is_learner: false
    role: voter
    started: true
    healthy: true
    reason: ""
  contains: &member_keys
    id:
      description: The member ID in hexadecimal. V(null) for a member that check mode would add.
      type: str
      returned: always
      sample: 8211f1d0f64f3269
    name:
      description: The member name. Empty if the member has never started.
      type: str
      returned: always
      sample: n4
    peer_urls:
      description: The peer URLs as stored in etcd.
      type: list
      elements: str
      returned: always
      sample: [https://10.0.0.4:2380]
    client_urls:
      description: The advertised client URLs. Empty if the member has never started.
      type: list
      elements: str
      returned: always
      sample: [https://10.0.0.4:2379]
    is_learner:
      description: Whether the member is a learner (a non-voting member).
      type: bool
      returned: always
      sample: false
    role:
      description: One of V(leader), V(voter) or V(learner).
      type: str
      returned: always
      sample: voter
    started:
      description: Whether the member has started at least once, even if it is currently stopped.
      type: bool
      returned: always
      sample: true
    healthy:
      description: Whether the member is healthy. A healthy member has started, responds to requests, is connected to
        the leader in both directions, does not lag far behind, has no active alarm, and has not lost its vote.
      type: bool
      returned: always
      sample: true
    reason:
      description: The reason why the member is unhealthy. Empty for a healthy member.
      type: str
      returned: always
      sample: ""
members:
  description: All members after the task, voting members first.
  type: list
  elements: dict
  returned: when the cluster state could be read
  sample: [*member]
  contains: *member_keys
cluster_id:
  description: The cluster ID in hexadecimal.
  type: str
  returned: when the cluster state could be read
  sample: 8a8f1b6a3b2a5d1c
leader:
  description: The current leader, or V(null) if there is none.
  type: dict
  returned: when the cluster state could be read
  sample: *member
  contains: *member_keys
quorum:
  description: The quorum size and fault tolerance of the cluster.
  type: dict
  returned: when the cluster state could be read
  sample: {voters: 3, size: 2, healthy: 3, fault_tolerance: 1}
  contains: &quorum_keys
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
plan:
  description: The steps required to reach the requested state. Empty if no change is needed.
  type: list
  elements: dict
  returned: success
  sample: &steps
    - action: add_learner
      member: {id: null, name: n4, peer_urls: [https://10.0.0.4:2380]}
  contains: &step_keys
    action:
      description: One of V(add_learner), V(add_voter), V(update_peer_urls), V(promote), V(move_leader) or V(remove).
      type: str
      returned: always
      sample: add_learner
    member:
      description: The ID, name and peer URLs of the affected member, where known.
      type: dict
      returned: always
      sample: {id: null, name: n4, peer_urls: [https://10.0.0.4:2380]}
done:
  description: The completed steps. Empty in check mode.
  type: list
  elements: dict
  returned: always
  sample: *steps
  contains: *step_keys
waits:
  description: The temporary conditions that the module waited for.
  type: list
  elements: dict
  returned: when the cluster state could be read
  sample:
    - code: cluster_unsettled
      message: "cannot remove n2: etcd returned 'etcdserver: unhealthy cluster' because its voting members have not all
        been connected to each other for 5 s"
      seconds: 3.2
  contains:
    code:
      description: The refusal code that the module returns if this condition does not clear in time.
      type: str
      returned: always
      sample: cluster_unsettled
    message:
      description: The last observed state of the condition.
      type: str
      returned: always
      sample: "cannot add n5 as a learner: n4 is a learner that has not been promoted yet"
    seconds:
      description: The time spent waiting, in seconds.
      type: float
      returned: always
      sample: 3.2
initial_cluster:
  description: The value of C(ETCD_INITIAL_CLUSTER) for a joining member, based on the current member list.
  type: str
  returned: success
  sample: n1=https://10.0.0.1:2380,n4=https://10.0.0.4:2380
initial_cluster_state:
  description: The value of C(ETCD_INITIAL_CLUSTER_STATE). Always V(existing), because the cluster is already running.
  type: str
  returned: success
  sample: existing
environment:
  description: The C(ETCD_*) variables for the member's first start. Empty when the member is absent.
  type: dict
  returned: success
  sample:
    ETCD_NAME: n4
    ETCD_INITIAL_ADVERTISE_PEER_URLS: https://10.0.0.4:2380
    ETCD_INITIAL_CLUSTER: n1=https://10.0.0.1:2380,n4=https://10.0.0.4:2380
    ETCD_INITIAL_CLUSTER_STATE: existing
needs_start:
  description: Whether etcd must be started on this host, because the member does not respond and no process uses
    O(data_dir).
  type: bool
  returned: success, with O(data_dir), unless O(state=absent)
  version_added: 1.1.0
  sample: true
diff:
  description: The membership and quorum before and after the task.
  type: dict
  returned: success
  sample:
    before: |
      n1: leader, healthy, https://10.0.0.1:2380
      quorum: 1 of 1 voters healthy, quorum 1, tolerates 0
    after: |
      n1: leader, healthy, https://10.0.0.1:2380
      (no name): learner, not started, https://10.0.0.4:2380
      quorum: 1 of 1 voters healthy, quorum 1, tolerates 0
refusal:
  description: Details of the safety check that prevented the change. Connection and server errors are returned in
    RV(error) instead.
  type: dict
  returned: when the operation is refused
  sample:
    code: would_lose_quorum
    message: "cannot add n4 as a learner: 2 of 4 voters would be healthy and 3 are needed; the new member counts as down
      until it has started; n3 does not respond: requesting the status of http://10.0.0.3:2379: Connection refused"
    arithmetic:
      before: {voters: 3, size: 2, healthy: 2, fault_tolerance: 0}
      after: {voters: 4, size: 3, healthy: 2, fault_tolerance: 0}
    next_step: "Start n3 again (systemctl start), or remove it first (etcd_member with state: absent, ...)."
  contains:
    code:
      description: A stable code for use in conditions. See C(docs/reference/refusals.md) in the collection for all
        codes.
      type: str
      returned: always
      sample: would_lose_quorum
    message:
      description: The attempted change, the affected member and the reason for the refusal.
      type: str
      returned: always
      sample: "cannot add n4 as a learner: 2 of 4 voters would be healthy and 3 are needed; ..."
    arithmetic:
      description: The quorum C(before) and C(after) the change, each with the structure of RV(quorum), or V(null) if it
        does not apply.
      type: dict
      returned: always
      sample:
        before: {voters: 3, size: 2, healthy: 2, fault_tolerance: 0}
        after: {voters: 4, size: 3, healthy: 2, fault_tolerance: 0}
    next_step:
      description: The recommended action.
      type: str
      returned: always
      sample: Wait until n3 has caught up.
    progress:
      description:
        - How far the learner has caught up, as its C(raft_index), the C(leader_raft_index) and their ratio in
          C(percent).
        - C(raft_index) and C(percent) are V(null) if the learner does not respond.
        - C(receiving_snapshot) is V(true) while the leader is sending it a snapshot.
      type: dict
      returned: when the promotion of a learner is refused
      sample: {raft_index: 500, leader_raft_index: 9000, percent: 5, receiving_snapshot: false}
error:
  description: Details of a connection or server error.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: connection_refused
    message: "requesting the status of http://10.0.0.1:2379: Connection refused"
    next_step: Start etcd there (systemctl start), or correct endpoints.
  contains:
    code:
      description:
        - One of V(connection_refused), V(timeout), V(tls_error), V(auth_required), V(auth_failed),
          V(permission_denied), V(not_etcd), V(transport_unavailable) or V(server_error).
      type: str
      returned: always
      sample: connection_refused
    message:
      description: The failed request, its endpoint and the cause, including any message from etcd.
      type: str
      returned: always
      sample: "requesting the status of http://10.0.0.1:2379: Connection refused"
    next_step:
      description: The recommended action.
      type: str
      returned: always
      sample: Start etcd there (systemctl start), or correct endpoints.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_member import ensure_member
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import (
    ACCEPT,
    CONNECTION,
    CONNECTION_TOGETHER,
    WAIT,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import KEEP_EMPTY, EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "state": {"type": "str", "choices": ["present", "promoted", "absent"], "default": "present"},
            "name": {"type": "str", **KEEP_EMPTY},
            "peer_urls": {"type": "list", "elements": "str", **KEEP_EMPTY},
            "member_id": {"type": "str", "context": {"form": "member_id", "keep_empty": True}},
            "data_dir": {"type": "path"},
            "wal_dir": {"type": "path"},
            "learner": {"type": "bool", "default": True},
            "move_leader": {"type": "bool", "default": True},
            "release": {"type": "str", "context": {"form": "release"}},
            "min_fault_tolerance": {"type": "int", "default": 0},
            **ACCEPT,
            **CONNECTION,
            **WAIT,
        },
        required_one_of=[["name", "peer_urls", "member_id"]],
        required_by={"wal_dir": "data_dir"},
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    passwords = [module.params[name] for name in ("password", "previous_password") if module.params[name]]
    run_module(module, ensure_member, masked=passwords)


if __name__ == "__main__":
    main()
