# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

# Every plan for a whole group needs the same strategy check.
from ..action.etcd_cluster_plan import ActionModule

__all__ = ["ActionModule"]
