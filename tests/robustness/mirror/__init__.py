# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mirrors one cluster to another while the members of both change.

mirror          watches the source cluster from a revision on, and applies its changes to the target
side_by_side    runs both clusters with traffic and member changes, and compares their contents
"""
