# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With data_dir, a join is refused at once on a host where etcd would not start as the member."""

from __future__ import annotations

import pytest

from etcd_testbed import Cluster, Member
from tests.support.next_steps import options_in, step_of

from .driver import ensure, join, listed, untouched, voters


def register(cluster: Cluster, host: Member):
    return ensure(cluster, host, data_dir=str(host.data_dir))


@pytest.mark.follows("stale_data")
@pytest.mark.etcd(size=3, strict=False)
def test_a_removed_member_with_its_old_data_is_refused_before_its_registration(cluster: Cluster):
    host = cluster.followers[0]
    assert register(cluster, host)["needs_start"] is False
    assert ensure(cluster, host, state="absent").changed
    host.wait_end()

    with untouched(cluster):
        run = register(cluster, host)

    assert run.refusal == "stale_data"
    assert sum(wait["seconds"] for wait in run["waits"] if wait["code"] == "stale_data") == 0
    host.wipe()
    join(cluster, host, data_dir=str(host.data_dir))
    assert listed(cluster) == voters(*cluster.members)


@pytest.mark.follows("data_lost")
@pytest.mark.etcd(size=3, dead=1, strict=False)
def test_a_stopped_member_is_started_only_with_its_data(cluster: Cluster):
    (host,) = [member for member in cluster.members if not member.is_running]
    assert register(cluster, host)["needs_start"] is True
    host.wipe()

    run = register(cluster, host)

    assert run.refusal == "data_lost"
    assert ensure(cluster, **options_in(step_of(run.json), "state")).done == ["remove"]
    run = register(cluster, host)
    assert (run.done, run["needs_start"]) == (["add_learner"], True)
