# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  accept:
    description:
      - Refusal codes to override in this task. Each one disables a safety check, so read its section in
        C(docs/reference/refusals.md) in the collection first.
      - Other codes cannot be overridden, because the operation would destroy the cluster or be rejected by etcd.
      - The choices are the same in all modules, so one value can be used throughout a playbook. Codes that do not apply
        to a module have no effect.
    type: list
    elements: str
    choices:
      - allocation_conflict
      - already_restored
      - ambiguous_name
      - another_learner
      - below_min_fault_tolerance
      - ca_lost
      - ca_stale
      - cluster_name_mismatch
      - corruption_passed
      - data_lost
      - deletion_in_progress
      - disk_error
      - disk_full
      - disk_read_only
      - keys_differ
      - later_writes_exist
      - learner_not_live
      - learner_not_ready
      - member_may_remain
      - member_unstarted
      - misspelled_variable
      - offsite_unusable
      - other_cluster_backup
      - peer_url_unreachable
      - prefixes_not_enforced
      - quorum_can_return
      - quota_exceeded
      - quota_unknown
      - raft_files_unread
      - remove_unhealthy_first
      - replay_differs
      - root_password_lost
      - root_password_unknown
      - survivor_behind
      - unclaimed_data
      - unmatched_pattern
      - v2_keys
      - variables_not_loaded
      - version_bug
      - would_affect_other_etcd
      - would_be_garbage_collected
      - would_drop_settings
      - would_lock_out_clients
      - would_lose_quorum
      - would_stop_writes
    default: []
"""
