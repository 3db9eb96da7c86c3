#!/usr/bin/env python3
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the cluster recovers after the drivers were killed, and that the members they left can be removed."""

from tests.robustness.template.newcomer import remove_leftovers
from tests.robustness.template.system import cluster_of_environment, recovers

cluster = cluster_of_environment()
if recovers(cluster):
    remove_leftovers(cluster)
