# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Collects what the hosts and the controller show of a cluster, and refuses a restore that would lack a write."""

from __future__ import annotations

import typing as t

from ...module_utils._core.backup.later_writes.latest import find_latest
from ...module_utils._core.backup.later_writes.refusal import later_writes_refusal
from ...module_utils._core.backup.later_writes.state import KnownState
from ...module_utils._core.backup.point_in_time import again_label
from ...module_utils._core.refusals.refusal import LATER_WRITES_EXIST, Refusal, combine_refusals
from ...module_utils._core.role.data import later_states, latest_restore, restore_source
from ...module_utils._core.role.run.state import Run
from ...module_utils._functions import member_logs
from ...module_utils._operations.archive.known_states import is_unread, states_on_controller, with_decrypted
from .. import _plaintext
from .._call import Call
from .._progress import progress
from .._step import Result, Step
from .change import data_paths


def describe_call(
    run: Run, *directories: str, with_earlier: bool = False, restores: member_logs.Restores | None = None
) -> Call[Result]:
    """Returns the call that describes a host's WALs and database, and the backups in its own and other directories."""
    backup_dirs = list(filter(None, [run.options["backup_host_dir"], *directories]))
    return Call(
        member_logs.describe, **data_paths(run), backup_dirs=backup_dirs, with_earlier=with_earlier, restores=restores
    )


def states_in(run: Run, described: Result) -> list[Result]:
    """Returns the fields of the states in a result of `describe_call`. The first host adds those of the controller."""
    on_host = [KnownState(**fields) for fields in described["states"]]
    states = later_states.located_on(run.host, on_host, described["logs"])
    if run.host == run.everywhere[0].host:
        states += states_on_controller(run.options.get("backup_dir", ""))
    return [state._asdict() for state in states]


def _can_decrypt(run: Run, known: t.Iterable[KnownState]) -> bool:
    """Returns whether the run's identity may show more of these states, such as that one is of an earlier cluster."""
    return bool(run.options.get("backup_identity")) and any(map(is_unread, known))


def may_be_overturned(run: Run, result: Result, known: t.Iterable[KnownState]) -> bool:
    """Returns whether a call was refused for later writes that may be in an encrypted backup of an earlier cluster."""
    return (result.get("refusal") or {}).get("code") == LATER_WRITES_EXIST and _can_decrypt(run, known)


def decrypted(step: Step, known: t.Sequence[KnownState]) -> list[KnownState]:
    """Returns the states with the content of the controller's encrypted backups."""
    with progress(lambda: "Comparing the encrypted backups"):
        return with_decrypted(known, step.identity(), _plaintext.new_directory())


def require_complete(
    step: Step, result: KnownState, restored_cluster_id: str = "", fork: Refusal | None = None
) -> None:
    """Refuses a result that lacks writes whose loss is not confirmed, and shows the command for the latest state.

    If an earlier run has already restored that result, `restored_cluster_id` is the cluster that it has created.
    `fork` is the refusal for an abandoned history. Its consent also covers later writes, so both are reported at once.
    """
    run = step.run
    known = later_states.known_states(run)
    later = later_states.lacking_states(run, result, known, is_finished=bool(restored_cluster_id))
    if later and _can_decrypt(run, known):
        known = decrypted(step, known)
        later = later_states.lacking_states(run, result, known, is_finished=bool(restored_cluster_id))
    if not later:
        require_accepted(step, fork)
        return
    latest = find_latest(result, later, known)
    if latest and restored_cluster_id:
        latest = latest._replace(again=again_label(restored_cluster_id))
    latest = latest and latest_restore.with_confirmations(run, latest)
    refusal = combine_refusals([later_writes_refusal(later, latest, run.options["accept"]), *filter(None, [fork])])
    if latest and not refusal.is_accepted(run.options["accept"]):
        step.show(restore_source.latest_state_text(run, latest))
    require_accepted(step, refusal)


def require_accepted(step: Step, refusal: Refusal | None) -> None:
    """Ends the step with a refusal, or only warns if the user has accepted it. Does nothing for None."""
    if refusal is None:
        return
    if not refusal.is_accepted(step.run.options["accept"]):
        step.refuse(refusal)
    step.warn(f"Accepted {refusal.code}: {refusal.message}.")
