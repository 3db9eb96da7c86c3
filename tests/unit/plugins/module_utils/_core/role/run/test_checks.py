# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks that stop a run. A failure names what the user must correct."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.failure import Failure
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import cluster_checks, host_prerequisites
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls import migration
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.certificates import ROTATE_FIRST

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, PKI, Run, member, move


def check(rule, run, *arguments, **private):
    """The codes, the messages and the next steps."""
    found = rule(run.context(**private), *arguments)
    found = [found] if isinstance(found, (Failure, Refusal)) else found or ()
    return "\n".join(f"{one.code}: {one.message}. {playbook_step(one)}" for one in found)


def assert_names(message, word, code=""):
    """An empty word stands for success."""
    assert (word in message and message.startswith(code)) if word else (message == "")


@pytest.mark.parametrize(
    ("entry_point", "options", "word"),
    [
        ("rotate_certificates", {"rotate_ca": True}, ""),
        ("rotate_certificates", {"tls": False}, "etcd_cluster_tls"),
        ("rotate_certificates", {"certificates": "given", "rotate_ca": True}, "etcd_cluster_certificates"),
        ("migrate_tls", {"tls": False}, "etcd_cluster_tls"),
    ],
)
def test_tls_options(entry_point, options, word):
    assert_names(check(cluster_checks.check_tls_options, Run(entry_point, **options)), word, "invalid_variable")


def test_monitoring_needs_a_directory_and_the_whole_group():
    assert_names(check(cluster_checks.check_monitoring_targets, Run("monitor")), "_monitoring_dir", "invalid_variable")
    run = Run("monitor", monitoring_dir="/m")
    assert check(cluster_checks.check_monitoring_targets, run) == ""
    run.variables["ansible_play_hosts_all"] = ["h1", "h3"]
    run.of["h2"] = {}
    assert_names(check(cluster_checks.check_monitoring_targets, run), "h2", "needs_all_hosts")


def test_one_reachable_host_is_enough():
    run = Run("status")
    for host in HOSTS:
        assert check(cluster_checks.check_reachable_hosts, run) == ""
        run.of[host]["observed"] = {"unreachable": True}
    assert_names(check(cluster_checks.check_reachable_hosts, run), "group etcd", "host_unreachable")


def test_only_the_first_host_reports_a_problem_of_the_cluster():
    run = Run("restart", members=["unknown"], settings={"a": 1})
    assert [len(cluster_checks.preflight(run.context(host))) for host in HOSTS] == [1, 0, 0]


def test_restart_refuses_an_expired_ca_and_unknown_members():
    run = Run("restart", members=["n1"])
    assert check(cluster_checks.preflight, run) == ""
    run.certificates["ca_causes"] = ["A CA has expired."]
    assert check(cluster_checks.preflight, run) == f"unusable_certificate: A CA has expired. {ROTATE_FIRST}"
    assert_names(check(cluster_checks.preflight, Run("restart", members=["h1"])), "h1", "invalid_variable")


def with_peer_schemes(*schemes):
    return [member(number, peer_urls=[f"{scheme}://h{number}:2380"]) for number, scheme in enumerate(schemes, 1)]


def test_a_migration_needs_started_members():
    before = [member(1), member(2, client_urls=[])]
    lines = check(migration.check_members_started, Run("migrate_tls"), before).splitlines()
    assert [line.split()[:2] for line in lines] == [["inventory_differs:", "n2"], ["inventory_differs:", "n3"]]


@pytest.mark.parametrize(("scheme", "advises_plaintext"), [("http", True), ("https", False)])
def test_a_membership_change_keeps_tls_once_a_peer_uses_it(scheme, advises_plaintext):
    run = Run("migrate_tls")
    run.plan["members"] = members = with_peer_schemes(scheme, "http")
    run.moves(move("remove", 1))
    for refusal in (check(migration.check_members_started, run, members), check(cluster_checks.check_plan_scope, run)):
        assert_names(refusal, "quorum.etcd.deploy", "inventory_differs")
        assert ("etcd_cluster_tls=false" in refusal) == advises_plaintext


@pytest.mark.parametrize(
    ("tls", "action", "schemes", "hosts", "word"),
    [
        (False, "update_peer_urls", ["https"] * 3, 3, "etcd_cluster_tls"),
        (False, "update_peer_urls", ["https"], 3, "etcd_cluster_tls"),
        (False, "update_peer_urls", ["https"] * 3, 1, "etcd_cluster_tls"),
        (False, "update_peer_urls", ["https"], 1, ""),
        (False, "update_peer_urls", ["https", "http", "http"], 3, ""),
        (False, "remove", ["https"] * 3, 3, ""),
        (True, "update_peer_urls", ["https"] * 3, 3, ""),
    ],
)
def test_tls_stays_on_if_a_member_without_it_would_reach_no_peer(tls, action, schemes, hosts, word):
    run = Run(tls=tls, allow_plaintext=not tls)
    run.variables["groups"]["etcd"] = list(HOSTS[:hosts])
    run.plan["members"] = with_peer_schemes(*schemes)
    run.moves(move(action, 1))
    assert_names(check(migration.check_peer_tls_stays, run), word, "invalid_variable")


