#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_service
short_description: "Internal: Start, stop or enable a systemd unit or a static pod"
version_added: 0.2.0
description:
  - Starts or stops an etcd member, or a Kubernetes API server, without querying the cluster. To restart a member, use
    M(quorum.etcd.etcd_restart).
  - A static pod is stopped by renaming its manifest to a hidden file in the same directory, which the kubelet ignores.
  - It does not wait until a started member is ready, because that depends on the other members.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._building_block
options:
  state:
    description:
      - V(enabled) makes a unit start at boot, and reloads systemd if the unit's files have changed. It starts nothing,
        and does not apply to a pod.
      - V(disabled) also keeps a unit from starting at boot. A stopped pod never does.
      - A unit or manifest that does not exist counts as stopped.
      - Stopping a unit records the active units that systemd stops with it. V(dependents_recorded) only records them,
        for example before a reboot. V(dependents_started) starts them again if the unit is active.
      - V(fenced) keeps an etcd that has no WAL from starting, so that it cannot bootstrap a cluster. It stops nothing.
      - V(joined) starts etcd as the member O(member_id), whatever its initial cluster settings are. Unless the data
        already belongs to that member, it stops etcd and B(deletes the data) first. The member must be registered, and
        must never have started.
      - V(restored) moves the data that M(quorum.etcd.etcd_snapshot_restore) has staged for O(member_id) into place, and
        renames the old data. etcd must be stopped, except in check mode.
    type: str
    required: true
    choices: [started, stopped, enabled, disabled, dependents_recorded, dependents_started, fenced, joined, restored]
  service:
    description:
      - The name of the systemd unit.
    type: str
    default: etcd
  manifest:
    description:
      - The manifest of the static pod. It replaces O(service).
    type: path
  data_dir:
    description:
      - The data directory that identifies the pod's etcd process. Without it, the pod is an API server.
      - For a unit, a stop waits until no process uses this directory.
      - Required for V(fenced), V(joined) and V(restored).
    type: path
  wal_dir:
    description:
      - The WAL directory, if it is separate.
    type: path
  user:
    description:
      - The owner of new files and directories, unless O(data_dir) exists and belongs to another user than root.
    type: str
    default: root
  member_id:
    description:
      - The hexadecimal ID of the member. Required for V(joined) and V(restored).
    type: str
  cluster_id:
    description:
      - The hexadecimal ID of the cluster. Required for V(joined) and V(restored).
    type: str
  kill:
    description:
      - Whether a stop kills etcd instead of waiting for its open requests and a leadership transfer.
    type: bool
    default: false
  marker:
    description:
      - The C(path) and C(content) of a file that V(restored) writes first.
    type: dict
  wait_timeout:
    description:
      - Seconds to wait for the process to start or to exit.
    type: float
    default: 120
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
kept:
  description: The new paths of the old data.
  type: list
  elements: str
  returned: when O(state=restored)
diff:
  description: The state before and after the task.
  type: dict
  returned: success, except with O(state=dependents_recorded) or if the data is already restored
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_service


def main() -> None:
    member_service.main()


if __name__ == "__main__":
    main()
