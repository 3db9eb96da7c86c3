# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exception that carries a refusal, which every layer with I/O may raise."""

from __future__ import annotations

import typing as t

if t.TYPE_CHECKING:
    from ..state.model import EndpointHealth, SlowDisk
    from .refusal import Refusal


class Refused(Exception):
    """The operation was refused, after waiting if the cause could be transient.

    `healths` holds the unauthenticated health results if nothing else was available. `text` shows the user the evidence
    for the refusal. `stalling_disks` are the slow disks that have caused the refusal.
    """

    def __init__(
        self,
        refusal: Refusal,
        healths: tuple[EndpointHealth, ...] = (),
        text: str = "",
        stalling_disks: tuple[SlowDisk, ...] = (),
    ) -> None:
        super().__init__(refusal.message)
        self.refusal = refusal
        self.healths = healths
        self.text = text
        self.stalling_disks = stalling_disks
