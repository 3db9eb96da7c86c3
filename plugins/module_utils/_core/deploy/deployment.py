# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans a deployment from the state of the hosts and of the running cluster.

A cluster is bootstrapped only if no host has data and no member responds. If hosts have data but no member responds,
they are started and planning is repeated. If a cluster responds, each host's data is checked against it and
`convergence` plans the moves. Whether a cluster exists is always observed, never taken from a variable.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ..member.plan_warnings import untested_warnings
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise, in_order
from ..refusals.check_table import BLOCKING, PASSES, CheckResult
from ..refusals.member_data import stale_data
from ..refusals.preconditions import check_changeable
from ..refusals.quorum import endpoints_remedy, unhealthy_voters
from ..refusals.refusal import Refusal, run_checks
from ..state import versions
from ..state.hosts import DATA, NEW, Host, Overrides
from ..state.model import Cluster, Member, StatusError
from ..state.projection import project
from ..state.quorum import UNRESPONSIVE, Quorum, has_unreachable_live_voters, most_caught_up, quorum_of
from ..state.steps import ADD_LEARNER, MOVE_LEADER, Step
from .address_changes import explain_address_change, misplaced_learner_id, order_restarts
from .convergence import DesiredMember, plan_moves
from .host_checks import (
    check_cloned_data_dirs,
    check_data_ownership,
    check_data_present,
    check_data_readable,
    check_dirs_unchanged,
    check_interrupted_restore,
    check_single_cluster,
    check_unique_identities,
    host_names,
    stale_data_refusal,
)
from .move import RESTORE, START, Move
from .restarts import plan_restarts, unlisted_members, unlisted_remedy, with_binary_check_result
from .storage_version import (
    check_binary_against_cluster,
    check_binary_against_data,
    check_skipped_minor,
    offline_upgrade_warnings,
)
from .upgrade_checks import RequiredSnapshot, blocks_upgrade

# Host actions, in addition to those in `move`.
BOOTSTRAP = "bootstrap"
WIPE = "wipe"
TAKE_SNAPSHOT = "take_snapshot"


@dataclass(frozen=True)
class Deployment:
    """An ordered plan of changes to a cluster and its hosts.

    starts: the names of the stopped members with data, which are started first and in parallel.
    unlisted: the members that have no host in the inventory group, and are kept.
    is_complete: false if the rest can be planned only after the members in `starts` respond.
    release: the target etcd version, if any.
    snapshots: the raft snapshots to take before an upgrade.
    findings: the results of the checks.
    deferred: the names of the members whose moves are left out because they are outside the run's limit.
    """

    moves: tuple[Move, ...] = ()
    starts: tuple[str, ...] = ()
    unlisted: tuple[Member, ...] = ()
    is_complete: bool = True
    release: str = ""
    warnings: tuple[str, ...] = ()
    snapshots: tuple[RequiredSnapshot, ...] = ()
    findings: tuple[CheckResult, ...] = ()
    deferred: tuple[str, ...] = ()

    @property
    def sequence(self) -> tuple[Move, ...]:
        """The moves that run one at a time, after the parallel bootstrap, restore or start.

        Implied moves are omitted: etcd_member adds a member before its first start, and transfers leadership before a
        removal.
        """
        return tuple(
            move
            for move in self.moves
            if move.action not in (BOOTSTRAP, RESTORE, ADD_LEARNER, MOVE_LEADER)
            and not (move.action == START and move.name in self.starts)
        )


Verdict = t.Union[Deployment, Refusal]


def deploy(cluster: Cluster | None, hosts: t.Sequence[Host], overrides: Overrides) -> Verdict:
    """Plans the changes after which every host runs a voting member of one cluster.

    `cluster` is None if every endpoint refused the connection.
    """
    refusal = (
        check_unique_identities(hosts)
        or check_cloned_data_dirs(hosts)
        or check_dirs_unchanged(hosts, overrides)
        or check_interrupted_restore(cluster, hosts, overrides)
        or check_data_present(cluster, hosts, overrides)
        or check_single_cluster(cluster, hosts)
    )
    if refusal:
        return refusal
    if cluster is None:
        return _plan_offline(hosts)
    return _plan_online(_assume_down(cluster, overrides.rebuild), hosts, overrides)


