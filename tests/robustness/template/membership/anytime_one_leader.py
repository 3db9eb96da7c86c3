#!/usr/bin/env python3
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that no term has two leaders."""

from collections import defaultdict

from antithesis.assertions import always

from etcd_testbed.gateway import GatewayError
from tests.robustness.template.system import REQUEST_SECONDS, cluster_of_environment

cluster = cluster_of_environment()
leaders: defaultdict[int, set[int]] = defaultdict(set)
for url in cluster.endpoints * 3:
    try:
        status = cluster.gateway_of(url).status(REQUEST_SECONDS)
    except (OSError, GatewayError):
        continue
    if status["leader"]:
        leaders[status["term"]].add(status["leader"])
always(all(len(ids) == 1 for ids in leaders.values()), "a term has one leader", {"leaders by term": str(leaders)})
