# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""recovery_plan, from the consents in its arguments to the plan. No member responds."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ACCEPTABLE
from ansible_collections.quorum.etcd.plugins.module_utils._functions import recovery_plan

from tests.integration.modules.driver import call_function
from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._module.host_tasks import ENDPOINTS, fake_cluster


@pytest.fixture(autouse=True)
def _silent_cluster(monkeypatch):
    fake_cluster(monkeypatch, recovery_plan).is_silent = True


def members(size):
    return [
        {"id": str(number), "name": f"m{number}", "peer_urls": [], "client_urls": [], "is_learner": False}
        for number in range(1, size + 1)
    ]


def host(number, directory):
    return {"name": f"m{number}", "peer_urls": [], "running": False, "state": "data", "directory": directory}


def intact(number, size, last_index=100):
    identity = {"cluster_id": "c1", "member_id": str(number)}
    membership = {"members": members(size), "members_at_last_index": members(size)}
    return host(number, {**identity, **membership, "last_term": 3, "last_index": last_index})


def plan(hosts, **options):
    """Returns the code of the refusal, or the action."""
    result = call_function(recovery_plan.plan_recovery, connection={"endpoints": ENDPOINTS}, hosts=hosts, **options)
    return result.refusal or result["action"]


@pytest.mark.parametrize(
    ("code", "hosts"),
    [
        ("quorum_can_return", [intact(1, 4), intact(2, 4), intact(3, 4)]),
        ("survivor_behind", [intact(1, 4, last_index=99), intact(2, 4)]),
    ],
)
def test_refusal_is_overridden_only_by_its_own_code(code, hosts):
    assert plan(hosts, survivor="m1", accept=[code]) == "recover"
    assert plan(hosts, survivor="m1", accept=all_codes_but(code), database_only=True) == code


def test_only_the_name_of_the_survivor_confirms_a_recovery():
    assert plan([intact(1, 2)], survivor="m1") == "recover"
    assert plan([intact(1, 2)], accept=ACCEPTABLE, database_only=True) == "recovery_unconfirmed"


def test_a_removed_member_is_shown_as_such():
    former = intact(3, 2)
    former["directory"]["removed"] = ["3"]
    result = call_function(recovery_plan.plan_recovery, connection={"endpoints": ENDPOINTS}, hosts=[former])
    assert (result.refusal, "m3 was removed" in result["text"]) == ("recovery_unconfirmed", True)


def test_only_database_only_discards_a_damaged_wal():
    database = {"stored_members": members(3), "database_readable": True, "consistent_index": 100, "revision": 90}
    hosts = [host(1, {**database, "damaged": ["there is no WAL"]})]
    assert plan(hosts, survivor="m1", database_only=True) == "recover"
    assert plan(hosts, survivor="m1", accept=ACCEPTABLE) == "data_damaged"
