# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""States that look like those in which data or a member is discarded, and must not get that step."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.backups import HostBackups
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.evidence import (
    configuration_files,
    evidence_request,
    wider_connection,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.etcd_log import (
    Line,
    current_complaints,
    exit_reason,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import Finding
from hypothesis import given
from hypothesis import strategies as st

from tests.support.next_steps import arguments_in, discards
from tests.unit.plugins.module_utils._core.archive.test_health import STATUS as ARCHIVE_STATUS
from tests.unit.plugins.module_utils._core.diagnosis.incidents import CRC, NO_RESPONSE, ORIGINS, Incident
from tests.unit.plugins.module_utils._core.diagnosis.test_fatal_lines import LOGS
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, member, move

BEHIND = "tocommit(90) is out of range [lastIndex(0)]"
BOOTSTRAPPED = "member a3 has already been bootstrapped"
REJECTED = {"msg": "no", "error": {"code": "auth_failed", "message": "no", "next_step": "Correct the password."}}


def without_response(incident, response=NO_RESPONSE):
    incident.response = response
    return incident


def restarted(incident, host, reason):
    """A young process, whose log still has the failure of the previous one."""
    return without_response(incident.evidence(host, exit_reason=reason), REJECTED)


def unreachable_only(incident, host):
    del incident.of[host]["observed"]
    return incident


def renumbered(incident, *hosts):
    for host in hosts:
        incident.host(host)["peer_urls"] = [f"https://10.9.9.{host[1]}:3380"]
    return incident


def renamed(incident, host):
    incident.of[host]["options"]["member_name"] = incident.host(host)["name"] = "other"
    return incident


def unidentified(incident, host):
    """Neither the data, the name nor the address shows which member the host has."""
    return renumbered(renamed(incident, host), host).other_directory(host, "wal_dir")


def all_in(name, incident):
    for host in HOSTS:
        incident.other_directory(host, name)
    return incident


LOOK_ALIKES = {
    "new WAL directory": (lambda: all_in("wal_dir", Incident()), "wal_dir_changed"),
    "new data directory": (lambda: all_in("data_dir", Incident()), "data_dir_changed"),
    "new directory of a stopped member": (
        lambda: Incident().down("h3").other_directory("h3", "data_dir"),
        "data_dir_changed",
    ),
    "another tool's directory": (lambda: all_in("data_dir", Incident("unit")), "data_dir_changed"),
    "data put back": (lambda: Incident().down("h3", CRC, data_is_newer=True), "member_stopped"),
    "disk mounted after the start": (lambda: Incident().down("h3", BEHIND, last_index=90), "member_stopped"),
    "start without the data": (lambda: Incident().down("h3", BOOTSTRAPPED), "member_stopped"),
    "running again": (lambda: restarted(Incident(), "h3", CRC), "auth_failed"),
    "bad memory": (lambda: Incident().down("h3", "fatal error: fault"), "cause_unknown"),
    "broken connection": (lambda: Incident().down("h3", "discovery failed: unexpected EOF"), "cause_unknown"),
    "TasksMax": (lambda: Incident().down("h3", "runtime: failed to create new OS thread"), "limit_reached"),
    "NFS": (lambda: Incident().down("h3", "failed to open WAL: stale file handle"), "cause_unknown"),
    "initial check": (lambda: Incident().down("h3", "found data inconsistency with peers"), "corruption_check_failed"),
    "module error": (lambda: Incident().down("h3").failed("h3"), "inspection_failed"),
    "rejected SSH key": (
        lambda: Incident().down("h3").failed("h3", "root@h3: Permission denied (publickey).", "unreachable"),
        "inspection_failed",
    ),
    "limit": (lambda: Incident().excluded("h1", "h3"), "host_not_inspected"),
    "limit to a damaged member": (lambda: Incident().down("h3", CRC).excluded("h1", "h2"), "data_damaged"),
    "limit to an empty host": (lambda: without_response(Incident().emptied("h3").excluded("h1", "h2")), "data_lost"),
    "only SSH fails": (lambda: unreachable_only(Incident(), "h3"), "host_unreachable"),
    "SSH and the login fail": (
        lambda: without_response(unreachable_only(Incident(), "h3"), REJECTED),
        "auth_failed",
    ),
    "SSH fails twice, and the login too": (
        lambda: without_response(unreachable_only(unreachable_only(Incident(), "h2"), "h3"), REJECTED),
        "auth_failed",
    ),
    "renamed, and only SSH fails": (lambda: unreachable_only(renamed(Incident(), "h3"), "h3"), "host_unreachable"),
    "unidentified member, and SSH fails": (
        lambda: without_response(unreachable_only(unidentified(Incident(), "h1"), "h2")),
        "host_unreachable",
    ),
    "unidentified stopped member": (lambda: unidentified(Incident().down("h3"), "h3"), "wal_dir_changed"),
    "new addresses": (lambda: without_response(renumbered(Incident(), *HOSTS)), "query_failed"),
}


@pytest.mark.parametrize("name", LOOK_ALIKES)
def test_nothing_is_discarded(name):
    incident, code = LOOK_ALIKES[name]
    found = incident().findings()
    assert found[0]["code"] == code
    assert [one for one in found if discards(one["next_step"])] == []


@pytest.mark.parametrize(
    "incident",
    [
        Incident().down("h3", CRC, data_is_newer=True, damage=["a record has the wrong checksum"]),
        Incident().down("h3", "fatal error: fault", damage=["the database is truncated"]),
        Incident().down("h3", BEHIND, last_index=89),
    ],
)
def test_the_files_can_show_the_damage(incident):
    assert discards(incident.findings()[0]["next_step"])


@pytest.mark.parametrize(("damaged", "is_lost"), [(["h1"], False), (["h2", "h3"], True)])
def test_a_promotion_counts_if_any_host_knows_of_it(damaged, is_lost):
    """Before etcd 3.5.20, only the WAL has it."""
    incident = without_response(Incident().down("h1").down("h2").down("h3"))
    for host in damaged:
        incident.down(host, CRC, members=[member(number, is_learner=number > 1) for number in (1, 2, 3)])
    assert any("quorum.etcd.recover" in one["next_step"] for one in incident.findings()) == is_lost


def test_a_host_that_does_not_answer_may_be_lost():
    found = Incident().down("h3").failed("h3", "connect to host h3 port 22: timed out", "unreachable").findings()[0]
    assert (found["code"], discards(found["next_step"])) == ("host_unreachable", True)


def test_the_member_of_a_lost_host_is_removed_by_its_own_name():
    found = renamed(Incident(), "h3").gone("h3").findings()[0]
    assert arguments_in(found["next_step"], "remove") == ["-e", "etcd_cluster_member=n3"]


@pytest.mark.parametrize("damaged", ["h2", "h3"])
def test_hosts_with_one_member_name_do_not_share_a_cause(damaged):
    incident = renamed(renamed(Incident(), "h2"), "h3").down(damaged, CRC)
    assert incident.codes().count("data_damaged") == 1


def test_a_running_member_is_not_to_be_started():
    symptom = {"code": "member_unhealthy", "member": "n3", "message": "", "next_step": terms.START}
    (found,) = Incident().findings(cluster={"concerns": [symptom]})
    assert "quorum.etcd" not in found["next_step"]


def test_running_members_without_quorum_are_neither_started_nor_recovered():
    found = Incident().silent("h2").silent("h3").findings()[0]
    assert (found["code"], "quorum.etcd" in found["next_step"], "Guess" in found["next_step"]) == (
        "no_quorum",
        False,
        False,
    )


@pytest.mark.parametrize(("count", "codes"), [(873, []), (905, ["limit_reached"])])
def test_etcd_stops_accepting_connections_below_its_limit(count, codes):
    incident = Incident().evidence("h3", open_files={"count": count, "limit": 1024})
    assert incident.codes() == codes
    assert incident.silent("h3").codes()[0] == [*codes, "no_fault_tolerance"][0]


def test_a_name_that_does_not_resolve_is_no_firewall():
    incident, url = Incident(), "https://n3.example:2380"
    incident.members["h3"]["peer_urls"] = [url]
    incident.evidence("h1", unresolved={"only.in.the.inventory": "unknown"})
    assert incident.codes() == []
    port = {"url": url, "unreachable": "Name or service not known", "tls_error": ""}
    assert incident.evidence("h1", unresolved={"n3.example": "unknown"}, ports=[port]).codes() == ["name_unresolved"]


def test_the_cluster_is_queried_at_the_urls_in_use_unless_they_are_plaintext():
    incident = Incident().evidence("h1", client_urls=["https://10.0.0.1:3379", "http://10.0.0.1:4379"])
    incident.observed("h2")["evidence"] = None
    assert wider_connection(incident.context(), "h1")["endpoints"][3:] == ["https://10.0.0.1:3379"]


def test_plaintext_members_are_reported_once_as_the_cause_of_a_failed_query():
    plaintext = Finding("tls_disabled", "It has no TLS.", "Enable it.")
    cluster = {"error": {"code": "tls_error", "message": "no CA", "next_step": ""}}
    observed = replace(Incident().seen(others=[plaintext]), cluster=cluster)
    diagnosis = diagnose(observed)
    assert [finding.code for finding in diagnosis.causes] == ["tls_disabled"]
    assert [finding.code for finding in diagnosis.findings].count("tls_disabled") == 1


def test_another_tool_is_inspected_with_its_own_settings():
    run = Incident("unit").context()
    run.options["instance"]["settings"]["listen-peer-urls"] = "https://0.0.0.0:2380"
    assert evidence_request(run)["listen_urls"] == ["https://0.0.0.0:2380"]
    assert "settings_file" in configuration_files(Incident().context()).keys() - configuration_files(run).keys()


SOME_HOSTS = st.lists(st.sampled_from(HOSTS), unique=True)
OLD_LOGS = st.lists(st.sampled_from([log[1:] for log in LOGS]), max_size=3)
STARTS = st.sampled_from([[], ["etcd.service: Scheduled restart job, restart counter is at 3."]])


@given(
    origin=st.sampled_from([None, *ORIGINS]),
    response=st.sampled_from([None, NO_RESPONSE, REJECTED]),
    changes=st.fixed_dictionaries(dict.fromkeys(("data_dir", "wal_dir", "address", "name", "login"), SOME_HOSTS)),
    excluded=st.lists(st.sampled_from(HOSTS[1:]), unique=True),
    logs=st.dictionaries(st.sampled_from(HOSTS), st.tuples(OLD_LOGS, STARTS)),
    moves=st.lists(st.tuples(st.sampled_from(["remove", "add_learner", "update_peer_urls"]), st.integers(1, 3))),
)
def test_no_inventory_limit_or_old_log_discards_anything_in_a_healthy_cluster(
    origin, response, changes, excluded, logs, moves
):
    """A changed inventory can also keep the query from succeeding, and Ansible from logging in to one host."""
    incident = renumbered(Incident(origin), *changes["address"])
    incident.response = response or {**incident.cluster(), "plan": [move(*one) for one in moves]}
    for host, (old, restart) in logs.items():
        lines = [line for log in old for line in ("Starting etcd...", *log, *restart)]
        lines += ["Starting etcd...", "Started etcd."]
        complaints = current_complaints([Line(0.0, line) for line in lines])
        incident.evidence(host, exit_reason=exit_reason(lines), complaints=complaints)
    for name in ("wal_dir", "data_dir"):
        for host in changes[name]:
            incident.other_directory(host, name)
    for host in changes["name"]:
        renamed(incident, host)
    for host in sorted(set(changes["login"]) - {"h1"})[:1]:
        unreachable_only(incident, host)
    assert [one for one in incident.excluded(*excluded).findings() if discards(one["next_step"])] == []


@pytest.mark.parametrize(("span", "is_offered"), [([0, 20], True), ([9, 20], False), (None, False)])
def test_a_replay_is_offered_only_if_a_wal_reaches_back_to_the_backup(span, is_offered):
    incident = Incident()
    for host in ("h1", "h2", "h3"):
        incident.down(host, CRC, damage=["the database is damaged"], wal_span=span if host == "h2" else None)
    backup = HostBackups("n1", taken_at="2026-12-18T03:02:11Z", path="/b.db", cluster_id="c1", raft_index=8)
    command = "-e etcd_cluster_restore_from=/b.db -e etcd_cluster_restore_until=end"
    assert (command in incident.findings(backups=[backup])[0]["next_step"]) == is_offered


@pytest.mark.parametrize(("cluster_id", "is_offered"), [("c1", True), ("replaced", False)])
def test_a_replay_is_offered_if_the_cluster_has_an_archive(cluster_id, is_offered):
    incident = Incident()
    for host in ("h1", "h2", "h3"):
        incident.down(host, CRC, damage=["the database is damaged"])
    incident.observed("h2")["jobs"] = {"archive": {**ARCHIVE_STATUS, "cluster_id": cluster_id}}
    assert ("-e etcd_cluster_restore_until=end" in incident.findings()[0]["next_step"]) == is_offered
