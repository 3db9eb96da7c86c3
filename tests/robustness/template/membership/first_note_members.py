#!/usr/bin/env python3
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records the original members before any driver adds one."""

from tests.robustness.template.system import cluster_of_environment, note_original_members

note_original_members(cluster_of_environment())