@pytest.mark.parametrize(
    ("entry_point", "action", "word"),
    [
        ("main", "remove", ""),
        ("restart", "restart", ""),
        ("restart", "start", "quorum.etcd.deploy"),
        ("rotate_certificates", "update_peer_urls", "quorum.etcd.deploy"),
        ("migrate_tls", "update_peer_urls", ""),
        ("migrate_tls", "remove", "quorum.etcd.deploy"),
    ],
)
def test_an_entry_point_makes_only_its_own_moves(entry_point, action, word):
    run = Run(entry_point)
    run.moves(move(action, 1))
    assert_names(check(cluster_checks.check_plan_scope, run), word, "inventory_differs")


@pytest.mark.parametrize(
    ("entry_point", "command"),
    [
        ("restart", "quorum.etcd.deploy"),
        ("rotate_certificates", "quorum.etcd.deploy"),
        ("migrate_tls", "systemctl start"),
    ],
)
def test_a_stopped_member_is_a_symptom(entry_point, command):
    run = Run(entry_point)
    run.moves(move("start", 1))
    run.plan["start"] = ["n1"]
    refusal = check(cluster_checks.check_plan_scope, run)
    assert_names(refusal, "n1", "member_unhealthy")
    assert command in refusal


def test_a_reboot_needs_running_members_on_separate_hosts():
    run = Run("reboot")
    run.moves(move("restart", 1))
    assert not check(cluster_checks.check_plan_scope, run)
    run.of["h3"]["options"]["address"] = "10.0.0.1"
    assert_names(check(cluster_checks.check_plan_scope, run), "n1 and n3", "would_affect_other_etcd")
    run = Run("reboot")
    run.moves(move("start", 1))
    assert_names(check(cluster_checks.check_plan_scope, run), "quorum.etcd.status", "member_unhealthy")


def test_the_second_plan_must_be_complete():
    run = Run()
    run.plan["complete"] = False
    assert (
        check(cluster_checks.verify_members_respond, run)
        == check(cluster_checks.check_plan_scope, run, second_pass=True)
        == ""
    )
    assert_names(check(cluster_checks.verify_members_respond, run, second_pass=True), "journalctl", "restart_failed")


def test_a_ca_rotation_would_disconnect_an_unlisted_member():
    run = Run("rotate_certificates", rotate_ca=True)
    run.plan["unlisted"] = [member(4)]
    assert_names(check(cluster_checks.check_plan_scope, run), "remove -e etcd_cluster_member=n4", "inventory_differs")


REMOVE, REMOVE_ANOTHER, START, JOIN = move("remove", 4), move("remove", 5), move("start", 2), move("start", 3)


@pytest.mark.parametrize(
    ("plan", "sequence", "complete", "word"),
    [
        ([REMOVE, JOIN], [REMOVE, JOIN], True, ""),
        ([REMOVE, JOIN, REMOVE_ANOTHER], [REMOVE, JOIN, REMOVE_ANOTHER], True, "n5"),
        ([START, REMOVE], [REMOVE], True, "quorum.etcd.remove"),
        ([START], [], False, ""),
    ],
    ids=["replacement", "another removal", "a started member is no new host", "no member responds yet"],
)
def test_replace_removes_only_the_named_member_and_only_for_a_new_host(plan, sequence, complete, word):
    run = Run("replace", member="n4")
    run.plan.update(plan=plan, sequence=sequence, complete=complete)
    assert_names(check(cluster_checks.check_plan_scope, run), word, "inventory_differs")


@pytest.mark.parametrize(("name", "word"), [("n3", ""), (None, "etcd_cluster_member=0xa3")])
def test_replace_may_remove_the_learner_of_its_new_host(name, word):
    run = Run("replace", member="n4")
    run.plan["members"][2]["is_learner"] = True
    run.moves(move("remove", 3, name=name), move("start", 3))
    assert_names(check(cluster_checks.check_plan_scope, run), word, "inventory_differs")


@pytest.mark.parametrize(
    ("name", "remaining", "word"),
    [
        ("n3", member(2), ""),
        ("n4", member(2), ""),
        ("n3", member(3, name="other", peer_urls=[]), "a3"),
        ("n3", member(3, name=None, id="b3"), "b3"),
    ],
)
def test_remove_does_not_stop_a_host_that_is_still_a_member(name, remaining, word):
    assert_names(
        check(cluster_checks.check_member_removed, Run("remove", member=name), [remaining]), word, "ambiguous_identity"
    )


@pytest.mark.parametrize(
    ("status", "word"),
    [
        ({"plan": [move("remove", 4)], "members": [member(4, healthy=False)]}, ""),
        ({"plan": [move("promote", 3)]}, "the concern"),
        ({"members": [member(3, healthy=False)]}, "the concern"),
        ({"has_quorum": False}, "the concern"),
    ],
)
def test_every_host_ends_with_a_healthy_voting_member(status, word):
    healthy = {"plan": [], "members": [], "has_quorum": True, "concerns": [{"message": "the concern"}]}
    assert_names(check(cluster_checks.verify_healthy_voters, Run(), {**healthy, **status}), word, "verification_failed")


