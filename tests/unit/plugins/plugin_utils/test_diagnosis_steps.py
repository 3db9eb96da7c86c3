# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules that the diagnosis and a wipe call, and what they do with a module's failure."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal
from ansible_collections.quorum.etcd.plugins.plugin_utils._scope import QUERY_HOST, reads
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import diagnosis, discard

from tests.unit.plugins.module_utils._core.diagnosis.incidents import NO_RESPONSE, Incident
from tests.unit.plugins.module_utils._core.diagnosis.test_copies import HELD
from tests.unit.plugins.module_utils._core.role.data.test_disposal import data
from tests.unit.plugins.plugin_utils.test_step_calls import LOST, Recorder

REFUSED = {"failed": True, "refusal": {"code": "no_quorum", "message": "no quorum", "next_step": "Start them."}}


class Hosts(Recorder):
    """`digests` has each host's digest, or its failure."""

    def __init__(self, incident, digests=None, **results):
        super().__init__(incident.context(), reads(QUERY_HOST), **results)
        self.incident, self.digests = incident, digests

    def _execute(self, call, check_mode):
        result = super()._execute(call, check_mode)
        if call.module == "etcd_host_info":
            return dict(self.incident.observed(call.host))
        if call.module != "member_data":
            return result
        if "digest" not in call.args:
            return {"data": data(revision=89 + int(call.host[1]), compacted_revision=int(call.host[1]))}
        found, revisions = self.digests[call.host], call.args["digest"]["revisions"]
        return dict(found) if found is LOST else {"digests": dict.fromkeys(revisions, found), "was_copied": False}


def test_a_healthy_cluster_costs_no_further_call():
    step = Hosts(Incident())
    assert (diagnosis._diagnose(step, step.incident.seen()).findings, step.modules) == ((), [])


@pytest.mark.parametrize(("third", "named"), [("right", "n1"), (LOST, "")])
def test_all_databases_are_compared_from_the_same_compaction(third, named):
    step = Hosts(Incident().down("h2", HELD), {"h1": "wrong", "h2": "right", "h3": third})
    assert diagnosis._diagnose(step, step.incident.seen()).findings[0].member == named
    asked = [one.args["digest"] for one in step.made if "digest" in one.args]
    assert asked == [{"compacted": 3, "revisions": [90, 91, 92], "origin": True}] * 3
    assert all(one.check_mode for one in step.made)


@pytest.mark.parametrize(("answer", "is_offered"), [({"changed": True}, True), (REFUSED, False)])
def test_the_planner_is_asked_once_and_changes_nothing(answer, is_offered):
    step = Hosts(Incident().down("h2").down("h3"), etcd_cluster_plan=answer)
    found = diagnosis._diagnose(step, step.incident.seen()).findings[0]
    assert ("quorum.etcd.deploy" in found.text("playbook")) == is_offered
    assert (step.modules, step.changed) == (["etcd_cluster_plan"], False)


@pytest.mark.parametrize(("answer", "playbook"), [({}, "replace"), (REFUSED, "recover")])
def test_a_refusal_offers_no_rebuild_that_would_be_refused(answer, playbook):
    rebuild = "Rebuild it (quorum.etcd.replace -e etcd_cluster_member=n2)."
    failed = {"failed": True, "msg": "", "refusal": {"code": "data_lost", "message": "empty", "next_step": rebuild}}
    step = Hosts(Incident().emptied("h2").emptied("h3"), etcd_cluster_plan=answer, etcd_cluster_info=NO_RESPONSE)
    assert f"quorum.etcd.{playbook}" in diagnosis.explain(step, "plan.cluster", failed)["refusal"]["next_step"]


@pytest.mark.parametrize(
    ("digests", "is_kept"),
    [("aaa", False), ("baa", True), ([LOST, LOST, "a"], True), (["a", "a", LOST], True)],
)
def test_a_wipe_compares_the_replica_with_every_member_that_remains(digests, is_kept):
    incident = Incident(entry_point="replace")
    members = [{"id": f"a{number}", "revision": 99} for number in (1, 2, 3)]
    live = {"has_quorum": True, "cluster_id": "c1", "members": members}
    step = Hosts(incident, dict(zip(incident.of, digests, strict=True)), etcd_cluster_info=live)
    assert bool(disposal.kept_paths(discard.assess(step, ["h3"], responds=True), "h3")) == is_kept
