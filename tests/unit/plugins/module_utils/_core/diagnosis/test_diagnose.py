# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The causes that the diagnosis finds, their order, and the playbooks that it offers."""

from __future__ import annotations

import itertools
import pickle
import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.offers import is_waiting
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.causes import FOLLOWS
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.status_text import check_text, status_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.evidence import evidence_request
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.host_prerequisites import credential_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.operations import OPERATIONS

from tests.unit.plugins.module_utils._core.diagnosis.incidents import (
    CRC,
    IN_USE,
    KILLED,
    NO_RESPONSE,
    NOW,
    ORIGINS,
    Incident,
)
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, PKI, member, move

URL = "https://10.0.0.3:2380"


def playbooks(*findings):
    named = (name for one in findings for name in re.findall(r"quorum\.etcd\.(\w+)", one["next_step"]))
    return [name for name in named if name != "status"]


def certificate(path="/pki/peer.crt", **fields):
    return {"path": path, "ca": False, "not_before": "2026-01-01", "not_after": "2028-01-01", "problem": "", **fields}


def crashes(count, reason=KILLED):
    return [{"time": f"2027-01-15 07:00:0{number} UTC", "reason": reason} for number in range(count)]


def masked(incident, host):
    incident.emptied(host).observed(host)["service"]["masked"] = True


def unreadable(incident, host):
    incident.down(host).host(host)["data_dir"].update(state="unreadable", reason="not a WAL", member_id=None)


def moved(incident, host):
    urls = ["https://10.0.9.9:2380"]
    incident.down(host, peer_urls=urls).host(host)["peer_urls"] = urls


def full(incident, host):
    disk = {"path": "/data", "size": 10**9, "free": 0, "free_inodes": None, "read_only": False, "leftovers": {}}
    incident.down(host, CRC).observed(host)["disks"] = [
        {**disk, "database_size": 10**6, "wal_spare": 0, "write_error": "ENOSPC"}
    ]


FAULTS = [
    ("member_stopped", ["deploy"], Incident.down),
    ("data_lost", ["replace"], Incident.emptied),
    ("host_unreachable", ["remove", "replace"], Incident.gone),
    ("unit_masked", ["deploy"], masked),
    ("disk_full", ["deploy"], full),
    ("data_damaged", ["replace"], unreadable),
    ("data_damaged", ["replace"], lambda one, host: one.down(host, CRC)),
    ("data_damaged", ["replace"], lambda one, host: one.down(host, damage=["a record has the wrong checksum"])),
    ("data_outdated", ["replace"], lambda one, host: one.down(host, "tocommit(9) is out of range [lastIndex(4)]")),
    ("port_in_use", ["deploy"], lambda one, host: one.down(host, IN_USE)),
    ("wrong_ownership", ["deploy"], lambda one, host: one.down(host, "permission denied", inaccessible=["/data"])),
    ("member_removed", [], lambda one, host: one.down(host, "the member has been permanently removed")),
    ("data_in_use", ["deploy"], lambda one, host: one.silent(host, complaints=["db is flocked by another process"])),
    ("member_frozen", [], lambda one, host: one.silent(host, frozen=True)),
    ("address_changed", ["deploy"], moved),
    ("address_changed", ["deploy"], lambda one, host: one.silent(host, missing_addresses=["10.0.0.3"])),
    ("cause_unknown", ["deploy"], lambda one, host: one.down(host, "panic: something new")),
    ("cause_unknown", ["deploy"], lambda one, host: one.down(host, "code=killed, status=11/SEGV", crashes=crashes(1))),
    ("member_crashing", [], lambda one, host: one.down(host, KILLED, crashes=crashes(5))),
]


@pytest.mark.parametrize("origin", [None, *ORIGINS])
def test_healthy_cluster_has_no_findings(origin):
    assert Incident(origin).evidence("h1", certificates=[certificate()], exit_reason=CRC).codes() == []


@pytest.mark.parametrize(("code", "offered", "fault"), FAULTS)
def test_cause_replaces_the_symptom_of_its_member(code, offered, fault):
    incident = Incident()
    fault(incident, "h3")
    cause, effect = incident.findings()
    assert (cause["code"], cause["member"], playbooks(cause)) == (code, "n3", offered)
    assert (effect["code"], "Guess" in effect["next_step"]) == ("no_fault_tolerance", False)