def deploy_dual_scheme(cluster: Cluster | None, hosts: t.Sequence[Host], overrides: Overrides) -> Verdict:
    """Plans a deployment for members that temporarily serve HTTP and HTTPS on the same addresses."""
    warnings = run_checks((lambda: _check_dual_scheme_support(cluster),), overrides.accept)
    if isinstance(warnings, Refusal):
        return warnings
    verdict = deploy(cluster, hosts, overrides)
    if isinstance(verdict, Refusal):
        return verdict
    return replace(verdict, warnings=(*warnings, *verdict.warnings))


def _check_dual_scheme_support(cluster: Cluster | None) -> Refusal | None:
    """Refuses etcd versions that may reject HTTP on an address where they also serve HTTPS."""
    if cluster is None:
        return None
    rule = versions.MAY_REJECT_PLAINTEXT
    affected_versions = versions.affected(rule, cluster.versions)
    if not affected_versions:
        return None
    return Refusal(
        codes.VERSION_BUG,
        f"cannot serve both HTTP and HTTPS: on etcd {', '.join(affected_versions)} {rule.summary}",
        advise("Upgrade to {} or newer first ({}).", rule.fixed_versions, terms.upgrade()),
        before=quorum_of(cluster),
    )


# No member responds


def _plan_offline(hosts: t.Sequence[Host]) -> Verdict:
    """Plans a deployment while no member responds: a bootstrap if no host has data, and otherwise a start."""
    if all(host.data_dir.is_vacant for host in hosts):
        return _plan_bootstrap(hosts)
    return _plan_resume(hosts)


def _plan_bootstrap(hosts: t.Sequence[Host]) -> Verdict:
    """Plans a new cluster on hosts without data. Refuses if etcd already runs on a host with other data."""
    for host in hosts:
        if host.is_running and host.first_start is None:
            return stale_data_refusal(
                f"the etcd service on {host.name} is running with a data directory other than the configured one"
            )
    return Deployment(tuple(Move(BOOTSTRAP, 0, host.name, host.peer_urls) for host in hosts))


def _plan_resume(hosts: t.Sequence[Host]) -> Verdict:
    """Plans starting the stopped members of a cluster that does not respond. Refuses if there are none to start."""
    startable = _startable_hosts(hosts)
    stopped = [host for host in startable if not host.is_running]
    if stopped:
        verdict = _plan_start(stopped)
        if isinstance(verdict, Refusal):
            return verdict
        return replace(verdict, warnings=offline_upgrade_warnings(hosts))
    return check_data_readable(hosts) or Refusal(
        codes.NO_QUORUM,
        f"no member responds, although etcd is running on every host that has data ({host_names(startable)})",
        in_order(
            "Check the members' logs.",
            advise(
                "If the members listen on addresses that are not in the inventory, list them in {}.",
                terms.option("endpoints"),
            ),
            terms.IF_MEMBERS_ARE_LOST,
        ),
        before=Quorum(len(hosts), 0),
    )


def _plan_start(stopped: t.Sequence[Host]) -> Verdict:
    """Returns a partial plan that only starts these hosts. Refuses a binary that is incompatible with its data."""
    for host in stopped:
        refusal = with_binary_check_result(host, check_binary_against_data(host) or check_skipped_minor(host))
        if refusal:
            return refusal
    return Deployment(
        moves=tuple(Move(START, host.data_dir.member_id, host.name, host.peer_urls) for host in stopped),
        starts=tuple(host.name for host in stopped),
        is_complete=False,
    )


def _startable_hosts(hosts: t.Sequence[Host]) -> list[Host]:
    """Returns the hosts with data and, if none of them ever became ready, the other hosts of the same bootstrap."""
    with_data = [host for host in hosts if host.data_dir.state == DATA]
    first_starts = {host.first_start for host in with_data}
    if len(first_starts) != 1:
        return with_data
    first_start = first_starts.pop()
    if first_start is None or first_start.state != NEW:
        return with_data
    # This resumes an interrupted bootstrap. Each host still has its initial settings, and etcd derives the IDs only
    # from the peer URLs and the token, so the result is the same cluster.
    return [host for host in hosts if host in with_data or host.first_start == first_start]


# A cluster responds


