# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts of the group that run as the same member."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.identity import host_problems
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.identity_report import identity_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.evidence import build_observation

from ..runs import HOSTS, Run

DEFAULT = ("cdf818194e3a8c32", "8e9e05c52164694d")
STATUS = {"healthy": True, "concerns": [{"code": "split_brain", "message": ""}, {"code": "lag", "message": ""}]}


def duplicated_member(run):
    return next((one.refusal for one in host_problems(run) if one.refusal.code == "split_brain"), None)


def running(*identities):
    run = Run()
    for host, (cluster_id, member_id) in zip(HOSTS, identities):
        run.host(host)["data_dir"].update(cluster_id=cluster_id, member_id=member_id)
    return run


def test_only_running_hosts_with_the_same_two_ids_are_duplicates():
    assert duplicated_member(running(("c1", "a1"), ("c2", "a1"), ("c1", "a3")).context()) is None
    run = running(DEFAULT, DEFAULT)
    assert duplicated_member(run.context()).code == "split_brain"
    run.host("h2")["running"] = False
    assert duplicated_member(run.context()) is None


def test_a_cluster_that_grew_from_the_defaults_gets_the_next_step_for_a_copy():
    alone, grown, copied = (
        duplicated_member(running(*identities).context()).next_step
        for identities in ([DEFAULT] * 3, [DEFAULT, DEFAULT, (DEFAULT[0], "a3")], [("c1", "a1")] * 2)
    )
    assert alone != grown == copied


def test_the_status_includes_what_the_hosts_show():
    context = running(DEFAULT, DEFAULT, DEFAULT).context()
    seen = build_observation(context, STATUS, context.reachable, identity_findings(context, STATUS))
    assert (seen.cluster["healthy"], [one.code for one in diagnose(seen).findings]) == (False, ["split_brain", "lag"])
    assert identity_findings(Run().context(), STATUS) == []