@pytest.mark.parametrize("origin", [None, *ORIGINS])
@pytest.mark.parametrize("response", [None, NO_RESPONSE])
def test_no_pair_of_faults_is_sent_to_a_playbook_that_refuses_it(origin, response):
    # Building an incident for each pair would take longer than diagnosing it.
    healthy = pickle.dumps(Incident(origin))
    for second, third in itertools.product([("", [], lambda *_: None), *FAULTS], FAULTS):
        incident = pickle.loads(healthy)  # noqa: S301
        incident.response = response
        second[2](incident, "h2")
        third[2](incident, "h3")
        seen = incident.seen()
        findings = diagnose(seen).findings
        found = [finding.data(seen.context) for finding in findings]
        offered = {OPERATIONS["main" if name == "deploy" else name] for name in playbooks(*found)}
        assert all(one["next_step"] for one in found)
        assert not is_waiting(findings[0], seen.context), found
        assert findings[0].next_step != FOLLOWS
        assert not origin or all(one.on_foreign for one in offered)
        assert origin != "k3s" or all(one.on_distribution for one in offered)
        if not seen.has_quorum:
            assert {one.name for one in offered}.isdisjoint({"replace", "remove"})
        if "host_unreachable" in (second[0], third[0]):
            assert {one.name for one in offered}.isdisjoint({"main", "restart"})


def test_unknown_cause_has_the_last_fatal_line():
    assert "panic: new" in Incident().down("h3", "panic: new").findings()[0]["evidence"]


def test_unexplained_member_keeps_its_symptom_and_gets_its_log():
    found = Incident().silent("h3", complaints=["old", "request timed out"]).findings()[-1]
    assert (found["code"], found["evidence"]) == ("member_unhealthy", ["request timed out"])


@pytest.mark.parametrize(
    ("incident", "offered"),
    [
        (Incident().down("h2", CRC).down("h3", CRC), {"recover"}),
        (Incident().down("h1", CRC).down("h2", CRC).down("h3", CRC), {"recover", "restore"}),
        (Incident().emptied("h1").emptied("h2").emptied("h3"), {"restore"}),
        (Incident().down("h2").down("h3", CRC), set()),
        (Incident().down("h1").down("h2").down("h3"), {"deploy"}),
    ],
)
def test_recovery_is_offered_only_if_the_quorum_cannot_return(incident, offered):
    incident.response = NO_RESPONSE
    assert set(playbooks(*incident.findings())) == offered


def test_two_of_five_are_rebuilt_together():
    incident = Incident().emptied("h2").emptied("h3")
    incident.members.update(h4=member(4, reachable=True), h5=member(5, reachable=True))
    assert "accept=data_lost" in incident.findings()[0]["next_step"]


@pytest.mark.parametrize(("hosts", "offered"), [(HOSTS[:1], {"replace"}), (HOSTS, {"backup"})])
def test_healthy_member_on_deleted_files_has_lost_its_data(hosts, offered):
    incident = Incident()
    for host in hosts:
        incident.of[host]["options"]["detached"] = ["/data/member/snap/db"]
    assert (incident.codes(), set(playbooks(*incident.findings()))) == (["data_lost"] * len(hosts), offered)


def test_host_that_is_no_member_has_lost_nothing():
    assert "data_lost" not in Incident(is_deployed=False).emptied("h3").codes()
    incident = Incident().emptied("h3")
    del incident.members["h3"]
    assert incident.codes() == []
    del incident.of["h3"]["observed"]
    assert (incident.codes(), playbooks(*incident.findings())) == (["host_unreachable"], [])


def test_removed_member_is_recognized_by_its_stored_id():
    incident = Incident().down("h3")
    del incident.members["h3"]
    (found,) = incident.findings()
    assert (found["code"], playbooks(found)) == ("member_removed", ["deploy"])
    assert playbooks(incident.findings(unreachable={"h4": "n4"})[1]) == []


@pytest.mark.parametrize("other", [moved, Incident.down])
def test_recovery_is_offered_only_if_new_addresses_prevent_quorum(other):
    incident = Incident()
    moved(incident, "h1")
    other(incident, "h2")
    assert ("quorum.etcd.recover" in incident.findings()[0]["next_step"]) == (other is moved)


def test_member_with_a_new_address_is_not_also_missing_from_the_cluster():
    incident = Incident()
    moved(incident, "h3")
    plan = [move(action, 3) for action in ("remove", "add_learner", "update_peer_urls", "start")]
    incident.response = {**incident.cluster(), "plan": [*plan, move("remove", 4), move("add_learner", 5)]}
    assert incident.codes() == ["address_changed", "not_a_member", "no_fault_tolerance", "member_unlisted"]


