# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans for users and roles, and the refusal that both share."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal

if t.TYPE_CHECKING:
    from ..state.model import Permission

ROOT = "root"


class AccessStep(t.NamedTuple):
    """One etcd request that changes a user or a role, with the role or permission that it grants or revokes."""

    action: str
    role: str = ""
    permission: Permission | None = None

    def __str__(self) -> str:
        return self.action


class AccessPlan(t.NamedTuple):
    """The etcd requests that change a user or a role, in order, and the warnings to show."""

    steps: tuple[AccessStep, ...] = ()
    warnings: tuple[str, ...] = ()


def lockout(message: str, next_step: str) -> Refusal:
    """Returns the refusal for a change of a user or role that could lock clients or administrators out."""
    return Refusal(codes.WOULD_LOCK_OUT_CLIENTS, message, next_step, binding=True)
