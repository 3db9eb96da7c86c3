# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves and searches the history of the keys, and copies selected keys into the running cluster."""

from __future__ import annotations

import os
import typing as t

from .._client.errors import EtcdError
from .._core.backup.snapshots import Snapshot
from .._core.keys import restore as rules
from .._core.records.keys import WrittenKeys
from .._core.refusals.refusal import KEYS_DIFFER, Check, Refusal, run_checks
from .._operations.backup.snapshot import take_snapshot
from .._operations.backup.snapshot_records import snapshot_data
from .._operations.backup.staging import give_to_owner, remove_abandoned
from .._operations.backup.verification import require_unchanged
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.unauthenticated import with_metrics
from .._operations.keys.conflicts import ConflictSearch
from .._operations.keys.history import search_history
from .._operations.keys.keyspace import Keyspace
from .._operations.keys.kubernetes import PlanReview, layout_of
from .._operations.keys.recheck import (
    await_reservations,
    count_gone,
    find_new_conflicts,
    has_any_stayed,
    settling_seconds,
)
from .._operations.keys.restore import LeasedKeys, Writer, plan_writes
from .._operations.keys.selection import select_keys
from .._operations.keys.spool import read_records, read_writes
from .connection import connection_of
from .failures import failure_result
from .results import Outcome
from .transfers import refusing_os_errors

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions
    from .._core.records.keys import ConflictData, KeyHistoryData, Outcomes, OwnedData
    from .._core.records.snapshots import SnapshotData
    from .._operations.cluster.waiting import Clock
    from .._operations.keys.kubernetes import Managers


class Saved(Outcome):
    snapshot: SnapshotData
    # The size of the file to fetch.
    staged_size: int


class SearchedHistory(Outcome):
    found: KeyHistoryData


class Planned(Outcome):
    outcomes: Outcomes
    owned: list[OwnedData]
    conflicts: list[ConflictData]
    # The keys with a lease that the plan creates, in hexadecimal.
    leased: list[str]
    # As in KeyPlan.
    managers: Managers


class _Recheck(t.TypedDict, total=False):
    conflicts: list[ConflictData]
    # Whether the cluster has at least one selected key as in the source.
    has_stayed: bool


class Written(Outcome, WrittenKeys, _Recheck):
    """The result of `write`. The keys are not checked again in check mode, or after a write has failed."""


def save(connection: ConnectionOptions, staging: str, stall_timeout: float = 60.0) -> Saved:
    """Saves a snapshot of the cluster in the temporary file `staging`, from where the controller fetches it."""
    with refusing_os_errors(staging), EndpointPool(connection_of(connection)) as pool:
        remove_abandoned(staging)
        taken = take_snapshot(pool, staging, stall_timeout, check_mode=False)
        if taken.refusal:
            raise Refused(taken.refusal)
        give_to_owner(staging, os.path.dirname(staging))
    snapshot = t.cast(Snapshot, taken.snapshot)
    described = t.cast("SnapshotData", snapshot_data(snapshot))
    return {"snapshot": described, "staged_size": snapshot.size, "warnings": list(taken.warnings)}


def search(path: str, patterns: t.Sequence[str] = (), revision: int | None = None) -> SearchedHistory:
    """Finds the deletions in a database's own history, and the writes to the keys that match `patterns`."""
    with refusing_os_errors(path):
        return {"found": search_history(path, patterns, revision)}


