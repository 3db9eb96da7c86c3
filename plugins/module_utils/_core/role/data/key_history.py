# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for a snapshot's own history: where a run saves it, which revisions it has, and how it is described."""

from __future__ import annotations

import typing as t

from ...output.lines import wrap
from ...records.keys import KeyHistoryData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import Refusal
from ...state.times import utc_text
from ..run.state import Run
from . import deletions
from .key_commands import restore_command

TIME_IS_SHORT = (
    "Check mode takes no snapshot, and so lists no deletions. Time is short: etcd keeps deleted keys only until its "
    "next compaction, which Kubernetes requests every five minutes. Run this now without --check. It does not change "
    "the cluster."
)
_ENCRYPTED = (
    "It is encrypted, so the commands read the running cluster until that compacts their revision. After that, add "
    "-e etcd_cluster_backup_identity=FILE with a private key."
)
_WITHOUT_REVISION = (
    "Without etcd_cluster_restore_revision and etcd_cluster_restore_keys, the playbook lists the deletions."
)


def directory(run: Run) -> str:
    """Returns the controller's directory for saved histories. In the backup directory, retention would count them."""
    backup_dir = run.options["backup_dir"]
    return backup_dir and f"{backup_dir.rstrip('/')}/history"


def check_directory(run: Run) -> t.Iterator[Refusal]:
    """Refuses to save the history if the controller has no backup directory, as with an inventory that is no file."""
    if not directory(run):
        step = advise("Use {} with a directory on the controller.", terms.setting("backup_dir", "PATH"))
        yield Refusal(codes.INVALID_VARIABLE, "etcd_cluster_backup_dir is blank, so the history cannot be saved", step)


def selected_revision(run: Run) -> int | None:
    return int(run.options["restore_revision"]) if run.options["restore_revision"] else None


def check_revision(run: Run) -> t.Iterator[Refusal]:
    """Refuses etcd_cluster_restore_revision unless the snapshot has the state at that revision."""
    revision = selected_revision(run)
    snapshot = run.snapshot["snapshot"]
    first = max(snapshot["compacted_revision"] or 0, 1)
    if not revision or first <= revision <= snapshot["revision"]:
        return
    cause = "was compacted" if revision < first else "is in the future"
    choice = "an older backup" if revision < first else "a newer backup"
    yield Refusal(
        codes.INVALID_VARIABLE,
        f"etcd_cluster_restore_revision {revision} {cause}: {snapshot['path']} has the revisions {first} to "
        f"{snapshot['revision']}",
        f"Choose one of those, or {choice}. {_WITHOUT_REVISION}",
    )


def plan_text(run: Run) -> str:
    manner = "encrypted" if run.options["backup_recipients"] else "unencrypted"
    return f"+ Save a snapshot with the history of the keys in {directory(run)}, {manner}.\n"


def history_text(run: Run, file: str, history: KeyHistoryData, is_foreign: bool = False) -> str:
    """Returns how far back the history of the snapshot `file` reaches, and its deletions and selected writes."""
    reach = f"revision {history['first_revision']}, when the cluster was created"
    if history["first_revision"] > 1:
        reach = f"the last compaction, at revision {history['first_revision']}"
    if history["begins_at"]:
        reach += f" (about {utc_text(history['begins_at'])})"
    text = "\n".join(
        ["", *wrap(f"The history in {file} reaches from {reach}, to revision {history['last_revision']}.")]
    )
    scope = deletions.in_history(file, history["first_revision"], history["last_revision"])
    scope = scope._replace(is_foreign=is_foreign)
    text += "\n" + deletions.report(run, scope, history, f"It has no such deletion. {deletions.USE_OLDER_BACKUP}")
    if history["writes"]:
        text += deletions.writes_text(scope, history)
    return text


def saved_text(run: Run, file: str, revision: int) -> str:
    """Returns what else the user must know about a snapshot that was saved for its history."""
    lines = [
        "To list the writes to an overwritten key:",
        f"    {restore_command(run, file, ['KEY'], {'restore_revision': revision}, '--check')}",
        *wrap("The snapshot keeps the history through later compactions. Retention ignores it, so delete it yourself."),
    ]
    if run.options["backup_recipients"] and not run.options["backup_identity"]:
        lines += wrap(_ENCRYPTED)
    return "\n".join(lines)
