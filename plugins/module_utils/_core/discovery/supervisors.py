# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of supervisors. An instance without one is a plain process, or part of a Kubernetes distribution."""

from __future__ import annotations

SYSTEMD = "systemd"
STATIC_POD = "static_pod"
NONE = "none"
