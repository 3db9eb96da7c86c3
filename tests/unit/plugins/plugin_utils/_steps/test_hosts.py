# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inspection of the hosts and the checks that precede a plan."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.certificates import NO_CA, NO_CERTIFICATES
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import former_hosts

from tests.support.module_results import output
from tests.support.recorder import HELD
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, PKI, Run
from tests.unit.plugins.module_utils._core.role.situations import place
from tests.unit.plugins.plugin_utils._steps.checked import play

CHANGE_RECORD = "/etc/etcd/change.json"


@pytest.fixture
def planner(monkeypatch):
    """The fields of the certificate plan. `refusals` has a code for each member that prevents one."""
    fields = {"warnings": [], "refusals": {}}

    def plan_for_hosts(request, _now):
        for name in (one["host"]["name"] for one in request["hosts"] if one["contents"]):
            if name in fields["refusals"]:
                raise former_hosts.Refused(Refusal(fields["refusals"][name], name, "Find the CA."))
        return {**NO_CERTIFICATES, **fields}

    monkeypatch.setattr(former_hosts, "plan_for_hosts", plan_for_hosts)
    return fields


def checking(entry_point="main", **options):
    run = Run(entry_point, **options)
    for host in HOSTS:
        run.observed(host).update(contents={f"{PKI}/ca.crt": "damaged"})
    return run


@pytest.mark.parametrize("name", ["inspect", "inspect_briefly", "inspect_installation"])
def test_a_run_that_changes_the_cluster_takes_a_hosts_lease_before_it_inspects(name):
    state = Run().context("h2")
    step = play(f"hosts.{name}", state, leases={"h1": HELD})
    assert (step.labels, list(step.leases)) == (["host_lease take", "host_info"], ["h1", "h2"])
    assert play(f"hosts.{name}", state, leases={}).labels == ["host_info"]


def test_status_collects_the_evidence_in_its_inspection():
    step = play("hosts.inspect_briefly", Run("status").context())
    assert (step.args("host_info")["evidence"]["unit"], len(step.result["requested"])) == ("etcd", 2)


def test_a_failed_discovery_is_the_result_of_the_inspection():
    run = Run("status", discovery_failure={"msg": "too large", "refusal": {"code": "limit_exceeded"}})
    step = play("hosts.inspect_briefly", run.context())
    assert (step.outcome, step.labels) == ("limit_exceeded", [])


@pytest.mark.parametrize(("record", "labels"), [("checksum", ["member_change resolve", "host_info"]), (None, [])])
def test_an_interrupted_change_is_undone_and_the_host_inspected_again(record, labels):
    run = Run()
    run.observed()["files"][CHANGE_RECORD] = record
    again = play("hosts.inspect_again", run.context())
    assert (play("hosts.resume", run.context()).labels + again.labels, "host" in again.result) == (labels, True)


@pytest.mark.parametrize(("tls", "outcome"), [(True, "ok"), (False, "invalid_variable")])
def test_a_migration_requires_tls(tls, outcome):
    assert play("hosts.require_tls", Run("migrate_tls", tls=tls).context()).outcome == outcome


def test_the_schedules_and_settings_are_checked_before_any_change(planner):
    planner["warnings"] = ["It expires soon."]
    step = play("hosts.check", checking(backup_schedule="daily").context())
    assert (step.outcome, step.labels, step.warnings) == ("ok", ["member_preflight"], planner["warnings"])
    assert play("hosts.check", checking(settings={"no-such-flag": 1}).context()).outcome == "invalid_variable"


@pytest.mark.usefixtures("planner")
def test_a_setting_that_the_installed_version_has_deprecated_causes_a_warning():
    run = checking(settings={"max-snapshots": 2})
    run.observed()["version"] = "3.6.16"
    step = play("hosts.check", run.context())
    assert (step.outcome, len(step.warnings)) == ("ok", 1)


def test_a_run_without_the_ca_keys_says_so_once(planner):
    planner["keyless"] = {
        "common_cas": {},
        "unsigned": {},
        "vacant": [],
        "cut_off": [],
        "is_serving": True,
        "found_in": "",
    }
    assert [len(play("hosts.check", checking().context(host)).warnings) for host in HOSTS] == [1, 0, 0]


def test_only_the_first_host_reports_another_cluster():
    run = place(Run(), "h3", "c2")
    assert [play("hosts.check", run.context(host)).outcome for host in HOSTS] == ["cluster_id_mismatch", "idle", "idle"]


def test_a_partly_adopted_group_is_refused_although_its_first_host_has_read_no_cas():
    run = Run("restart").discover(instance(), "h1")
    run.shared["ca"] = NO_CA
    assert [play("hosts.check", run.context(host)).outcome for host in ("h1", "h2")] == ["managed_elsewhere", "ok"]


@pytest.mark.parametrize(
    ("refusals", "unusable", "outcome", "former"),
    [
        ({"n3": "untrusted_certificate"}, [], "ok", ["n3"]),
        ({"n3": "untrusted_certificate"}, ["n1"], "untrusted_certificate", []),
        ({"n2": "ca_lost", "n3": "ca_lost"}, [], "ca_lost", []),
        ({"n3": "ca_stale"}, [], "ca_stale", []),
    ],
)
def test_only_a_minority_with_old_certificates_may_be_former_hosts(planner, refusals, unusable, outcome, former):
    planner.update(refusals=refusals, unusable=unusable)
    step = play("hosts.check", checking().context())
    assert (step.outcome, list(step.result.get("certificates", {}).get("former", ()))) == (outcome, former)


@pytest.mark.parametrize(("resolved", "outcome"), [("10.1.0.1", "ok"), ("192.0.2.1", "address_unusable")])
def test_a_new_member_gets_its_address_on_the_network_of_the_others(resolved, outcome):
    run = Run(peer_urls=["https://member.example:2380"], listen_peer_urls=["https://0.0.0.0:2380"])
    run.make_new("h3")
    addresses = [
        {"address": f"10.{net}.0.3/24", "interface": f"eth{net}", "label": f"eth{net}", "secondary": False}
        for net in (0, 1)
    ]
    routes = [
        {"destination": f"10.{net}.0.0/24", "interface": f"eth{net}", "gateway": "", "source": "", "metric": 0}
        for net in (0, 1)
    ]
    addressing = run.of["h3"]["options"]["addressing"]
    addressing.update(follows="peer_urls", must_be_local=True)
    addressing["host"]["interfaces"] = {"addresses": addresses, "routes": routes, "local": []}
    step = play(
        "hosts.select_address", run.context("h3", unreachable=[]), getent=output(f"{resolved} STREAM member.example")
    )
    assert (step.outcome, [call.args["selected_address"] for call in step.all("role_options")]) == (
        outcome,
        ["10.1.0.3"] * (outcome == "ok"),
    )


def test_without_the_ca_keys_a_host_keeps_trusting_its_installed_bundles():
    run = Run()
    run.ca.update(usable=[], keys={})
    inspection = {"contents": {f"{PKI}/ca.crt": "INSTALLED", f"{PKI}/peer-ca.crt": "INSTALLED PEER"}}
    step = play("hosts.inspect", run.context(), host_info=inspection)
    assert step.result["trust"]["bundles"] == ["INSTALLED", "INSTALLED PEER"]
