#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_data_dir_info
short_description: Inspect the data directory of a stopped etcd member
version_added: 0.1.0
description:
  - Reads the member list, Raft state, revision and other metadata directly from a data directory. No etcd binary or
    running cluster is required.
  - Supports etcd 3.4 to 3.7. Values that cannot be read are V(null), and the reasons are listed in
    RV(directory.damaged).
  - If etcd is running, as reported in RV(directory.in_use), the result may be out of date immediately.
  - Every WAL record is verified, so the run time grows with the WAL size.
  - Key values and password hashes are never returned.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._wal_dir
options:
  data_dir:
    description:
      - Path to the data directory. It must be readable by the user that runs the module.
    type: path
    required: true
  count_keys:
    description:
      - Whether to also verify and count the keys and pages in the database, which is slow for large databases. While
        etcd is running, no counts are returned.
    type: bool
    default: false
seealso:
  - module: quorum.etcd.etcd_data_dir_snapshot
"""

EXAMPLES = r"""
- name: Inspect the data directory
  quorum.etcd.etcd_data_dir_info:
    data_dir: /var/lib/etcd
  become: true
  register: stopped

- name: Show the last and committed Raft indexes
  ansible.builtin.debug:
    msg: "{{ stopped.directory.last_index }} entries, of which {{ stopped.directory.known_commit }} are committed"

- name: Count the keys of a member with a separate WAL directory
  quorum.etcd.etcd_data_dir_info:
    data_dir: /var/lib/etcd
    wal_dir: /var/lib/etcd-wal
    count_keys: true
  become: true
