# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Randomized tests of membership changes on real clusters, with faults and client traffic.

plan        a cluster configuration and a list of steps, generated from an integer seed
model       the expected state of the cluster after the steps so far
actions     the available steps: membership changes, maintenance and faults
operator    makes membership changes, through the collection or directly through etcd's API
properties  the properties that must hold always or at least once, and their counters
refusals    detects unjustified refusals by the collection
tolerance   stops as many voters as the collection says may fail, and writes
run         applies changes and faults to the cluster and the model, and checks the properties
shrink      minimizes a failing plan
"""
