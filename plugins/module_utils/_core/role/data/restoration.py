# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan and summary of a restore or recovery, as they concern the data, the root password and the clients."""

from __future__ import annotations

import typing as t

from ...backup import recovery, restore_password
from ...deploy.authentication import check_new_root_password
from ...output.lines import table, wrap
from ...records.cluster import Membership, PlanData
from ...records.disposal import Disposal
from ...records.snapshots import DirectoryData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, Text, advise, wording
from ...refusals.failure import CLIENT_FAILED, VERIFICATION_FAILED, Failure
from ...refusals.refusal import Refusal
from ..clients.clients import client_targets, inspected_targets
from ..clients.root_password import is_reset_confirmed
from ..install.files import recovery_marker
from ..report import drift_findings
from ..run.state import Run
from ..tls.certificates import planned_certificates
from .disposal import DataByHost, decided_disposal

_DISABLED = "Authentication is disabled, as in the restored data, so every client has full access."
_USERS_NEEDED = (
    "The new cluster has authentication, with etcd_cluster_root_password, although the restored data had none. Clients "
    "that are not in etcd_cluster_clients are locked out until they have a user (etcd_user and etcd_role)."
)
_LABELS = ("", "Time", "Cluster", "Revision", "Keys", "Authentication")


class Column(t.NamedTuple):
    """A column of the table that compares a snapshot with the data that it replaces. None means unknown."""

    title: str
    time: str | None
    cluster_id: str | None
    revision: int | None
    keys: int | None
    authentication: bool | None

    @property
    def cells(self) -> list[str]:
        authentication = None
        if self.authentication is not None:
            authentication = "enabled" if self.authentication else "disabled"
        values = (self.title, self.time, self.cluster_id, self.revision, self.keys, authentication)
        return ["unknown" if value is None else str(value) for value in values]


def newest_host(data_by_host: DataByHost) -> str:
    """Returns the host whose data has the highest revision, or an empty string if no host has data."""
    with_data = [host for host, data in data_by_host.items() if data["directories"]]
    return max(with_data, key=lambda host: data_by_host[host]["revision"] or 0, default="")


def comparison_text(run: Run, replaced: Column | None) -> str:
    """Returns a table that describes the snapshot, beside the data that it replaces if there is any."""
    file = run.snapshot["snapshot"]
    contents = run.snapshot_contents
    snapshot = Column(
        "Snapshot",
        contents["time"],
        file["cluster_id"],
        file["revision"],
        contents["key_count"],
        file["authentication"],
    )
    columns = [_LABELS, snapshot.cells]
    if replaced:
        columns.append(replaced.cells)
    return "\n".join(["", *table(zip(*columns)), run.snapshot_contents["notes"]])


def replaces_password(run: Run) -> bool | Refusal:
    """Returns whether a restore replaces the snapshot's root password with etcd_cluster_root_password.

    Returns a refusal instead if the role would be unable to log in to the restored cluster, or to set that password.
    """
    verdict = restore_password.replaces_password(run.snapshot_contents["root_login"], is_reset_confirmed(run))
    if verdict is not True:
        return verdict
    return check_new_root_password(run.root_password) or True


def access_text(run: Run) -> str:
    """Returns the plan's notes on what a restore does to the root password and the clients."""
    reloaded = [target["label"] for target in client_targets(run) if target["reload_command"] or target["manifest"]]
    lines = []
    if run.snapshot_contents["root_login"] == restore_password.DISABLED:
        lines += wrap(_USERS_NEEDED)
    elif replaces_password(run) is True:
        lines += wrap("The snapshot's root password is replaced with etcd_cluster_root_password.")
    if run.snapshot_contents["root_login"] == restore_password.UNVERIFIABLE:
        lines += wrap("This controller cannot verify the root password. The hosts do so before any data is replaced.")
    if reloaded:
        lines += wrap(f"These clients are reloaded: {', '.join(reloaded)}.")
    return "".join(f"{line}\n" for line in lines)


def survivor_access_text(run: Run, survivor: DirectoryData) -> str:
    """Returns the note for check mode, which makes no snapshot, if a recovery will enable authentication."""
    if not run.root_password or survivor["auth_enabled"]:
        return ""
    return "".join(f"{line}\n" for line in wrap(_USERS_NEEDED))


