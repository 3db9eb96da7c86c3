# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a snapshot leaves out keys of etcd's v2 API."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Text, advise
from ..refusals.refusal import Refusal
from ..state.model import V2Keys

_ACCEPT = terms.accept(codes.V2_KEYS)


def left_out_text(keys: V2Keys) -> str:
    """Returns a phrase for the v2 keys that a snapshot leaves out. Empty if nothing indicates any."""
    if keys.names:
        return f"the v2 keys, such as {', '.join(sorted(keys.names))}"
    if keys.names is None and keys.is_served:
        return "any v2 keys, which cannot be read"
    return ""


def unknown_warnings(keys: V2Keys) -> list[str]:
    """Returns a warning if the v2 keys are unknown."""
    if keys.names is not None:
        return []
    return ["A snapshot contains only v3 data. Whether there are v2 keys could not be determined."]


def check_no_v2_keys(keys: V2Keys) -> Refusal | None:
    """Refuses to take a snapshot that would leave out v2 keys."""
    text = left_out_text(keys)
    return v2_keys_left_out(f"a snapshot contains only v3 data, and would lack {text}") if text else None


def combined(members: t.Sequence[V2Keys]) -> V2Keys:
    """Returns the v2 keys of a cluster. They are unknown only if they are unknown for every member."""
    known = [member.names for member in members if member.names is not None]
    names = {name for names in known for name in names} if known else None
    return V2Keys(names, any(member.is_served for member in members))


def v2_keys_left_out(message: str, consent: Text = _ACCEPT) -> Refusal:
    """Returns the refusal to do without v2 keys, which no snapshot has. `consent` says how to accept that."""
    step = advise(
        "Export those that you need from a running member (GET /v2/keys/?recursive=true), which needs no quorum. To "
        "continue without them, use {}.",
        consent,
    )
    return Refusal(codes.V2_KEYS, message, step)
