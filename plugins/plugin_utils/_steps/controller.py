# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of the play and the controller that precede the inspection of the hosts."""

from __future__ import annotations

from ...module_utils._core.role.data.key_restore import check_same_selection
from ...module_utils._core.role.data.restore_source import encrypts_backup
from ...module_utils._core.role.run import play
from ...module_utils._core.role.run.reachability import connected_hosts, connection_errors
from ...module_utils._core.role.run.state import Run
from ...module_utils._operations.backup.age import check_recipients
from .. import _plaintext
from .._play import strategy_problems
from .._scope import CONTROLLER, EACH_HOST, reads
from .._step import Result, Step
from . import reachability, restore_source


@reads(CONTROLLER)
def check(step: Step) -> Result:
    """Refuses a run whose play is unsupported, whose backup recipients are unusable, or that lacks a required host.

    Also deletes the temporary snapshots that killed runs have left on the controller.
    """
    _plaintext.remove_leftovers()
    # The task's own host may be unreachable.
    run = step.run if step.run.maybe_options else next(connected_hosts(step.run), None)
    errors = connection_errors(step.run)
    if run:
        _check_play(step, run)
        errors.update(reachability.dropped_errors(step, run))
    step.require(check_same_selection(step.run))
    if run and encrypts_backup(run):
        check_recipients(run.options["backup_recipients"])
    # The list of backups helps to decide whether to wait for an unreachable host.
    if run and run.operation.restores_file and errors:
        restore_source.locate(step, run)
    reachability.require_reachable(step, errors)
    return {}


def _check_play(step: Step, run: Run) -> None:
    """Refuses a play whose strategy or selection of hosts the role cannot work with."""
    if play.needs_lockstep(run):
        step.require(strategy_problems(step.task))
    refusal = play.check_hosts(run)
    if refusal:
        step.refuse(refusal)


@reads(EACH_HOST)
def refuse_condition(step: Step) -> Result:
    """Refuses a play in which the role's `when` condition is false on the first host."""
    step.refuse(play.first_host_skipped(step.run))