def test_other_peer_urls_in_the_inventory_are_no_damage():
    incident = Incident()
    incident.response = {**incident.cluster(), "plan": [move("update_peer_urls", 3)]}
    (found,) = incident.findings()
    assert (found["code"], found["member"]) == ("peer_urls_differ", "n3")
    assert {"replace", "remove", "recover", "restore"}.isdisjoint(playbooks(found))


def test_dead_member_outside_the_group_is_not_to_be_started():
    incident = Incident()
    incident.members["h4"] = member(4, healthy=False)
    incident.response = {**incident.cluster(), "plan": [move("remove", 4)]}
    assert playbooks(*incident.findings()) == ["remove"]


def test_dead_member_outside_the_group_does_not_count_toward_a_quorum():
    def next_step(incident):
        return next(one["next_step"] for one in incident.findings() if one["code"] == "no_quorum")

    incident = Incident().down("h3", IN_USE)
    incident.members["h4"] = member(4, healthy=False, reachable=False)
    assert next_step(incident) == next_step(Incident().down("h2", IN_USE).down("h3", IN_USE))


def test_run_that_has_failed_in_a_change_is_to_be_repeated():
    assert playbooks(*Incident().down("h3", IN_USE).findings(is_resumable=True)) == []


@pytest.mark.parametrize(
    ("found", "code", "severity"),
    [
        (crashes(1), "member_restarted", "warning"),
        (crashes(5), "member_crashing", "failure"),
        (crashes(1, "etcd.service: Failed with result 'oom-kill'."), "out_of_memory", "failure"),
    ],
)
def test_crashes_of_a_member_that_runs_again(found, code, severity):
    (one,) = Incident().evidence("h2", crashes=found).findings()
    assert (one["code"], one["severity"], playbooks(one)) == (code, severity, ["restart"])


def test_blocked_port_names_the_hosts_and_replaces_failed_handshakes():
    incident = Incident().evidence("h1", ports=[{"url": URL, "unreachable": "timed out", "tls_error": ""}])
    (found,) = incident.findings(handshakes=[{"error": {"message": "timed out"}}])
    assert (found["code"], re.findall(r"h\d|2380", found["message"])) == ("peer_unreachable", ["h1", "2380", "h3"])
    assert "member_unhealthy" not in incident.silent("h1").codes()
    assert "peer_unreachable" not in incident.down("h3").codes()


def test_a_blocked_port_explains_only_the_broken_links_to_its_member():
    incident = Incident()
    links = [{"code": "peer_url_unreachable", "member": name, "message": ""} for name in ("n2", "n3")]
    incident.response = {**incident.cluster(), "findings": links}
    assert [one["member"] for one in incident.findings()] == ["n2", "n3"]
    incident.evidence("h1", ports=[{"url": URL, "unreachable": "timed out", "tls_error": ""}])
    found = [(one["code"], one["member"]) for one in incident.findings()]
    assert found == [("peer_unreachable", "n3"), ("peer_url_unreachable", "n2")]


def test_failed_handshake_explains_an_unhealthy_member():
    incident = Incident().evidence("h1", ports=[{"url": URL, "unreachable": "", "tls_error": "unknown CA"}])
    assert incident.codes() == []
    assert incident.silent("h3").codes() == ["tls_error", "no_fault_tolerance"]


@pytest.mark.parametrize(("seconds", "expected"), [(2, []), (60, ["n2"]), (-60, ["n2"])])
def test_clock_skew_must_exceed_the_error_of_the_measurement(seconds, expected):
    found = Incident().evidence("h2", began=NOW + seconds, ended=NOW + seconds).findings()
    assert [(one["code"], one["member"]) for one in found] == [("clock_skew", name) for name in expected]


def test_clock_skew_from_the_log():
    assert Incident().evidence("h2", complaints=["prober found high clock drift"]).codes() == ["clock_skew"]


@pytest.mark.parametrize(
    ("incident", "is_ca", "offered"),
    [
        (Incident(), False, ["deploy", "rotate_certificates"]),
        (Incident(), True, ["rotate_certificates"] * 2),
        (Incident(certificates="host"), False, []),
        (Incident(certificates="given"), True, ["deploy"]),
        *((Incident(origin), False, ["adopt"] if origin == "unit" else []) for origin in ORIGINS),
    ],
)
def test_expired_certificate_is_named_once_with_its_date(incident, is_ca, offered):
    incident.evidence("h2", certificates=[certificate(not_after="2027-01-15 07:59:59 UTC", ca=is_ca)])
    incident.observed("h2")["expiring"] = [{"path": "/pki/peer.crt", "days": -1, "ca": is_ca, "common_name": ""}]
    (found,) = incident.findings()
    assert (found["code"], playbooks(found)) == ("certificate_expired", offered)
    assert re.match("/pki/peer.crt.*2027-01-15", found["evidence"][0])


