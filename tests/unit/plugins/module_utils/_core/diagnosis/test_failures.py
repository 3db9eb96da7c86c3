# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The diagnosis in the result of a failed task."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.failures import (
    needs_diagnosis,
    with_diagnosis,
    with_rollback_finding,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.failure_text import brief_result, failure_text

from tests.support.next_steps import arguments_in
from tests.unit.plugins.module_utils._core.diagnosis.incidents import CRC, IN_USE, NO_RESPONSE, Incident


@pytest.mark.parametrize(
    ("result", "expected"),
    [
        (NO_RESPONSE, [True, True]),
        ({"refusal": {"code": "ca_lost"}}, [False, False]),
        ({"msg": "Timeout."}, [False, True]),
        ({"module_stderr": "Traceback"}, [False, False]),
    ],
)
def test_only_symptoms_are_diagnosed(result, expected):
    assert [needs_diagnosis(result, uses_members) for uses_members in (False, True)] == expected


@pytest.mark.parametrize("failed", [NO_RESPONSE, {"msg": "Timeout."}])
def test_known_cause_replaces_the_next_step(failed):
    result = with_diagnosis(failed, diagnose(Incident().down("h3", CRC).seen()), "playbook")
    assert result.get("error", {}).get("code") == failed.get("error", {}).get("code")
    assert (CRC in result["msg"], "Start it" in result["msg"]) == (True, False)
    assert arguments_in(failure_text(result), "replace") == ["-e", "etcd_cluster_member=n3"]


def test_stopped_member_leaves_the_failure_as_it_is():
    result = dict(with_diagnosis(NO_RESPONSE, diagnose(Incident().down("h3").seen()), "playbook"))
    assert (result.pop("findings")[0]["code"], result) == ("member_stopped", NO_RESPONSE)


def test_cause_of_a_rollback_is_in_its_error():
    failed = {"error": {"code": "rolled_back", "message": f"restart etcd: {IN_USE}", "next_step": "Again."}}
    (found,) = with_rollback_finding(failed, "n3", "playbook")["findings"]
    assert (found["code"], found["member"]) == ("port_in_use", "n3")
    assert with_rollback_finding(NO_RESPONSE, "n3", "playbook") == NO_RESPONSE


@pytest.mark.parametrize(("code", "expected"), [("disk_error", "disk_error"), ("path_unusable", "inspection_failed")])
@pytest.mark.parametrize("registered", [dict, brief_result])
def test_a_failed_disk_is_the_cause_of_a_failed_inspection(code, expected, registered):
    incident = Incident().silent("h3").failed("h3")
    refusal = {"code": code, "message": "EIO", "next_step": "Repair it."}
    incident.of["h3"]["observed"] = registered({**incident.of["h3"]["observed"], "refusal": refusal})
    assert [(finding["code"], finding["member"]) for finding in incident.findings()][:1] == [(expected, "n3")]