def _plan_online(cluster: Cluster, hosts: t.Sequence[Host], overrides: Overrides) -> Verdict:
    """Plans the membership changes, wipes and restarts for a cluster that responds."""
    if not cluster.has_quorum:
        verdict = _plan_regain_quorum(cluster, hosts)
        if verdict:
            return verdict
    misplaced_ids = {host.name: misplaced_learner_id(cluster, host, hosts) for host in hosts}
    wipes = _hosts_to_wipe(cluster, hosts, overrides, misplaced_ids)
    if isinstance(wipes, Refusal):
        return wipes

    desired = _desired_members(cluster, hosts, overrides, wipes, misplaced_ids)
    planned = plan_moves(cluster, desired, overrides.remove_unlisted)
    findings = _join_check_results(planned, hosts)
    for move in planned:
        if move.refusal is not None:
            refusal = explain_address_change(cluster, hosts, move.refusal)
            return _explain_unlisted(cluster, hosts, refusal)._replace(findings=findings)

    restarts = _check_binaries(cluster, hosts, planned) or plan_restarts(cluster, hosts, planned, overrides)
    if isinstance(restarts, Refusal):
        return restarts._replace(findings=(*findings, *restarts.findings))
    first_moves, rolling_restart = order_restarts(cluster, planned, restarts)
    kept_unlisted = []
    if not overrides.remove_unlisted:
        kept_unlisted = [
            member for member in unlisted_members(cluster, hosts) if member.member_id not in misplaced_ids.values()
        ]
    return Deployment(
        moves=(*_with_wipes(first_moves, wipes), *rolling_restart),
        starts=tuple(move.name for move in planned if move.action == START and _has_started(cluster, move)),
        unlisted=tuple(kept_unlisted),
        warnings=untested_warnings((*cluster.versions, *(host.release for host in hosts))),
        findings=findings,
    )


def _hosts_to_wipe(
    cluster: Cluster, hosts: t.Sequence[Host], overrides: Overrides, misplaced_ids: t.Mapping[str, int]
) -> list[Host] | Refusal:
    """Returns the hosts whose data is deleted before they join. Refuses data that may be neither used nor deleted.

    `misplaced_ids` maps each host's name to the ID of its learner at a wrong address, or to 0.
    """
    wipes = []
    for host in hosts:
        refusal = check_data_ownership(cluster, host, overrides)
        if refusal:
            return refusal
        is_replaced = _needs_rebuild(cluster, host, overrides) or misplaced_ids[host.name]
        if stale_data(cluster, host) or is_replaced or _may_have_started(cluster, host):
            wipes.append(host)
    return wipes


def _desired_members(
    cluster: Cluster,
    hosts: t.Sequence[Host],
    overrides: Overrides,
    wipes: t.Sequence[Host],
    misplaced_ids: t.Mapping[str, int],
) -> tuple[DesiredMember, ...]:
    """Returns the member that each host should run. The hosts in `wipes` count as having no data."""
    is_log_clean = _is_log_clean(cluster, hosts)
    return tuple(
        DesiredMember(
            host.name,
            host.peer_urls,
            has_data=host.data_dir.state == DATA and host not in wipes,
            release=host.release,
            is_log_clean=is_log_clean,
            accept=overrides.accept & _ACCEPTABLE_JOIN_CODES,
            misplaced_id=misplaced_ids[host.name],
        )
        for host in hosts
    )


def _plan_regain_quorum(cluster: Cluster, hosts: t.Sequence[Host]) -> Verdict | None:
    """Plans starting stopped hosts of a cluster without quorum, before any data is classified as stale.

    Hosts in etcd's member list start first, and then the others with this cluster's data. Returns None if normal
    planning can continue.
    """
    with_data = [
        host for host in hosts if host.data_dir.state == DATA and host.data_dir.cluster_id == cluster.cluster_id
    ]
    listed = [host for host in with_data if cluster.member(host.data_dir.member_id)]
    if len(listed) == len(with_data) and not check_data_readable(hosts):
        return None
    stopped = [host for host in listed if not host.is_running]
    # If enough listed members respond, they only need to elect a leader.
    responding = sum(1 for voter in cluster.voters if cluster.status_of(voter.member_id))
    if not stopped and not Quorum(len(cluster.voters), responding).holds:
        # The member list may be outdated: an unlisted member may have joined since, and hold the newest data.
        stopped = [host for host in with_data if not host.is_running]
    if stopped:
        return _plan_start(stopped)
    return check_changeable(cluster)


# The acceptable codes for a joining member's version. Other codes are accepted when the change is applied.
_ACCEPTABLE_JOIN_CODES = frozenset((codes.VERSION_BUG, codes.RAFT_FILES_UNREAD))