@pytest.mark.parametrize("file", [certificate(not_before="2027-02-01"), certificate(not_after=None, problem="missing")])
def test_unusable_certificate_replaces_the_log_line(file):
    incident = Incident().down("h2", "tls: private key does not match public key", certificates=[file])
    assert incident.codes() == ["certificate_unusable", "no_fault_tolerance"]


def test_client_certificate_is_missing_only_if_no_host_has_one():
    incident, counts = Incident("unit"), []
    for lacking in (HOSTS[:2], HOSTS):
        for host in HOSTS:
            incident.of[host]["options"]["desired"]["lacks_client_certificate"] = host in lacking
        counts.append(len(credential_findings(incident.context())))
    assert counts == [0, 1]


def test_unknown_code_is_a_failure():
    (found,) = Incident().findings(cluster={"concerns": [{"code": "new", "message": "New."}]})
    assert found["severity"] == "failure"


@pytest.mark.parametrize("render", [status_text, check_text])
def test_report_has_each_finding_once(render):
    seen = Incident().down("h3", CRC).seen(cluster=NO_RESPONSE)
    text = render(seen, diagnose(seen).findings)
    assert [text.count(word) for word in ("data_damaged", "crc mismatch", "query_failed")] == [1, 1, 1]


def test_host_is_asked_about_the_other_peers_and_its_own_files():
    request = evidence_request(Incident(settings={"log-outputs": ["stderr", "/var/log/etcd.log"]}).context("h2"))
    assert (request["probe_urls"], request["log_files"]) == (["https://10.0.0.1:2380", URL], ["/var/log/etcd.log"])
    assert [request["certificates"][f"{PKI}/{name}.crt"] for name in ("peer", "ca")] == [f"{PKI}/peer.key", None]


def test_slow_write_in_the_log_is_reported_unless_the_metrics_show_it():
    incident = Incident().evidence("h2", complaints=["slow fdatasync"])
    metrics = {**incident.cluster(), "concerns": [{"code": "slow_disk", "member": "n2", "message": "Slow."}]}
    assert incident.codes() == incident.codes(cluster=metrics) == ["slow_disk"]


@pytest.mark.parametrize(("refusal", "symptom"), [("no_quorum", "no_quorum"), ("cluster_unsettled", "query_failed")])
def test_slow_write_in_the_log_explains_a_failed_login_unless_members_are_down(refusal, symptom):
    incident = Incident().evidence("h1", complaints=["slow fdatasync"])
    incident.response = {"refusal": {"code": refusal, "message": "no token", "next_step": "Guess."}}
    assert incident.codes() == ["slow_disk", symptom]
    assert incident.down("h2").down("h3").codes()[-1] == "slow_disk"


@pytest.mark.parametrize("logged", [[], ["slow fdatasync"]])
def test_a_stalling_disk_explains_a_failed_login_instead_of_one_that_has_recovered(logged):
    incident = Incident().evidence("h1", complaints=["slow fdatasync"]).evidence("h3", complaints=logged)
    incident.response = {
        "refusal": {"code": "no_quorum", "message": "no token", "next_step": "Guess."},
        "_stalling_disks": {incident.members["h3"]["id"]: ["2 of 2 syncs"]},
    }
    found = [(finding["code"], finding["member"]) for finding in incident.findings()]
    assert found == [("slow_disk", "n3"), ("no_quorum", None), ("slow_disk", "n1")]


@pytest.mark.parametrize("error", ["timeout", "connection_refused", "tls_error", "auth_failed"])
def test_slow_write_in_the_log_explains_no_connection_error_or_wrong_password(error):
    incident = Incident().evidence("h1", complaints=["slow fdatasync"])
    incident.response = {"error": {"code": error, "message": "failed", "next_step": "Guess."}}
    assert incident.codes()[1:] == ["slow_disk"]


def test_one_failed_member_does_not_explain_a_lost_quorum():
    incident = Incident().down("h3", CRC).silent("h2")
    assert incident.codes() == ["no_quorum", "member_unhealthy", "data_damaged"]
    assert incident.findings(cluster=NO_RESPONSE)[0]["next_step"] == NO_RESPONSE["error"]["next_step"]
