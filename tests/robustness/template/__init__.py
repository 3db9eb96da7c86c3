# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test commands in the format of the Antithesis Test Composer. They run on that platform unchanged.

membership      the test template; the prefix of a command's name determines when it runs
system          shared helpers for the cluster, its members and random choices
newcomer        an etcd process on the client's machine that joins and leaves the cluster
checker         signals that the commands may start, once the cluster is healthy
compose.yaml    three members, the checker and two clients, from one image (Dockerfile)

ETCDCTL_ENDPOINTS selects the cluster, as for etcdctl. To run locally, use ``python -m tests.robustness compose``.
"""
