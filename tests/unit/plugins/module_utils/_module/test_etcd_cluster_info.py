# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the result of etcd_cluster_info that depend on its options and on its caller."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm, PeerCounters
from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_cluster_info import describe_cluster

from tests.unit.plugins.module_utils._module.scripted_tasks import call_on, cluster_of, run_task
from tests.unit.plugins.module_utils._operations.scripted_cluster import peer_url

DESIRED = [{"name": f"m{number}", "peer_urls": [peer_url(number)]} for number in (1, 2, 3)]


@pytest.mark.parametrize(
    ("options", "fields"),
    [({}, set()), ({"hash": True}, {"hash"}), ({"desired_members": DESIRED}, {"plan", "refusal"})],
)
def test_optional_fields_are_returned_only_on_request(options, fields):
    run = run_task("etcd_cluster_info", cluster_of(3), **options)
    assert not run.changed
    assert run.json.keys() & {"hash", "key_count", "plan", "refusal"} == fields


def test_concerns_are_warnings_only_for_the_module():
    for_module = run_task("etcd_cluster_info", cluster_of(2))
    for_role = call_on(cluster_of(2), describe_cluster, context=PLAYBOOK)
    for run in (for_module, for_role):
        assert "even_size" in [concern["code"] for concern in run["concerns"]]
    assert (bool(for_module.warnings), bool(for_role.warnings)) == (True, False)


@pytest.mark.parametrize("round_trip", [0, 0.001])
def test_new_link_is_judged_after_its_first_probe(round_trip):
    cluster = cluster_of(2)
    probed_at = cluster.clock.now + 3

    def link(_source, _target):
        return PeerCounters(True, 0, 0) if cluster.clock.now < probed_at else PeerCounters(True, 1, round_trip)

    cluster.link = link
    run = run_task("etcd_cluster_info", cluster)

    assert cluster.clock.now >= probed_at
    assert ("peer_url_unreachable" in [finding["code"] for finding in run["findings"]]) is (round_trip == 0)


@pytest.mark.parametrize(("stopped", "is_advised"), [(set(), True), ({3}, False)])
def test_finding_advises_etcd_alarm_only_if_that_can_run(stopped, is_advised):
    run = run_task("etcd_cluster_info", cluster_of(3, alarms={Alarm(1, "NOSPACE")}, stopped=stopped))
    (step,) = (finding["next_step"] for finding in run["findings"] if finding["code"] == "alarm")
    assert ("etcd_alarm" in step) is is_advised


def test_only_the_role_learns_which_removals_the_alarms_block():
    alarms = {Alarm(2, "CORRUPT")}
    for_role = call_on(cluster_of(3, alarms=alarms), describe_cluster, context=PLAYBOOK)
    assert for_role["_blocked_by_alarms"] == [["1"], ["3"]]
    assert "_blocked_by_alarms" not in run_task("etcd_cluster_info", cluster_of(3, alarms=alarms)).json
