# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_member: adds, promotes, updates or removes a member."""

from __future__ import annotations

import typing as t
from functools import partial

from .._core.member.join import needs_start
from .._core.member.plan import ABSENT, PRESENT, PROMOTED, Goal
from .._core.output.masking import join_settings_check
from .._core.output.report import joining_data
from .._core.records.cluster import JoinSettings
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.member.apply import apply
from .connection import connection_of
from .identity_options import identity_of, require_valid_name
from .outcome import MemberOutcome, outcome_data

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions
    from .._core.state.hosts import Host


class MemberResult(MemberOutcome, JoinSettings, total=False):
    """The result of etcd_member."""

    # Only with data_dir.
    needs_start: bool


def ensure_member(
    *,
    connection: ConnectionOptions,
    state: str = PRESENT,
    name: str = "",
    peer_urls: t.Sequence[str] | None = None,
    member_id: str | None = None,
    data_dir: str = "",
    wal_dir: str = "",
    learner: bool = True,
    move_leader: bool = True,
    release: str = "",
    min_fault_tolerance: int = 0,
    accept: t.Sequence[str] = (),
    wait_timeout: float = 120.0,
    stall_timeout: float = 60.0,
    is_interim: bool = False,
    masked: t.Sequence[str] = (),
    check_mode: bool = False,
) -> MemberResult:
    """Adds, promotes, updates or removes a member. Raises Refused, ApplyFailed, EtcdError, InvalidEndpoint.

    peer_urls, member_id: an empty value is refused, because ignoring it could select another member.
    is_interim: the caller will make further membership changes after this one.
    masked: the passwords that Ansible masks in the result. A new member is refused if its settings contain one.
    """
    identity = identity_of(name, peer_urls, member_id)
    if state == PRESENT:
        require_valid_name(identity.name)
    goal = Goal(
        state=state,
        identity=identity,
        learner=learner,
        move_leader=move_leader,
        min_fault_tolerance=min_fault_tolerance,
        accept=frozenset(accept),
        release=release,
        assumes_join=check_mode and state == PROMOTED,
        check_result=join_settings_check(identity, masked) if state == PRESENT and masked else None,
        is_interim=is_interim,
    )
    inspection = _host_inspection(identity.name, data_dir, wal_dir) if data_dir and state != ABSENT else None
    with EndpointPool(connection_of(connection)) as pool:
        outcome = apply(
            pool,
            goal,
            wait_timeout=wait_timeout,
            stall_timeout=stall_timeout,
            check_mode=check_mode,
            inspect_host=inspection,
        )
    settings = joining_data(outcome.after, outcome.target, identity.name)
    result = t.cast(MemberResult, {**outcome_data(outcome, check_mode), **settings})
    if outcome.host is not None and outcome.target is not None:
        result["needs_start"] = needs_start(outcome.after, outcome.target, is_data_in_use=outcome.host.is_running)
    return result


def _host_inspection(name: str, data_dir: str, wal_dir: str) -> t.Callable[[], Host]:
    # Imported lazily: each import slows down every task.
    from .._operations.member.local_host import inspect_host  # pylint: disable=import-outside-toplevel

    return partial(inspect_host, name, data_dir, wal_dir)
