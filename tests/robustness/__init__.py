# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random histories of membership changes on real clusters, with faults and traffic, and what has to hold in them.

plan        a history as a list of steps in words, drawn from one integer seed
model       what the cluster should be, by all that was done to it
actions     what a step can be: membership changes, upkeep, faults
operator    who carries changes out: the collection, or etcd's plain interface, as other tools use it
properties  what must always hold, and what must happen at least sometimes, with counts
refusals    which refusals of the collection are not justified
tolerance   stops as many voters as the collection says may fail, and writes
run         carries a plan out on a cluster, writes the record and checks the properties
shrink      makes a plan that found something short
"""
