# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every refusal and error code has an integration test with the mark `follows`, which does what its next step says."""

from __future__ import annotations

import ast
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import PUBLIC_CODES
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import CODES

ROOT = Path(__file__).resolve().parents[2]
ALL = {*CODES, *PUBLIC_CODES}
SOURCES = [path.read_text() for path in (ROOT / "tests" / "integration").rglob("test_*.py")]
MARKS = [
    node
    for source in SOURCES
    if "follows(" in source
    for node in ast.walk(ast.parse(source))
    if isinstance(node, ast.Call) and ast.unparse(node.func).endswith("follows")
]
SCENARIOS = {"untrusted_certificate": "role_given"}
# It needs members whose member lists disagree, and a leader that cannot be queried. Only unit tests cause it.
NOT_CAUSED = {"not_a_learner"}

# No playbook returns these for another tool's cluster.
NOT_ON_FOREIGN = """
    below_min_fault_tolerance invalid_peer_url peer_url_unreachable not_a_voter user_not_found role_not_found
    data_in_use revision_too_large transport_unavailable address_unusable data_dir_changed wal_dir_changed
    untrusted_certificate ca_lost would_lock_out_clients v2_requests_in_log
    members_not_stored member_marked_removed raft_files_unread preflight_failed rollback_failed rollback_unsafe
    uninstall_unconfirmed cluster_name_mismatch ca_stale root_password_lost client_failed variables_not_loaded
    data_too_old prefixes_not_enforced
"""
# These can occur there, but only a module or a managed cluster tests their advice.
NOT_TESTED_ON_FOREIGN = """
    last_member remove_unhealthy_first learner_not_started learner_not_live learner_not_ready learner_stalled
    not_a_learner cluster_unsettled peer_url_in_use member_not_found version_unsupported version_bug
    downgrade_in_progress lease_lost masked_result quota_unknown survivor_behind rehearsal_failed too_little_room
    permission_denied not_etcd server_error needs_all_hosts v2_keys disk_full disk_read_only disk_error
    play_unsupported ansible_unsupported python_unsupported member_may_remain ambiguous_name
    invalid_variable inventory_differs binary_unavailable strategy_unsupported verification_failed job_failed
    encryption_failed identity_unusable wal_incomplete wal_mismatch entry_not_committed
    already_restored quota_exceeded keys_differ no_keys_selected other_cluster_backup
    would_be_garbage_collected deletion_in_progress misspelled_variable replay_differs
    ambiguous_source later_writes_exist offsite_unusable allocation_conflict unmatched_pattern would_not_start
"""


def followed(marks):
    return {argument.value for mark in marks for argument in mark.args}


def test_every_code_is_followed():
    assert followed(MARKS) | set(SCENARIOS) == ALL - NOT_CAUSED
    for code, scenario in SCENARIOS.items():
        assert code in (ROOT / "molecule" / scenario / "converge.yml").read_text()


def test_every_code_is_followed_on_a_foreign_cluster_or_is_listed():
    on_foreign = followed(mark for mark in MARKS if mark.keywords)
    assert ALL - on_foreign == {*NOT_ON_FOREIGN.split(), *NOT_TESTED_ON_FOREIGN.split()}
