# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The checks of single values by variable name, for rules that run before the validation."""

from __future__ import annotations

from .checks import MAX_DAYS as MAX_DAYS
from .variables import VARIABLES

CHECKS = {name: one.check for name, one in VARIABLES.items() if one.check}
