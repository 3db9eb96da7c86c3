#!/usr/bin/env python3
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds a learner, promotes it, and removes it again."""

from tests.robustness.template.newcomer import Newcomer
from tests.robustness.template.system import cluster_among_faults

with cluster_among_faults() as cluster, Newcomer(cluster) as newcomer:
    newcomer.join()
