# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore or recovery plans and reports about the data, the root password and the clients."""

from __future__ import annotations

import typing as t

from ...backup import recovery, restore_password
from ...output.lines import table, wrap
from ...records.cluster import Membership, PlanData
from ...records.disposal import Disposal
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, advise, wording
from ...refusals.failure import CLIENT_FAILED, Failure
from ...refusals.refusal import Refusal
from ..clients.clients import client_targets, inspected
from ..clients.root_password import is_reset_confirmed
from ..install.files import recovery_marker
from ..report import drift_findings
from ..run.state import Run
from ..tls.certificates import planned_certificates
from .disposal import Found, planned

_DISABLED = "Authentication is disabled, as in the restored data, so every client has full access."
_LABELS = ("", "Time", "Cluster", "Revision", "Keys", "Authentication")


class Column(t.NamedTuple):
    """None is unknown."""

    title: str
    time: str | None
    cluster_id: str | None
    revision: int | None
    keys: int | None
    authentication: bool | None

    @property
    def cells(self) -> list[str]:
        state = None if self.authentication is None else "enabled" if self.authentication else "disabled"
        return ["unknown" if value is None else str(value) for value in (*self[:-1], state)]


def newest_host(found: Found) -> str:
    """The host whose data stands for all that is replaced. Empty if none has any."""
    with_data = [host for host, data in found.items() if data["directories"]]
    return max(with_data, key=lambda host: found[host]["revision"] or 0, default="")


def comparison_text(run: Run, replaced: Column | None) -> str:
    file, contents = run.snapshot["snapshot"], run.snapshot_contents
    snapshot = Column(
        "Snapshot",
        contents["time"],
        file["cluster_id"],
        file["revision"],
        contents["key_count"],
        file["authentication"],
    )
    columns = [_LABELS, snapshot.cells, *([replaced.cells] if replaced else [])]
    return "\n".join(["", *table(zip(*columns)), run.snapshot_contents["notes"]])


def replaces_password(run: Run) -> bool | Refusal:
    return restore_password.replaces_password(run.snapshot_contents["root_login"], is_reset_confirmed(run))


def access_text(run: Run) -> str:
    """For the plan."""
    reloaded = [one["label"] for one in client_targets(run) if one["reload_command"] or one["manifest"]]
    is_unverified = run.snapshot_contents["root_login"] == restore_password.UNVERIFIABLE
    notes = (
        (replaces_password(run) is True, "The snapshot's root password is replaced with etcd_cluster_root_password."),
        (
            is_unverified,
            "This controller cannot verify the root password. The hosts do so before any data is replaced.",
        ),
        (reloaded, f"These clients are reloaded: {', '.join(reloaded)}."),
    )
    return "".join(f"{line}\n" for applies, text in notes if applies for line in wrap(text))


def _is_interrupted(run: Run) -> bool:
    return any(one.observed["files"][recovery_marker(one)] and one.observed["set_aside"] for one in run.everywhere)


def _needs_deployment(run: Run) -> bool:
    """A member got its certificates when it started. Any that are due now belong to a deployment."""
    return any(planned_certificates(one)["due"] for one in run.everywhere if one.observed["host"]["running"])


def is_resumed(run: Run) -> bool:
    """Whether this run finishes a `recover` that was interrupted after it had replaced the data."""
    if run.desired["read_only"] or run.recovery["action"] == recovery.RECOVER:
        return False
    return _is_interrupted(run) and not _needs_deployment(run)


def remaining_work_text(run: Run) -> str:
    """For the plan of a run that replaces no data. Empty if no recovery was interrupted."""
    if not _is_interrupted(run):
        return ""
    finisher = "quorum.etcd.deploy" if _needs_deployment(run) else "A run with etcd_cluster_recover_from"
    return f"A recovery was interrupted. {finisher} finishes it: the files, the clients and the timers."


def plan_without_moves(run: Run, found: Membership) -> PlanData:
    """`found` has no members if none has started yet. The hosts of the group are then all members."""
    members = found.get("members", [])
    return {
        "changed": False, "complete": True, "text": "", "initial_cluster": "",
        "plan": [], "sequence": [], "bootstrap": [], "start": [], "restart": [], "restore": [],
        "upgrade": [], "downgrade": [], "deferred": [], "snapshots": [],
        "cluster_id": found.get("cluster_id"),
        "quorum": found.get("quorum"),
        "members": members,
        "healthy": all(member["healthy"] for member in members),
        "connected": [member["name"] for member in members if member["healthy"]],
        "unlisted": [member for member in members if member["name"] not in run.host_of],
    }  # fmt: skip


def access_failure(run: Run) -> Failure | None:
    failed = [(target, state) for target, state in inspected(run) if state.get("access_problem")]
    if not failed:
        return None
    lines = (
        f"The data is restored, but the client {target['label']} cannot read it: {state['access_problem']}"
        for target, state in failed
    )
    places = ", ".join(dict.fromkeys(target["dest"] for target, _state in failed))
    step = f"Check its network, its files in {places}, and that its etcd user exists. Then run the playbook again."
    return Failure(CLIENT_FAILED, ".\n".join(lines), step)


def authentication_steps(run: Run) -> t.Iterator[str]:
    """For the summary, if the restore has left a cluster open that should not be."""
    if run.root_password:
        step = drift_findings.enabling_step(run)
    elif run.restored and not run.restored["authentication"] and _had_authentication(planned(run)):
        deploy = terms.playbook("deploy", accept=f"{codes.WOULD_LOCK_OUT_CLIENTS},{codes.ROOT_PASSWORD_UNKNOWN}")
        own = advise("To enable it again, set etcd_cluster_root_password and run {}.", deploy)
        step = "Enable it again with the tool that manages the cluster." if run.desired["is_foreign"] else own
    else:
        step = ""
    if step:
        yield f"{_DISABLED} {wording(step, PLAYBOOK)}"


def _had_authentication(disposal: Disposal) -> bool:
    return any(data["authentication"] for data in disposal["found"].values())
