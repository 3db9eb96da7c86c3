# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make drill`: breaks a real cluster on hosts in containers, and watches until somebody has mended it.

cases   what breaks, what the pager says of it, and what mends it
stage   the hosts, the cluster, and what an operator needs in another terminal
watch   whether the cluster is healthy, and what became of acknowledged writes
"""
