#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_cluster_plan
short_description: "Internal: Plan the deployment of an etcd cluster on a group of hosts"
version_added: 0.1.0
description:
  - Compares each host's M(quorum.etcd.etcd_host_info) result with the cluster at O(endpoints), and returns the steps
    that make these hosts the cluster's members, in a safe order. The module refuses if there is no safe plan.
  - A new cluster is only planned if no host has cluster data and every endpoint refuses the connection.
  - If hosts have data but no member responds, the plan only starts their members. Run the module again afterwards.
  - The module makes no changes. It reports C(changed) if there is work to do.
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
      - The diff shows the plan.
  idempotent:
    support: full
    details:
      - This action does not modify state.
options:
  hosts:
    description:
      - The hosts that should be members. See RV(quorum.etcd.etcd_host_info#module:host) for the structure.
    type: list
    elements: dict
    required: true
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
      client_urls:
        description:
          - Client URLs that the member advertises. They are queried like O(endpoints).
        type: list
        elements: str
        default: []
      data_dir:
        description:
          - Information on the host's data directory.
        type: dict
        required: true
        suboptions:
          path:
            description:
              - The data directory.
            type: str
          wal_dir:
            description:
              - The WAL directory, inside or outside the data directory.
            type: str
          state:
            description:
              - State of the data directory.
            type: str
            choices:
              - absent
              - empty
              - data
              - incomplete
              - staged
              - unreadable
            required: true
          member_id:
            description:
              - ID of the member to which the data belongs.
            type: str
          cluster_id:
            description:
              - ID of the cluster to which the data belongs.
            type: str
          storage_version:
            description:
              - The storage version in the database. The member is not started with an older binary.
            type: str
          cluster_version:
            description:
              - The cluster version in the database. The member is not started with an older binary.
            type: str
          reason:
            description:
              - Why the data directory is incomplete, staged or unreadable.
            type: str
      running:
        description:
          - Whether the host's etcd service is running.
        type: bool
        required: true
      outdated:
        description:
          - Names of the settings that require a restart to take effect. Affected members are restarted one at a time,
            the leader last.
        type: list
        elements: str
        default: []
      changes:
        description:
          - The old and the new value of each flag that the next start changes. The plan lists them.
        type: dict
        default: {}
        version_added: 0.2.0
      notes:
        description:
          - What else changes on the host when its member is stopped or started. The plan lists these lines.
        type: list
        elements: str
        default: []
        version_added: 0.2.0
      first_start:
        description:
          - The member's bootstrap settings. Only present until the member first becomes ready.
        type: dict
        suboptions:
          initial_cluster:
            description:
              - The value of C(ETCD_INITIAL_CLUSTER).
            type: str
            required: true
          state:
            description:
              - The value of C(ETCD_INITIAL_CLUSTER_STATE).
            type: str
            required: true
      past:
        description:
          - The host's previous member configuration. The module refuses if a previously configured host has an empty or
            incomplete data directory, or if its data or WAL directory would change.
        type: dict
        suboptions:
          files:
            description:
              - The member's files that exist on the host.
            type: list
            elements: str
            default: []
          data_dir:
            description:
              - The data directory in the host's settings.
            type: str
          process_data_dir:
            description:
              - The data directory of the running process.
            type: str
          holds_data:
            description:
              - Whether the configured data directory is non-empty.
            type: bool
            default: false
          wal_dir:
            description:
              - The WAL directory according to the host's settings.
            type: str
          process_wal_dir:
            description:
              - The WAL directory of the running process.
            type: str
          holds_log:
            description:
              - Whether the configured WAL directory contains a WAL.
            type: bool
            default: false
          unfinished:
            description:
              - Whether the host's member has never been ready, or was wiped.
            type: bool
            default: false
      release:
        description:
          - The version of the host's etcd binary, for example V(3.6.18). A host with an incompatible version is not
            added, and a member is not restarted if this would upgrade it to another minor version.
        type: str
      raft_files:
        description:
          - A summary of the host's Raft snapshots and WAL. Required to plan an upgrade.
        type: dict
        suboptions:
          snapshot_index:
            description:
              - Index of the newest snapshot that etcd would start from, V(0) when there is none.
            type: int
            default: 0
          last_v2_request_index:
            description:
              - Index of the last entry after that snapshot that etcd 3.7 cannot read, V(0) when there is none.
            type: int
            default: 0
          last_v2_read_index:
            description:
              - Index of the last v2 API read after that snapshot, or V(0) if there is none. etcd 3.6 panics on such
                entries.
            type: int
            default: 0
          v2_keys:
            description:
              - The first v2 store keys that prevent etcd 3.6 from starting.
            type: list
            elements: str
            default: []
          last_index:
            description:
              - Index of the last WAL entry.
            type: int
            default: 0
          last_change_index:
            description:
              - Index of the last membership change after that snapshot, or V(0) if there is none.
            type: int
            default: 0
          stored_index:
            description:
              - Index of the last entry applied to the database, or V(0) if unknown.
            type: int
            default: 0
          removed:
            description:
              - IDs of the members that the database records as removed.
            type: list
            elements: str
            default: []
          reason:
            description:
              - The error, if the files cannot be read.
            type: str
  certificates:
    description:
      - The certificates to renew. They are listed in RV(text).
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description:
          - Name of the host's member.
        type: str
        required: true
      file:
        description:
          - Name of the file.
        type: str
        required: true
      reason:
        description:
          - The reason for the renewal.
        type: str
        required: true
  cluster_name:
    description:
      - The cluster name, which O(forget) must match.
    type: str
  ca_dir:
    description:
      - The private CA directory, if the CAs already exist. Existing CAs indicate that the cluster has run before, even
        if its hosts were reinstalled.
    type: str
  forget:
    description:
      - Set this to O(cluster_name) to confirm that the cluster is permanently lost, and that a new, empty cluster may
        be created on its hosts.
      - Without it, the module refuses to bootstrap if the hosts or O(ca_dir) indicate that data was lost.
    type: str
  remove_unlisted:
    description:
      - Whether to remove members that are not in O(hosts). If set to V(false), they are kept and reported in a warning.
    type: bool
    default: false
  wipe_stale_data:
    description:
      - Whether data that does not belong to a current member may be wiped. Nothing is wiped unless a member responds.
    type: bool
    default: false
  rebuild:
    description:
      - The name of a host in O(hosts) to rebuild. Its member is removed regardless of its health, its data is wiped,
        and it joins again.
    type: str
  upgrade_to:
    description:
      - The etcd version to upgrade to, for example V(3.5.37). The plan then only upgrades the members that run another
        version, one at a time and the leader last.
      - The results of the pre-upgrade checks are returned in RV(checks).
      - The module refuses if the upgrade path is unsupported, a member is unhealthy, or O(hosts) does not match the
        member list.
    type: str
  limit:
    description:
      - Names of the hosts whose members may be started, restarted or upgraded. An empty list means all.
      - The checks still cover all O(hosts). A plan with any other move is refused with V(needs_all_hosts).
    type: list
    elements: str
    default: []
    version_added: 0.2.0
  take_snapshots:
    description:
      - Whether members may be restarted to force a Raft snapshot before an upgrade to etcd 3.6 or 3.7. etcd 3.6 panics
        on v2 API reads in the WAL, and etcd 3.7 on v2 requests written by etcd 3.5. Neither replays entries from before
        the latest snapshot.
      - If set to V(false), the module refuses if a member has such entries.
    type: bool
    default: false
  serve_both:
    description:
      - Whether the members will serve HTTP and HTTPS on the same addresses, as during a TLS migration. etcd before
        3.5.8 may then reject all non-TLS clients, so these versions are refused with V(version_bug).
    type: bool
    default: false
  downgrade_to:
    description:
      - The etcd version to downgrade to, for example V(3.6.18). If this is the previous minor version, the plan first
        enables the downgrade. It then downgrades the members that run another version, one at a time and the leader
        last.
      - The module refuses if the downgrade path is unsupported, the cluster has a learner, a member is unhealthy, or
        O(hosts) does not match the member list.
    type: str
  restore_from:
    description:
      - The snapshot from which to create a new cluster on O(hosts). Members that were already restored from it are not
        restored again. See RV(quorum.etcd.etcd_snapshot#module:snapshot) for the structure.
      - The module refuses if a cluster responds or hosts have cluster data, unless this is confirmed with O(forget).
    type: dict
  restore_token:
    description:
      - The token that distinguishes the restored cluster from others. It must match
        O(quorum.etcd.etcd_snapshot_restore#module:initial_cluster_token).
    type: str
  assume_stopped:
    description:
      - Whether to plan the restore from O(restore_from) without contacting any member, as if all were stopped. Use this
        after M(quorum.etcd.etcd_recovery_plan) has confirmed the loss of quorum.
    type: bool
    default: false
  wait_timeout:
    description:
      - Maximum time in seconds to wait for temporary conditions to clear, such as a leader election.
    type: float
    default: 30
seealso:
  - module: quorum.etcd.etcd_host_info
  - module: quorum.etcd.etcd_member
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
plan:
  description: The planned steps, in order. Empty if no change is needed.
  type: list
  elements: dict
  returned: success
  contains:
    action:
      description:
        - One of V(bootstrap), V(restore), V(wipe), V(add_learner), V(start), V(promote), V(update_peer_urls),
          V(move_leader), V(remove), V(restart), V(take_snapshot), V(upgrade), V(enable_downgrade) or V(downgrade).
      type: str
      returned: always
    member:
      description: The ID, name and peer URLs of the affected member, where known.
      type: dict
      returned: always
sequence:
  description:
    - The steps in RV(plan) to run sequentially after the hosts in RV(bootstrap) or RV(start) have been started.
    - Steps that are part of another step are omitted, namely adding a member before its first start and transferring
      leadership before a removal.
  type: list
  elements: dict
  returned: success
complete:
  description: Whether RV(plan) is complete. If not, start the members in RV(start) and run the module again.
  type: bool
  returned: success
bootstrap:
  description: Names of the hosts that bootstrap a new cluster with RV(initial_cluster).
  type: list
  elements: str
  returned: success
start:
  description: Names of the members that have their data and only need to be started. They are started all at once.
  type: list
  elements: str
  returned: success
wipe:
  description: Names of the hosts whose stale data must be wiped.
  type: list
  elements: str
  returned: success
restart:
  description: Names of the members that run with outdated settings, the leader last.
  type: list
  elements: str
  returned: success
upgrade:
  description: Names of the members that do not run O(upgrade_to), the leader last.
  type: list
  elements: str
  returned: success
snapshots:
  description: Members that take a snapshot before their upgrade, with O(take_snapshots).
  type: list
  elements: dict
  returned: success
  contains:
    name:
      description: Name of the member.
      type: str
      returned: always
    entry:
      description: Index of the last entry that the snapshot must include.
      type: int
      returned: always
    snapshot_count:
      description: The C(snapshot-count) value that makes the member take a snapshot on its next start.
      type: int
      returned: always
checks:
  description: The results of the checks before an upgrade or a join.
  type: list
  elements: dict
  returned: success, and if an upgrade or a join is refused
  contains:
    host:
      description: Name of the member. V(null) for a check of the whole cluster.
      type: str
      returned: always
    check:
      description: The name of the check.
      type: str
      returned: always
    outcome:
      description: V(passes) if the check passed, V(would be put right) if the plan fixes the problem, or
        V(stands in the way) if the problem blocks the operation.
      type: str
      returned: always
    code:
      description: The refusal code. V(null) if the check passed.
      type: str
      returned: always
downgrade:
  description: Names of the members that do not run O(downgrade_to), the leader last.
  type: list
  elements: str
  returned: success
restore:
  description: Names of the members to restore from O(restore_from).
  type: list
  elements: str
  returned: success
rejection:
  description: The error, in the form of RV(error), if the plan was made without the cluster because its members reject
    the login or the TLS handshake. Otherwise V(null).
  type: dict
  returned: success
  version_added: 0.3.0
deferred:
  description: The members outside O(limit) that would otherwise be restarted or upgraded.
  type: list
  elements: str
  returned: success
  version_added: 0.2.0
unlisted:
  description: The members that are not in O(hosts) and are kept. See RV(quorum.etcd.etcd_member#module:members) for the
    structure.
  type: list
  elements: dict
  returned: success
initial_cluster:
  description: The value of C(ETCD_INITIAL_CLUSTER) for a new cluster of these hosts.
  type: str
  returned: success
healthy:
  description: Whether the cluster responds, has quorum, and has only healthy members.
  type: bool
  returned: success
connected:
  description: Names of the members that are healthy, ignoring the V(NOSPACE) alarm.
  type: list
  elements: str
  returned: success
cluster_id:
  description: The cluster ID in hexadecimal. V(null) if no cluster responds.
  type: str
  returned: success
leader:
  description: The current leader, or V(null) if there is none. See RV(quorum.etcd.etcd_member#module:leader) for the
    structure.
  type: dict
  returned: success
members:
  description: All members. See RV(quorum.etcd.etcd_member#module:members) for the structure.
  type: list
  elements: dict
  returned: success
quorum:
  description: The quorum size and fault tolerance. See RV(quorum.etcd.etcd_member#module:quorum) for the structure.
  type: dict
  returned: success
text:
  description:
    - The plan as text, at most 80 columns wide unless names and URLs are long. If an upgrade or a join is refused, only
      RV(checks) as a table.
  type: str
  returned: success, and if an upgrade or a join is refused
done:
  description: Always empty, because the module changes nothing.
  type: list
  elements: dict
  returned: failure
diff:
  description: The plan as text.
  type: dict
  returned: success
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when there is no safe plan
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import etcd_cluster_plan


def main() -> None:
    etcd_cluster_plan.main()


if __name__ == "__main__":
    main()