def test_a_version_change_checks_the_settings_only_against_its_target():
    options = {"settings": {"unknown": 2}, "upgrade_to": "3.7.3"}
    assert_names(check(host_prerequisites.host_preflight, Run(**options)), "unknown", "invalid_variable")
    assert check(host_prerequisites.host_preflight, Run("upgrade", **options)) == ""


@pytest.mark.parametrize(
    ("entry_point", "version", "count"), [("main", "3.6.16", 1), ("main", None, 0), ("upgrade", "3.6.16", 0)]
)
def test_settings_that_the_installed_version_has_deprecated_cause_a_warning(entry_point, version, count):
    run = Run(entry_point, settings={"max-snapshots": 2}, upgrade_to="3.7.3")
    run.of["h1"]["observed"]["version"] = version
    assert len(host_prerequisites.settings_warnings(run.context("h1"))) == count


@pytest.mark.parametrize(
    ("entry_point", "name", "checksum", "word"),
    [
        ("restart", "peer", "1", "peer.crt"),
        ("restart", "peer", None, ""),
        ("restart", "client", "1", ""),
        ("main", "peer", "1", ""),
    ],
)
def test_a_member_is_not_restarted_with_an_unusable_certificate(entry_point, name, checksum, word):
    run = Run(entry_point)
    run.observed()["certificates"] = [{"path": f"{PKI}/{name}.crt", "usable": False}]
    run.observed()["files"][f"{PKI}/{name}.crt"] = checksum
    assert_names(check(host_prerequisites.host_preflight, run), word, "unusable_certificate")


@pytest.mark.parametrize(("version", "word"), [("3.7.3+vendor", ""), ("3.7.2", "3.7.2"), (None, "/new/etcd")])
def test_binary_version(version, word):
    run = Run("upgrade", upgrade_to="3.7.3")
    assert_names(check(host_prerequisites.check_binary_version, run, "/new/etcd", version), word, "binary_unavailable")


@pytest.mark.parametrize(
    ("is_foreign", "code", "word"),
    [(False, "inventory_differs", "quorum.etcd.deploy"), (True, "managed_elsewhere", "daemon-reload")],
)
def test_a_member_without_a_unit_file_is_not_restarted(is_foreign, code, word):
    run = Run("restart").discover(instance()) if is_foreign else Run("restart")
    run.observed()["service"]["known"] = False
    assert_names(check(host_prerequisites.host_preflight, run), word, code)


def test_disk_space():
    assert check(host_prerequisites.check_disk_space, Run(), "/usr/bin", 2048, 2048) == ""
    assert_names(
        check(host_prerequisites.check_disk_space, Run(), "/usr/bin", 2048, 2047), "/usr/bin", "too_little_room"
    )


@pytest.mark.parametrize(("copy_size", "needed"), [(None, 128_002_000), (1, 128_001_000), (1000, 0)])
def test_a_restore_needs_less_space_if_it_has_begun_to_copy(copy_size, needed):
    context = Run("restore").context(snapshot={"snapshot": {"size": 1000}})
    assert host_prerequisites.restore_bytes(context, copy_size) == needed


@pytest.mark.parametrize(
    ("cause", "word"),
    [
        ("tar: bad header", "tar: bad header"),
        ("No space left on device", "5.0 MB"),
        ("no available installation candidate", "apt-cache policy"),
    ],
)
def test_a_failed_download_reports_its_host_and_its_cause(cause, word):
    message = check(host_prerequisites.download_failure, Run(), cause, 5_000_000)
    assert_names(message, "h1", "binary_unavailable")
    assert word in message


@pytest.mark.parametrize(
    "difference", [{}, {"cluster_id": "c9"}, {"stored_members": []}, {"stored_removed": ["a9"]}, {"revision": 6}]
)
def test_restored_data_must_match_the_restore(difference):
    restored = {"cluster_id": "c2", "members": [member(1)], "revision": 7}
    found = {**restored, "stored_members": [member(1)], "stored_removed": [], "damaged": [], **difference}
    assert_names(
        check(host_prerequisites.verify_restored_data, Run("restore"), found, restored),
        difference and "n1",
        "verification_failed",
    )


def test_check_reports_units_that_a_run_has_left_stopped():
    run = Run("check")
    run.observed("h2")["service"].update(dependents=["app.service"], dependents_recorded=True)
    run.observed("h3")["service"].update(dependents=["running.service"])
    assert ["app.service" in one.message for one in host_prerequisites.dependent_findings(run.context())] == [True]


def test_monitoring_needs_a_tcp_url_of_each_member():
    run = Run("monitor", monitoring_dir="/m")
    run.of["h2"]["options"]["client_urls"] = []
    assert_names(check(cluster_checks.check_monitoring_targets, run), "n2", "invalid_variable")
