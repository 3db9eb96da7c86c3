# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The result of etcd_authentication."""

from __future__ import annotations

from .steps import OutcomeData


class Enabled(OutcomeData, total=False):
    """A skipped task lacks the key."""

    password_changed: bool
