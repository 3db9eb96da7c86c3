# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_keys: saves and searches the history of the keys, and copies selected keys into the running cluster."""

from __future__ import annotations

import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._client.errors import EtcdError
from .._core.backup.snapshots import Snapshot
from .._core.keys import restore as rules
from .._core.refusals.refusal import KEYS_DIFFER, Check, Refusal, run_checks
from .._operations.backup.snapshot import take_snapshot
from .._operations.backup.snapshot_records import snapshot_data
from .._operations.backup.staging import give_to_owner, make_room, remove_abandoned
from .._operations.backup.verification import path_error, require_unchanged
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.unauthenticated import with_metrics
from .._operations.cluster.waiting import Clock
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
from .._operations.keys.restore import Writer, plan_writes
from .._operations.keys.selection import select_keys
from .._operations.keys.spool import read_records, read_writes
from .arguments import ACCEPT, CONNECTION, CONNECTION_TOGETHER, connection_of
from .results import Result, failure_result, run_module

Params = t.Mapping[str, t.Any]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "required": True, "choices": ["saved", "searched", "planned", "written"]},
            "path": {"type": "path"},
            "sha256": {"type": "str"},
            "patterns": {"type": "list", "elements": "str"},
            "revision": {"type": "int"},
            "source": {"type": "dict"},
            "managers": {"type": "dict", "default": {}},
            "quota": {"type": "int", "default": 0},
            "backup_revision": {"type": "int"},
            "wait_timeout": {"type": "float", "default": 120.0},
            "stall_timeout": {"type": "float", "default": 60.0},
            "src": {"type": "path"},
            "dest": {"type": "path"},
            "keep_staged": {"type": "bool", "default": False},
            "staging": {"type": "path"},
            "staging_size": {"type": "int"},
            **ACCEPT,
            **CONNECTION,
        },
        required_if=[
            ("state", "saved", ("dest",)),
            ("state", "searched", ("path",)),
            ("state", "planned", ("source",)),
            ("state", "written", ("path",)),
        ],
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, lambda: {"changed": False, **_run_operation(module.params, module.check_mode)})


def _run_operation(params: Params, check_mode: bool) -> Result:
    """Runs the operation that `state` names. With `staging_size`, only checks the space for an upload."""
    try:
        if params["staging_size"]:
            # The plan is a second file.
            make_room(params["staging"], 2 * params["staging_size"])
            return {}
        if params["state"] == "searched":
            return {"found": search_history(params["path"], params["patterns"] or (), params["revision"])}
        with EndpointPool(connection_of(params)) as pool:
            if params["state"] == "saved":
                return _stage_snapshot(params, pool)
            if params["state"] == "planned":
                return _plan_key_restore(params, pool)
            return _write_keys(params, pool, check_mode)
    except OSError as error:
        raise path_error(params["path"] or params["staging"], error) from error


def _stage_snapshot(params: Params, pool: EndpointPool) -> Result:
    """Saves a snapshot of the cluster in the file `staging`, from where the action plugin fetches it."""
    staging = params["staging"]
    remove_abandoned(staging)
    taken = take_snapshot(pool, staging, params["stall_timeout"], check_mode=False)
    if taken.refusal:
        raise Refused(taken.refusal)
    snapshot = t.cast(Snapshot, taken.snapshot)
    give_to_owner(staging, os.path.dirname(staging))
    return {"snapshot": snapshot_data(snapshot), "staged_size": snapshot.size, "warnings": list(taken.warnings)}


def _plan_key_restore(params: Params, pool: EndpointPool) -> Result:
    """Compares a backup's selected keys with the cluster, and saves the plan in the file `staging`.

    The keys are selected from the backup at `path`. Without `path`, `staging` must already hold them. Raises Refused.
    """
    staging = params["staging"]
    unmatched: list[str] = []
    managers = params["managers"]
    if params["path"]:
        remove_abandoned(staging)
        unmatched, managers = select_keys(params["path"], params["patterns"], staging, params["revision"])
    if params["sha256"]:
        require_unchanged(params["path"], params["sha256"], params["path"])
    warnings = list(_run_check(params, lambda: rules.check_patterns(unmatched)))
    keyspace = Keyspace(pool, params["wait_timeout"])
    cluster = with_metrics(pool, keyspace.cluster)
    warnings += _run_check(params, lambda: rules.check_source(rules.SourceBackup(**params["source"]), cluster))
    warnings += _run_check(params, lambda: rules.check_alarms(cluster))
    review = PlanReview(keyspace.read, managers)
    conflicts = ConflictSearch(keyspace, layout_of(managers))
    may_overwrite = KEYS_DIFFER in params["accept"]
    outcomes, size = plan_writes(keyspace, staging, f"{staging}.plan", may_overwrite, (conflicts, review))
    warnings += _run_check(params, review.check_containers)
    warnings += review.warnings()
    warnings += _run_check(params, lambda: rules.check_quota(cluster, size, params["quota"], keyspace.safe_revision))
    os.replace(f"{staging}.plan", staging)
    with open(staging, "rb") as plan:
        found = {"owned": list(review.owned()), "conflicts": conflicts.search(read_writes(plan))}
    return {"outcomes": outcomes, **found, "managers": managers, "warnings": [*warnings, *conflicts.warnings()]}


def _run_check(params: Params, check: Check) -> tuple[str, ...]:
    """Runs a check and returns its warnings. Raises Refused if it fails, unless the option `accept` overrides that."""
    verdict = run_checks([check], params["accept"])
    if isinstance(verdict, Refusal):
        raise Refused(verdict)
    return verdict


def _write_keys(params: Params, pool: EndpointPool, check_mode: bool) -> Result:
    """Writes the keys in the plan file `path` to etcd, then looks for those that are gone again or in conflict.

    A failure is returned in the result, together with the keys that were written before it.
    """
    if check_mode:
        with open(params["path"], "rb") as plan:
            return {"changed": any(read_writes(plan)), "outcomes": {}}
    keyspace = Keyspace(pool, params["wait_timeout"])
    writer = Writer(keyspace)
    result: Result = {}
    try:
        with open(params["path"], "rb") as plan:
            writer.write(read_writes(plan), params["backup_revision"])
            if rules.TOO_LARGE not in writer.tally.outcomes:
                result = _recheck(keyspace, pool.clock, plan, writer, params)
    except (Refused, EtcdError) as cause:
        result.update(failed=True, **failure_result(cause))
    return {**result, "changed": rules.has_writes(writer.tally.outcomes), "outcomes": writer.tally.outcomes}


def _recheck(keyspace: Keyspace, clock: Clock, plan: t.IO[bytes], writer: Writer, params: Params) -> Result:
    """Lets the clients react to the written keys, and returns what has become of the selected ones."""
    layout = layout_of(params["managers"])
    has_written = rules.has_writes(writer.tally.outcomes)
    if has_written:
        clock.sleep(settling_seconds(read_writes(plan)))
    for key in await_reservations(keyspace, clock, read_records(plan), layout, params["wait_timeout"]):
        writer.tally.add(rules.UNRESERVED, key)
    if has_written:
        count_gone(keyspace, read_writes(plan), layout, writer.tally)
    return {
        "conflicts": find_new_conflicts(keyspace, read_records(plan), layout),
        "has_stayed": has_any_stayed(keyspace, read_records(plan), writer.skipped),
    }
