#!/usr/bin/env python3
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks, after all clients have finished, that their responses were correct and the original members remain."""

import os
from pathlib import Path

from antithesis.assertions import always, sometimes

from tests.robustness.template.newcomer import remove_leftovers
from tests.robustness.template.system import cluster_of_environment, members, original_members, recovers
from tests.robustness.traffic import History, check
from tests.robustness.traffic.__main__ import PREFIX
from tests.robustness.traffic.history import read_operations
from tests.robustness.traffic.judgement import LEASES, LEAST_WRITES
from tests.robustness.traffic.traffic import replicas_of

cluster = cluster_of_environment()
if recovers(cluster):
    remove_leftovers(cluster)
    listed, wanted = set(members(cluster)), original_members(cluster)
    always(listed == wanted, "in the end the members are those of the beginning", {"listed": sorted(listed)})

    path = Path(os.environ["TRAFFIC_HISTORY"])
    history = History(PREFIX, read_operations([path] if path.exists() else []), replicas=replicas_of(cluster))
    sometimes(len(history.acknowledged_writes) >= LEAST_WRITES, "there is enough traffic to judge by")
    # A leader that was paused may revoke leases that were renewed in the meantime (etcd issue 15247).
    violations = [str(violation) for violation in check(history, least_writes=0) if violation.property != LEASES]
    always(not violations, "what clients were told fits the data of every voter", {"violations": violations[:5]})