def check_api_servers(run: Run) -> Refusal | None:
    """Refuses to enable authentication under the Kubernetes API servers of another tool, which get no user."""
    has_api_servers = any(
        host.desired["is_foreign"] and host.options["instance"]["api_servers"] for host in run.everywhere
    )
    is_enabling = run.snapshot_contents["root_login"] == restore_password.DISABLED
    if not (has_api_servers and is_enabling) or codes.WOULD_LOCK_OUT_CLIENTS in run.options["accept"]:
        return None
    return Refusal(
        codes.WOULD_LOCK_OUT_CLIENTS,
        "etcd_cluster_root_password would enable authentication in the restored data, and lock out the API servers",
        advise(
            "Unset that variable. Or use {}, and then create their user.", terms.accept(codes.WOULD_LOCK_OUT_CLIENTS)
        ),
    )


def is_interrupted(run: Run) -> bool:
    """Returns whether an earlier `recover` or `restore` has begun to replace the data, and has not finished."""
    marked = [host for host in run.everywhere if host.observed["files"][recovery_marker(host)]]
    # A restore may create its cluster on empty hosts.
    return any(host.observed["set_aside"] or run.operation.restores_file for host in marked)


def _needs_deployment(run: Run) -> bool:
    """Returns whether a running member needs new certificates, so that only `deploy` can finish the recovery."""
    # A member got its certificates when it started. Any that are due now belong to a deployment.
    return any(planned_certificates(host)["due"] for host in run.everywhere if host.observed["host"]["running"])


def is_resumed(run: Run) -> bool:
    """Returns whether this run finishes a `recover` that was interrupted after it had replaced the data."""
    if run.desired["read_only"] or run.recovery["action"] == recovery.RECOVER:
        return False
    return is_interrupted(run) and not _needs_deployment(run)


def remaining_work_text(run: Run) -> str:
    """Returns how to finish an interrupted recovery, for a plan that replaces no data. Empty if there is none."""
    if not is_interrupted(run):
        return ""
    finisher = "quorum.etcd.deploy" if _needs_deployment(run) else "A run with etcd_cluster_recover_from"
    return f"A recovery was interrupted. {finisher} finishes it: the files, the clients and the timers."


def plan_without_moves(run: Run, membership: Membership) -> PlanData:
    """Returns a plan that changes nothing, in the format of cluster_plan.

    `membership` has no members if none has started yet. The hosts of the group are then all members.
    """
    members = membership.get("members", [])
    return {
        "changed": False, "complete": True, "text": "", "initial_cluster": "",
        "plan": [], "sequence": [], "bootstrap": [], "start": [], "restart": [], "restore": [],
        "upgrade": [], "downgrade": [], "deferred": [], "snapshots": [],
        "cluster_id": membership.get("cluster_id"),
        "quorum": membership.get("quorum"),
        "leader": membership.get("leader"),
        "members": members,
        "healthy": all(member["healthy"] for member in members),
        "connected": [member["name"] for member in members if member["healthy"]],
        "unlisted": [member for member in members if member["name"] not in run.host_of],
    }  # fmt: skip


def access_failure(run: Run) -> Failure | None:
    """Returns a failure that names each client that cannot read the restored data, or None if there is none."""
    failed = [(target, state) for target, state in inspected_targets(run) if state.get("access_problem")]
    if not failed:
        return None
    lines = (
        f"The data is restored, but the client {target['label']} cannot read it: {state['access_problem']}"
        for target, state in failed
    )
    places = ", ".join(dict.fromkeys(target["dest"] for target, _state in failed))
    step = (
        f"Check its network, and its files in {places}. If it has no etcd user, give it prefixes in "
        "etcd_cluster_clients, or create the user (etcd_user). Then run the playbook again."
    )
    return Failure(CLIENT_FAILED, ".\n".join(lines), step)


def authentication_failure(run: Run) -> Failure | None:
    """Returns a failure if a comparison has found authentication disabled, although the inventory has a root password.

    That happens if an earlier run has restored the data without that password.
    """
    step = drift_findings.enabling_step(run)
    if not step:
        return None
    return Failure(VERIFICATION_FAILED, "the data is already restored, but authentication is disabled", step)


def authentication_steps(run: Run) -> t.Iterator[str]:
    """Yields advice for the summary if a restore has enabled authentication, or has lost it for lack of a password."""
    if not run.restored or run.restored["authentication"]:
        return
    if run.restored["root_password_replaced"]:
        yield _USERS_NEEDED
    elif _had_authentication(decided_disposal(run)):
        step: Text = "Enable it again with the tool that manages the cluster."
        if not run.desired["is_foreign"]:
            deploy = terms.playbook("deploy", accept=f"{codes.WOULD_LOCK_OUT_CLIENTS},{codes.ROOT_PASSWORD_UNKNOWN}")
            step = advise("To enable it again, set etcd_cluster_root_password and run {}.", deploy)
        yield f"{_DISABLED} {wording(step, PLAYBOOK)}"


def _had_authentication(disposal: Disposal) -> bool:
    return any(data["authentication"] for data in disposal["found"].values())
