# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  wait_timeout:
    description:
      - Maximum time in seconds to wait for temporary conditions to clear, such as a cluster that is settling after a
        change or a member that is catching up.
      - When the timeout expires, the module fails and reports the last observed state.
    type: float
    default: 120
"""

    LEARNER = r"""
options:
  stall_timeout:
    description:
      - Time in seconds after which the module fails if a learner makes no progress, even if O(wait_timeout) has not
        expired. It also limits the wait for a learner to which the voting members cannot connect.
      - Applies only while a task waits to promote a learner.
      - A learner makes progress while it is receiving a snapshot from the leader, or while its Raft index advances.
      - While a learner may be loading the database, or if the leader serves no metrics, this timeout is extended by one
        second per 10 MiB of database size.
    type: float
    default: 60
"""
