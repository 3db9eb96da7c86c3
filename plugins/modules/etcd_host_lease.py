#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_host_lease
short_description: "Internal: Prevent concurrent Ansible runs from changing an etcd cluster"
version_added: 0.1.0
description:
  - Acquires a lease on the host for the current Ansible run. While the lease is held, other runs are refused with a
    message that identifies the holder.
  - The lease is a file on an in-memory file system. It does not depend on etcd, so it also works during bootstrap, loss
    of quorum and certificate changes.
  - If a run dies without releasing its lease, another run on the same controller detects this and takes over
    immediately. Runs on other controllers must wait until the lease expires, O(ttl) seconds after its last renewal
    according to the host's clock.
  - Always acquire the lease on the same host first, and then on the rest of the group. This ensures that one of two
    concurrent runs obtains all leases.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._building_block
attributes:
  check_mode:
    support: full
    details:
      - No lease is acquired in check mode. If another run holds the lease, the module warns instead of failing.
  diff_mode:
    support: none
  idempotent:
    support: full
    details:
      - A lease is not persistent state, so the module never reports a change.
options:
  name:
    description:
      - The name of the etcd systemd unit. Each unit has its own lease.
    type: str
    required: true
  state:
    description:
      - V(present) acquires the lease, or renews it if this run holds it.
      - V(renewed) renews the lease, and fails if another run has acquired it in the meantime. Use this before each
        change.
      - V(absent) releases the lease if this run holds it.
    type: str
    choices: [present, renewed, absent]
    default: present
  ttl:
    description:
      - Time in seconds after which the lease expires unless it is renewed. It must exceed the longest interval between
        renewals.
    type: float
    default: 420.0
  wait_timeout:
    description:
      - Maximum time in seconds to wait for a lease that another run holds.
    type: float
    default: 0.0
  directory:
    description:
      - The directory for the lease file. It must not persist across reboots. Its parent directory must exist.
    type: path
    default: /run/quorum-etcd
  holder:
    description:
      - The run that requests the lease. Set by the action plugin; do not specify it.
    type: dict
    suboptions:
      run_id:
        description:
          - The unique ID of the run.
        type: str
        required: true
      host:
        description:
          - Host name of the controller.
        type: str
        required: true
      user:
        description:
          - The user who started the run.
        type: str
        required: true
      playbook:
        description:
          - The playbook name.
        type: str
        required: true
      play:
        description:
          - The play name.
        type: str
        required: true
      since:
        description:
          - The start time of the run.
        type: str
        required: true
      process:
        description:
          - The process ID on the controller.
        type: int
        required: true
      process_start:
        description:
          - The start time of the process, in clock ticks.
        type: str
        required: true
      boot_id:
        description:
          - The controller's boot ID.
        type: str
        required: true
      pid_namespace:
        description:
          - The PID namespace of the process.
        type: str
        required: true
  last:
    description:
      - The previous result of this module. If it shows that this host's lease was acquired or renewed less than one
        twelfth of O(ttl) ago, the host is not contacted.
    type: dict
    default: {}
  dead_run:
    description:
      - The ID of a terminated run whose lease is taken over. Set by the action plugin; do not specify it.
    type: str
    default: ''
  flush:
    description:
      - What to write to disk first, so that it survives a power loss. If that fails, the module warns.
    type: dict
    version_added: 0.6.0
    suboptions:
      paths:
        description:
          - Files and directories. For a missing one, its absence is written.
        type: list
        elements: path
        default: []
      trees:
        description:
          - Directories, each with everything in it.
        type: list
        elements: path
        default: []
seealso:
  - module: quorum.etcd.etcd_gate
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
holder:
  description: The run that holds the lease or, in check mode, would hold it. V(null) after the lease is released.
  type: dict
  returned: on success, or if another run holds the lease
directory:
  description: The lease directory on the host.
  type: str
  returned: when this run holds the lease
  version_added: 0.2.0
previous_run:
  description: The ID of the run that had the lease last, before this task. Empty if there was none.
  type: str
  returned: when this run holds the lease
  version_added: 0.2.0
flush_error:
  description: The path that could not be written to disk, and the cause.
  type: str
  returned: when O(flush) has failed
  version_added: 0.6.0
renewed:
  description: The host name and the controller's time at the last renewal. Used by O(last).
  type: dict
  returned: on success, if the controller has a clock that advances during suspend
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when another run holds the lease, or the lease file is unreadable or has a newer format
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import etcd_host_lease


def main() -> None:
    etcd_host_lease.main()


if __name__ == "__main__":
    main()
