# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real etcd clusters for tests and the command line, in any state, in a fraction of a second.

    with Cluster(size=3, dead=1, version="3.5") as cluster:
        spare = cluster.spare()
        cluster.leader.gateway.member_add([spare.peer_url], learner=True)
        spare.start()
        cluster.leader.kill()

In pytest, use the mark ``etcd(size=3, dead=1)`` and the fixture ``etcd_cluster``. The command is ``etcd-testbed``.

    cluster, member     the test API: states, faults, queries, waiting
    building, state     initial cluster states, and how they are built
    backend             runs the hosts: local processes, or containers in ``docker``
    supervisor, session start the processes, and clean up however the run ends
    gateway             an etcd client that is independent of the collection
    writer, revisions   measure availability and detect lost writes
    filling             fills databases with history or keys
    recording_proxy     records requests to etcd, and injects faults at a chosen request
    releases            finds the installed etcd binaries
    cache               the per-user download cache, shared by all clones
    images              builds the container images
    programs            runs test bed modules as subprocesses

The package is self-contained: it uses no modules or files of the surrounding project.
"""

from __future__ import annotations

from .backend import Conditions
from .cluster import Cluster
from .member import Member
from .releases import Release, ReleaseMissing

__all__ = ["Cluster", "Conditions", "Member", "Release", "ReleaseMissing"]