def _is_log_clean(cluster: Cluster, hosts: t.Sequence[Host]) -> bool | None:
    """Returns whether the next minor version can read every member's raft files; None if unknown."""
    requirements = versions.UpgradeRequirements()
    oldest = versions.oldest_minor(cluster.versions)
    if oldest:
        major, minor = oldest
        requirements = versions.upgrade_requirements((major, minor + 1))
    files_by_id = {host.data_dir.member_id: host.raft_files for host in hosts}
    member_files = [files_by_id.get(member.member_id) for member in cluster.members]
    if any(files is not None and blocks_upgrade(requirements, files) for files in member_files):
        return False
    if any(files is None or files.reason for files in member_files):
        return None
    return True


def _join_check_results(planned: t.Sequence[Move], hosts: t.Sequence[Host]) -> tuple[CheckResult, ...]:
    """Returns the result of the version check for each joining host that has etcd installed."""
    releases = {host.name: host.release for host in hosts}
    results = []
    for move in planned:
        if move.action != ADD_LEARNER or not releases.get(move.name):
            continue
        check = f"joins with etcd {releases[move.name]}"
        if move.refusal:
            results.append(CheckResult(move.name, check, BLOCKING, move.refusal.code))
        else:
            results.append(CheckResult(move.name, check, PASSES, ""))
    return tuple(results)


def _assume_down(cluster: Cluster, name: str) -> Cluster:
    """Returns the cluster with the named voting member down and not leading, so that a plan replaces the member."""
    down_ids = {voter.member_id for voter in cluster.voters if name and voter.name == name}
    if cluster.leader_id in down_ids:
        successor = most_caught_up(cluster, tuple(voter for voter in cluster.voters if voter.member_id not in down_ids))
        if successor:
            cluster = project(cluster, Step(MOVE_LEADER, successor.member_id))
    return replace(
        cluster,
        statuses=tuple(status for status in cluster.statuses if status.member_id not in down_ids),
        status_errors=(
            *cluster.status_errors,
            *(StatusError(member_id, "", "is to be replaced") for member_id in sorted(down_ids)),
        ),
    )


def _needs_rebuild(cluster: Cluster, host: Host, overrides: Overrides) -> bool:
    """Returns whether the user asked to rebuild this host, and its data still belongs to a voting member."""
    member = cluster.member(host.data_dir.member_id)
    return host.name == overrides.rebuild and member is not None and member.is_voter


def _may_have_started(cluster: Cluster, host: Host) -> bool:
    """Returns whether an empty host's learner, which is down, may have written data since the host was inspected.

    The plan replaces such a learner, so the host must be wiped.
    """
    if host.first_start is None or not host.data_dir.is_vacant:
        return False
    # systemd retries a failed first start, which can succeed after the inspection.
    return any(learner.name == host.name and not cluster.status_of(learner.member_id) for learner in cluster.learners)


def _explain_unlisted(cluster: Cluster, hosts: t.Sequence[Host], refusal: Refusal) -> Refusal:
    """Replaces the next step of a would_lose_quorum refusal if dead members outside the group are the cause."""
    outside_group = unlisted_members(cluster, hosts)
    down = [
        voter for voter, problem in unhealthy_voters(cluster) if problem.kind == UNRESPONSIVE and voter in outside_group
    ]
    may_be_running = has_unreachable_live_voters(cluster) or endpoints_remedy(cluster, down)
    if refusal.code != codes.WOULD_LOSE_QUORUM or not down or may_be_running:
        return refusal
    return refusal._replace(next_step=unlisted_remedy(down))


def _has_started(cluster: Cluster, move: Move) -> bool:
    """Returns whether the member that a move applies to exists, and has started at least once."""
    member = cluster.member(move.member_id)
    return member is not None and member.is_started


def _check_binaries(cluster: Cluster, hosts: t.Sequence[Host], planned: t.Sequence[Move]) -> Refusal | None:
    """Refuses to start a host whose binary is incompatible with its data."""
    starting = {move.name for move in planned if move.action == START}
    for host in hosts:
        if host.name in starting and not host.is_running and host.data_dir.state == DATA:
            refusal = check_binary_against_cluster(cluster, host) or check_skipped_minor(host, cluster.statuses)
            if refusal:
                return with_binary_check_result(host, refusal)
    return None


def _with_wipes(planned: t.Sequence[Move], wipes: t.Sequence[Host]) -> t.Iterator[Move]:
    """Yields the planned moves, with each host's wipe directly before the first move that needs it to be empty."""
    not_yet_wiped = {host.name: host for host in wipes}
    for move in planned:
        if move.action in (ADD_LEARNER, START) and move.name in not_yet_wiped:
            host = not_yet_wiped.pop(move.name)
            yield Move(WIPE, 0, host.name, host.peer_urls)
        yield move
