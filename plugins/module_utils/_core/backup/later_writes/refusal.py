# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Words the refusal of a restore or recovery whose result would lack writes."""

from __future__ import annotations

import typing as t

from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, Advice, Text, advise, in_order, join_advice, remedies_of
from ...refusals.refusal import Refusal
from ...state.times import utc_text
from ..point_in_time import END
from .latest import Latest
from .state import DATABASE, UNLISTED, WAL, KnownState

_OPTION_OF = {variable: option for option, variable in terms.VARIABLES.items()}


def later_writes_refusal(
    later: t.Sequence[KnownState],
    latest: Latest | None,
    accept: t.Iterable[str],
    playbook: str = "",
    confirmation: Text = "",
) -> Refusal:
    """Returns the refusal for a result that would lack writes. `latest` and `playbook` are as in `latest_step`.

    `confirmation` asks for any other settings that the refused run needs, once the user accepts the loss.
    """
    lacking = later[0]
    loss = join_advice(" ", filter(None, [loss_step(accept), confirmation]))
    if lacking.kind == UNLISTED:
        message = f"{lacking.label} cannot be listed, and may have writes that the result would lack"
        steps = in_order("Make that directory readable, and run this again.", loss)
        return Refusal(codes.LATER_WRITES_EXIST, message, steps)
    is_reached = latest is not None and latest.until == END
    return Refusal(
        codes.LATER_WRITES_EXIST,
        f"{lacking.label} ({_details(lacking)}) shows writes that the result would lack",
        in_order("" if is_reached else _repair_step(lacking), latest_step(latest, playbook), loss),
    )


def _details(state: KnownState) -> str:
    facts = {
        "cluster": state.cluster_id,
        "entry": state.raft_index,
        "revision": state.revision,
        "saved": state.time and utc_text(int(state.time)),
    }
    return ", ".join(f"{name} {value}" for name, value in facts.items() if value)


def loss_step(accept: t.Iterable[str]) -> Text:
    """Returns the advice to confirm the loss, in addition to the codes that the user has accepted."""
    return advise("To lose those writes, add {}.", terms.accept(",".join([*accept, codes.LATER_WRITES_EXIST])))


def _repair_step(state: KnownState) -> Text:
    """Returns how to make a state usable to which no restore leads."""
    if state.kind == DATABASE:
        return advise("Use another member's data, or that database if it is intact ({}).", terms.RECOVER)
    if state.kind == WAL and not state.raft_index:
        return "That WAL cannot be read. If another host has the cluster's data, add it to the group."
    if state.kind == WAL:
        return (
            "To keep them, save another member's data (etcd_data_dir_snapshot), and restore that snapshot to its end."
        )
    return advise(
        "That file cannot be read or decrypted, no backup leads to it, or the cluster has abandoned its history. "
        "Copy the files again, from all hosts. If it is encrypted, restore its directory, with its key in {}.",
        terms.option("identity"),
    )


def latest_step(latest: Latest | None, playbook: str = "") -> Text:
    """Returns the advice to restore the latest state, or "" without one.

    `playbook` is the one that takes its variables, if the refused command does not.
    """
    if latest is None:
        return ""
    if playbook:
        # A module's users need the variables too.
        command = Advice(remedies_of(terms.playbook(playbook, **latest.variables), PLAYBOOK))
    else:
        settings = [terms.setting(_OPTION_OF.get(name, name), value) for name, value in latest.variables.items()]
        command = join_advice(" ", settings)
    return join_advice(
        " ", [advise("To restore the latest state that can be reached, use {}.", command), *notes(latest)]
    )


def notes(latest: Latest) -> t.Iterator[Text]:
    """Yields the sentences that the user must read before restoring the latest state."""
    if latest.is_other_history:
        yield (
            f"That state ({_details(latest.state)}) may be of another history, and lack writes that the refused "
            "run would have kept."
        )
    if latest.needs_identity:
        yield advise("Its files are encrypted, so a restore needs {}.", terms.option("identity"))
