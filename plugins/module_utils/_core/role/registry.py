# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The functions that tasks call by name: values with the lookup role_value, checks with the action role_check."""

from __future__ import annotations

import typing as t

from . import (
    addresses,
    adoption,
    certificates,
    changes,
    client_checks,
    clients,
    cluster_checks,
    deployment,
    duplicates,
    files,
    group,
    host_checks,
    installation,
    pending,
    removal,
    requests,
    rotation,
    sequence,
    summary,
)
from .context import Context

Rule = t.Callable[[Context], t.Any]


def _by_name(*rules: Rule) -> dict[str, Rule]:
    return {rule.__name__: rule for rule in rules}


VALUES = _by_name(
    addresses.member_host_names,
    addresses.selected_address,
    adoption.ca_imports,
    adoption.keeps_certificates,
    adoption.saved_variables,
    certificates.certificate_requests,
    certificates.handshakes,
    certificates.host_file_checks,
    certificates.keys_to_encrypt,
    certificates.renewal_handshakes,
    certificates.required_certificates,
    certificates.staged_certificate_checks,
    certificates.vaulted_keys,
    changes.history,
    client_checks.client_findings,
    client_checks.client_notes,
    clients.certificates_to_issue,
    clients.client_accounts,
    clients.client_password,
    clients.client_plan_steps,
    clients.client_request,
    clients.client_targets,
    clients.client_updates,
    clients.has_clients,
    deployment.can_plan_first,
    deployment.deployment_steps,
    deployment.final_steps,
    deployment.host_work,
    deployment.is_undisturbed,
    deployment.plan_is_current,
    duplicates.cluster_status,
    files.backup_config,
    files.extra_environment,
    files.inspected_directories,
    files.inspected_files,
    files.obsolete_files,
    files.preflight_options,
    files.process_marks,
    files.staged_binaries,
    files.staged_files,
    files.staged_keys,
    group.cleanup,
    group.connection,
    group.group,
    group.host_results,
    group.local_connection,
    group.query_host,
    host_checks.dependent_findings,
    installation.archive,
    installation.hold_command,
    installation.releases,
    pending.backup_schedule,
    pending.has_dependents,
    pending.pending,
    pending.phases,
    pending.preparation,
    removal.leaving_member,
    requests.migration_options,
    requests.plan_request,
    requests.planned_hosts,
    requests.recovery_hosts,
    requests.survivor,
    rotation.rotation_steps,
    rotation.rotation_text,
    sequence.moves,
    summary.needs_final_state,
)
CHECKS = _by_name(
    addresses.selectable_address,
    adoption.adoptable_group,
    client_checks.client_preflight,
    client_checks.connected_clients,
    client_checks.inspected_clients,
    client_checks.reachable_clients,
    client_checks.updated_clients,
    cluster_checks.healthy_voters,
    cluster_checks.monitoring_targets,
    cluster_checks.plan_scope,
    cluster_checks.preflight,
    cluster_checks.reachable_hosts,
    cluster_checks.removed_member,
    cluster_checks.started_members,
    cluster_checks.tls_options,
    host_checks.binary_version,
    host_checks.download_failure,
    host_checks.host_preflight,
    host_checks.recovery_space,
    host_checks.restore_space,
    host_checks.restored_data,
    host_checks.unpacking_space,
)
