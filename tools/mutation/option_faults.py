# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults in how a module's options become requests to etcd. The unit tests must catch them."""

from __future__ import annotations

from .fault import Fault

_UTILS = "plugins/module_utils"

OPTION_FAULTS = (
    Fault(
        f"{_UTILS}/_functions/etcd_member.py",
        "etcd_member swaps its two timeouts",
        "wait_timeout=wait_timeout,\n            stall_timeout=stall_timeout",
        "wait_timeout=stall_timeout,\n            stall_timeout=wait_timeout",
    ),
    Fault(
        f"{_UTILS}/_operations/member/request.py",
        "a learner is added as a voter",
        "is_learner=True",
        "is_learner=False",
    ),
    Fault(
        f"{_UTILS}/_operations/cluster/lock.py",
        "a lease that may be another run's is revoked",
        "is_ours = self.is_held and not self.is_unavailable",
        "is_ours = self._granted_at is not None and not self.is_unavailable",
    ),
)