"""

RETURN = r"""
directory:
  description: Information on the data directory. Unknown values are V(null).
  type: dict
  returned: success
  sample:
    in_use: false
    cluster_id: 8a8f1b6a3b2a5d1c
    member_id: 8211f1d0f64f3269
    term: 4
    vote: 8211f1d0f64f3269
    commit_index: 1204
    known_commit: 1205
    last_index: 1206
    last_term: 4
    snapshot_index: 1000
    torn: null
    v2_keys: []
    members: &members
      - id: 8211f1d0f64f3269
        name: n1
        peer_urls: [https://10.0.0.1:2380]
        client_urls: [https://10.0.0.1:2379]
        is_learner: false
    removed: []
    members_at_last_index: *members
    stored_members: *members
    stored_removed: []
    consistent_index: 1205
    database_term: 4
    revision: 980
    compacted_revision: 500
    storage_version: 3.6.0
    cluster_version: 3.6.0
    downgrade_target: null
    auth_enabled: false
    users: []
    roles: []
    alarms: []
    database_size: 20480000
    database_in_use: null
    database_keys: null
    damaged: []
    database_readable: true
    replay: null
  contains:
    in_use:
      description: Whether an etcd process has the database open.
      type: bool
      returned: always
      sample: false
    cluster_id:
      description: The cluster ID in hexadecimal.
      type: str
      returned: always
      sample: 8a8f1b6a3b2a5d1c
    member_id:
      description: The member ID in hexadecimal.
      type: str
      returned: always
      sample: 8211f1d0f64f3269
    term:
      description: The latest Raft term known to the member.
      type: int
      returned: always
      sample: 4
    vote:
      description: The hexadecimal ID of the candidate that the member voted for in this term. V(null) if it did not
        vote.
      type: str
      returned: always
      sample: 8211f1d0f64f3269
    commit_index:
      description: The commit index recorded in the WAL.
      type: int
      returned: always
      sample: 1204
    known_commit:
      description:
        - The highest index known to be committed. This is the greater of RV(directory.commit_index) and
          RV(directory.consistent_index), because etcd often records the commit index with a delay.
      type: int
      returned: always
      sample: 1205
    last_index:
      description:
        - Index of the last WAL entry. The cluster may have committed entries beyond RV(directory.known_commit).
      type: int
      returned: always
      sample: 1206
    last_term:
      description: Term of the last WAL entry.
      type: int
      returned: always
      sample: 4
    snapshot_index:
      description: Index of the latest Raft snapshot, or V(0) if there is none.
      type: int
      returned: always
      sample: 1000
    torn:
      description: A description of a torn write at the end of the WAL. This occurs if etcd stops while writing a
        record, and etcd truncates the record on its next start. V(null) if the last record is complete.
      type: str
      returned: always
      sample: null
    v2_keys:
      description:
        - Up to five keys of the v2 API, which no snapshot contains. V(null) if they cannot be read.
        - A key that has expired or was deleted conditionally is listed until the member's next Raft snapshot.
      type: list
      elements: str
      returned: always
      sample: [/service/orders/leader]
      version_added: 0.3.0
    members:
      description:
        - The member list from the latest Raft snapshot, with all changes up to RV(directory.known_commit) applied.
      type: list
      elements: dict
      returned: always
      sample: *members
      contains: &member
        id:
          description: The member ID in hexadecimal.
          type: str
          returned: always
          sample: 8211f1d0f64f3269
        name:
          description: Name of the member. Empty if it never started.
          type: str
          returned: always
          sample: n1
        peer_urls:
          description: The peer URLs.
          type: list
          elements: str
          returned: always
          sample: [https://10.0.0.1:2380]
        client_urls:
          description: The client URLs. Empty if the member never started.
          type: list
          elements: str
          returned: always
          sample: [https://10.0.0.1:2379]
        is_learner:
          description: Whether the member is a learner.
          type: bool
          returned: always
          sample: false
    removed:
      description: The hexadecimal IDs of the removed members known to this member.
      type: list
      elements: str
      returned: always
      sample: []
    members_at_last_index:
      description: The member list that results if every WAL entry is committed.
      type: list
      elements: dict
      returned: always
      sample: *members
      contains: *member
    stored_members:
      description:
        - The member list in the database. etcd before 3.6 writes this list but does not use it, and some versions fail
          to keep it up to date.
      type: list
      elements: dict
      returned: always
      sample: *members
      contains: *member
    stored_removed:
      description: IDs of the removed members in the database, in hexadecimal.
      type: list
      elements: str
      returned: always
      sample: []
    consistent_index:
      description: Index of the last entry applied to the database.
      type: int
      returned: always
      sample: 1205
    database_term:
      description: Term of the last entry applied to the database. V(null) before etcd 3.5.
      type: int
      returned: always
      sample: 4
    revision:
      description: The keyspace revision in the database.
      type: int
      returned: always
      sample: 980
    compacted_revision:
      description: The revision of the last compaction, or V(0) if there was none.
      type: int
      returned: always
      sample: 500
    storage_version:
      description: The storage version. V(null) for etcd before 3.6.
      type: str
      returned: always
      sample: 3.6.0
    cluster_version:
      description: The cluster version.
      type: str
      returned: always
      sample: 3.6.0
    downgrade_target:
      description: The target version of an enabled downgrade. V(null) if no downgrade is enabled.
      type: str
      returned: always
      sample: null
    auth_enabled:
      description: Whether authentication is enabled.
      type: bool
      returned: always
      sample: false
    users:
      description: Names of etcd's users.
      type: list
      elements: str
      returned: always
      sample: []
    roles:
      description: Names of etcd's roles.
      type: list
      elements: str
      returned: always
      sample: []
    alarms:
      description: The alarms, each with RV(ignore:member_id) in hexadecimal and RV(ignore:alarm).
      type: list
      elements: dict
      returned: always
      sample: []
    database_size:
      description: The size of the database in bytes.
      type: int
      returned: always
      sample: 20480000
    database_in_use:
      description: The number of database bytes in use. V(null) unless O(count_keys=true).
      type: int
      returned: always
      sample: null
    database_keys:
      description:
        - The number of keys, including all uncompacted revisions and etcd's internal keys. V(null) unless
          O(count_keys=true).
        - This matches C(etcdutl snapshot status) in etcd 3.5. In etcd 3.6, that command counts each key once,
          regardless of its revisions.
      type: int
      returned: always
      sample: null
    database_readable:
      description: Whether RV(directory.damaged) reports no database errors. Not all database pages are checked.
      type: bool
      returned: always
      sample: true
    replay:
      description:
        - What M(quorum.etcd.etcd_data_dir_snapshot) can recover from damaged data, or with a database that the leader
          has sent. V(null) for other data, and if nothing can be recovered.
        - C(database) is the file to start from, or V(null) for an empty database. It ends with the entry
          C(start_index), at C(revision).
        - The WAL continues it up to the entry C(last_index) of C(last_term), with C(size) bytes.
        - Unless C(is_complete) is V(true), later entries are lost. The readable ones concern C(lost_keys) keys.
      type: dict
      returned: always
      version_added: 0.3.0
      sample:
        database: /var/lib/etcd/member/snap/db
        start_index: 30
        revision: 27
        last_index: 75
        last_term: 2
        is_complete: true
        size: 2115
        lost_keys: 0
    damaged:
      description:
        - The errors found while reading, such as a corrupt WAL record, a missing WAL segment, or a WAL that ends before
          RV(directory.known_commit).
        - An incomplete last write is reported in RV(directory.torn) instead.
      type: list
      elements: str
      returned: always
      sample: []
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_data_dir_info import describe_data_dir
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "data_dir": {"type": "path", "required": True},
            "wal_dir": {"type": "path"},
            "count_keys": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    run_module(module, describe_data_dir)


if __name__ == "__main__":
    main()
