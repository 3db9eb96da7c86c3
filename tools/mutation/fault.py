# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fault to inject, as a text replacement in the source."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Fault:
    """A bug to inject: `replacement` replaces `original`, which must occur exactly once in `file`."""

    file: str
    name: str
    original: str
    replacement: str