def plan(
    connection: ConnectionOptions,
    staging: str,
    source: t.Mapping[str, t.Any],
    *,
    path: str = "",
    sha256: str = "",
    patterns: t.Sequence[str] = (),
    revision: int | None = None,
    managers: Managers | None = None,
    released: t.Sequence[str] = (),
    quota: int = 0,
    accept: t.Sequence[str] = (),
    wait_timeout: float = 120.0,
) -> Planned:
    """Compares a backup's selected keys with the cluster, and saves the necessary writes in the file `staging`.

    `source` has the fields of SourceBackup. The keys are selected from the database at `path`, as of `revision` or else
    its last one. Without `path`, `staging` must already hold them, and the caller passes their `managers`. `quota` is
    for a member that does not report its own. The `released` keys, from `leased` of an earlier plan, are left out.
    """
    unmatched: list[str] = []
    managers = managers or {}
    with refusing_os_errors(path or staging), EndpointPool(connection_of(connection)) as pool:
        if path:
            remove_abandoned(staging)
            unmatched, managers = select_keys(path, patterns, staging, revision)
        if sha256:
            require_unchanged(path, sha256, path)
        warnings = list(_run_check(accept, lambda: rules.check_patterns(unmatched, accept)))
        keyspace = Keyspace(pool, wait_timeout)
        cluster = with_metrics(pool, keyspace.cluster)
        warnings += _run_check(accept, lambda: rules.check_source(rules.SourceBackup(**source), cluster, accept))
        warnings += _run_check(accept, lambda: rules.check_alarms(cluster))
        review = PlanReview(keyspace.read, managers)
        conflicts = ConflictSearch(keyspace, layout_of(managers))
        leased = LeasedKeys(released)
        reviews = (leased, conflicts, review)
        outcomes, size = plan_writes(keyspace, staging, f"{staging}.plan", KEYS_DIFFER in accept, reviews)
        warnings += _run_check(accept, lambda: review.check_containers(accept))
        warnings += review.warnings()
        warnings += _run_check(accept, lambda: rules.check_quota(cluster, size, quota, keyspace.safe_revision))
        os.replace(f"{staging}.plan", staging)
        with open(staging, "rb") as file:
            return {
                "outcomes": outcomes,
                "owned": list(review.owned()),
                "conflicts": conflicts.search(read_writes(file)),
                "leased": leased.creates,
                "managers": managers,
                "warnings": [*warnings, *conflicts.warnings()],
            }


def write(
    connection: ConnectionOptions,
    path: str,
    *,
    managers: Managers | None = None,
    backup_revision: int | None = None,
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> Written:
    """Writes the keys in the plan file `path` to etcd, then looks for those that are gone again or in conflict.

    No value later than `backup_revision` is overwritten. `wait_timeout` limits the retries of a request, and how late
    Kubernetes may reserve a port or address. A failure is returned together with the keys that were written before it.
    """
    with refusing_os_errors(path), EndpointPool(connection_of(connection)) as pool, open(path, "rb") as file:
        if check_mode:
            return {"changed": any(read_writes(file)), "outcomes": {}}
        keyspace = Keyspace(pool, wait_timeout)
        writer = Writer(keyspace)
        recheck: _Recheck = {}
        failure: Outcome = {}
        try:
            writer.write(read_writes(file), backup_revision)
            if rules.TOO_LARGE not in writer.tally.outcomes:
                recheck = _recheck(keyspace, pool.clock, file, writer, managers or {}, wait_timeout)
        except (Refused, EtcdError) as cause:
            failure = {"failed": True, **failure_result(cause)}
    outcomes = writer.tally.outcomes
    return {**recheck, **failure, "changed": rules.has_writes(outcomes), "outcomes": outcomes}


def _run_check(accept: t.Sequence[str], check: Check) -> tuple[str, ...]:
    """Runs a check and returns its warnings. Raises Refused if it fails, unless `accept` has its code."""
    verdict = run_checks([check], accept)
    if isinstance(verdict, Refusal):
        raise Refused(verdict)
    return verdict


def _recheck(
    keyspace: Keyspace, clock: Clock, file: t.IO[bytes], writer: Writer, managers: Managers, wait_timeout: float
) -> _Recheck:
    """Lets the clients react to the written keys, and returns what has become of those in the plan `file`."""
    layout = layout_of(managers)
    has_written = rules.has_writes(writer.tally.outcomes)
    if has_written:
        clock.sleep(settling_seconds(read_writes(file)))
    for key in await_reservations(keyspace, clock, read_records(file), layout, wait_timeout):
        writer.tally.add(rules.UNRESERVED, key)
    if has_written:
        count_gone(keyspace, read_writes(file), layout, writer.tally)
    return {
        "conflicts": find_new_conflicts(keyspace, read_records(file), layout),
        "has_stayed": has_any_stayed(keyspace, read_records(file), writer.skipped),
    }
