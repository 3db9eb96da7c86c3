#!/usr/bin/env python3
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds two members in turn, and removes them in reverse order."""

from antithesis.assertions import sometimes

from tests.robustness.template.newcomer import Newcomer
from tests.robustness.template.system import cluster_among_faults, members

with cluster_among_faults() as cluster, Newcomer(cluster) as fourth, Newcomer(cluster) as fifth:
    have_joined = fourth.join() and fifth.join()
    sometimes(have_joined and len(members(cluster)) == 5, "a cluster of three grows to five")
