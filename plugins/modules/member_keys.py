#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_keys
short_description: "Internal: Find deleted keys, and copy them from a backup into the running cluster"
version_added: 0.5.0
description:
  - This module is private to the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._accept
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._connection
options:
  state:
    description:
      - V(saved) takes a snapshot, which is fetched to O(dest). It does so in check mode too.
      - V(searched) lists the deletions in a database's own history.
      - V(planned) compares the selected keys with the cluster, and saves the necessary writes in a temporary file.
      - V(written) applies such a file, waits until Kubernetes has reserved its ports and addresses, and reads it back.
    type: str
    choices: [saved, searched, planned, written]
    required: true
  path:
    description: A database on the host. For V(written), the file with the planned writes.
    type: path
  sha256:
    description: The checksum with which the database was verified.
    type: str
  patterns:
    description: The keys to select from the database.
    type: list
    elements: str
  revision:
    description: The revision of the database at which the keys are selected. By default, its last one.
    type: int
    version_added: 0.7.0
  dest:
    description: The path on the controller to which the action plugin fetches the snapshot.
    type: path
    version_added: 0.7.0
  stall_timeout:
    description: The seconds for which a member may send no data of the snapshot.
    type: float
    default: 60
    version_added: 0.7.0
  src:
    description: The keys that the controller has selected, instead of a database.
    type: path
  source:
    description: The cluster ID, the member IDs and the revision of the backup, and whether it has another history.
    type: dict
  managers:
    description: The value of RV(managers), unless the module reads the database itself.
    type: dict
    default: {}
  quota:
    description: The quota in bytes of a member that does not report its own.
    type: int
    default: 0
  backup_revision:
    description: The revision of the backup before the change. No later value is overwritten.
    type: int
  wait_timeout:
    description: The seconds for which a request is retried, and by which a reservation in Kubernetes may be late.
    type: float
    default: 120
  keep_staged:
    description: Whether the action plugin keeps the result on the host, and returns its path.
    type: bool
    default: false
  staging:
    description: The temporary path on the host. Set by the action plugin.
    type: path
  staging_size:
    description: Only verify that there is room for a file of this size at O(staging). Set by the action plugin.
    type: int
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
outcomes:
  description: The number of keys and some of their names, for each outcome.
  type: dict
  returned: when O(state=planned) or O(state=written)
conflicts:
  description: The allocated values, such as cluster IPs, that restored Kubernetes objects share with other objects.
  type: list
  elements: dict
  returned: with RV(outcomes), unless a write has failed
has_stayed:
  description: Whether the cluster has at least one selected key as in the source.
  type: bool
  returned: when O(state=written), unless a write has failed
found:
  description: The groups of deletions in the history, its range of revisions, and the writes to the selected keys.
  type: dict
  returned: when O(state=searched)
snapshot:
  description: As in M(quorum.etcd.etcd_snapshot).
  type: dict
  returned: when O(state=saved)
staged_size:
  description: The size of the file to fetch.
  type: int
  returned: when O(state=saved)
owned:
  description: The planned Kubernetes objects that may have owners, and the holders of kube-controller-manager's lease.
  type: list
  elements: dict
  returned: when O(state=planned)
managers:
  description: The holder of that lease in the source, for each key prefix of Kubernetes in hexadecimal.
  type: dict
  returned: when O(state=planned)
staged:
  description: The temporary file with the result.
  type: str
  returned: when O(keep_staged=true)
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_keys


def main() -> None:
    member_keys.main()


if __name__ == "__main__":
    main()
