# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `plan` lists and `check` reports about differences from the inventory."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import entry_points, parser
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install import jobs
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report import check_comparison, differences
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.drift_findings import (
    drift_findings,
    plaintext_findings,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.trust import TRUST_MARK, bundle_digest

from tests.support.next_steps import playbook_step

from ..clients.test_clients import CURRENT, DUE, OLD_BUNDLE, with_clients
from ..install.test_jobs import ALL, FILES, RUNNING, installed
from ..instances import instance
from ..run.test_conditions import TEXTS, UNIT, converged
from ..runs import HOSTS, PKI, SCRIPT, SETTINGS, Run, member, move
from ..situations import read

BUNDLES = {f"{PKI}/ca.crt": "aa", f"{PKI}/peer-ca.crt": "bb"}
TIMER = "/etc/systemd/system/etcd-backup.timer"
PLAIN = {"advertise-client-urls": ["http://a:1", "https://a:1"]}


def checking(**options):
    run = converged(entry_point="check", **options)
    run.shared["status"] = {"members": [member(number) for number in (1, 2, 3)]}
    run.observed()["contents"] = dict(BUNDLES)
    run.observed()["service"]["marks"] = {TRUST_MARK: bundle_digest(BUNDLES.values())}
    run.host()["outdated"] = [TRUST_MARK]
    return run


def result(found=(), **fields):
    return {"differences": list(found), "unknown": "", "obstacle": "", "consents": [], **fields}


def findings(run, given=(), **fields):
    """With the comparison of the first host."""
    context = check_comparison.as_plan(run.context(**TEXTS, **FILES))
    assert check_comparison.has_member(context)
    reason = check_comparison.reason_not_to_compare(context)
    context = check_comparison.with_inspection(context, run.observed(), given)
    found = check_comparison.missing_protections(context) if reason else check_comparison.all_differences(context, read)
    run.of["h1"]["compared"] = result(found, unknown=reason, **fields)
    return drift_findings(run.context())


def advice(run, **fields):
    """Each code with the playbook of its next step."""
    return [
        (one.code, playbook_step(one).partition("quorum.etcd.")[2].split(" ")[0].rstrip("."))
        for one in findings(run, **fields)
    ]


def test_a_converged_cluster_has_no_findings():
    assert (
        findings(checking())
        == findings(installed(checking(**ALL)))
        == findings(checking(tls=False).discover(instance(scheme="http")))
        == []
    )


@pytest.mark.parametrize(
    ("part", "key", "value"),
    [
        ("files", UNIT, "other"),
        ("files", SCRIPT, None),
        ("files", TIMER, "edited"),
        ("files", "/etc/etcd/change.json", "checksum"),
        ("files", "/var/lib/quorum-etcd/etcd.wiped", "checksum"),
        ("access", SETTINGS, "root:etcd 0644"),
        ("service", "enabled", False),
        ("system", "not_held", ["etcd-server"]),
    ],
)
def test_the_three_playbooks_see_the_same_difference(part, key, value):
    check, *others = checking(**ALL), converged(**ALL), converged(entry_point="plan", **ALL)
    for run in (check, *others):
        installed(run).observed()[part][key] = value
    deploy, plan = (differences.host_differences(run.context(**TEXTS, **FILES), read) for run in others)
    (found,) = findings(check)
    assert (found.code, found.severity, found.member, len(found.evidence)) == ("drift", "warning", "n1", 1)
    assert deploy == plan == check.of["h1"]["compared"]["differences"]


def test_missing_timers_fail_and_unwanted_ones_warn():
    assert advice(checking(**ALL)) == [("schedule_missing", "deploy")] * 4
    assert advice(installed(checking())) == [("drift", "deploy")]


def test_a_timer_without_its_program_is_missing():
    run = installed(checking(**ALL))
    run.observed()["files"]["/etc/etcd/backup.pyz"] = None
    assert advice(run) == [("schedule_missing", "deploy")]


def test_what_has_a_finding_of_its_own_is_not_repeated():
    run = installed(checking(**ALL), {**RUNNING, "active": False})
    run.observed()["service"]["dependents_recorded"] = True
    run.observed().update(certificates=[{"path": "/a", "due": "it expires"}], expiring=[{"path": "/a"}])
    assert findings(run) == []


def test_restarts_certificates_and_versions_are_drift():
    renewed = checking()
    renewed.observed()["certificates"] = [{"path": "/a", "due": "it lacks a name"}]
    assert advice(renewed) == advice(checking(), given=["cc", "bb"]) == [("drift", "deploy")]
    assert [one.code for one in findings(checking(version="3.7.3"))] == ["drift"]


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        (PLAIN, [("tls_disabled", "migrate_tls")]),
        ({"listen-client-urls": ["https://a:1,http://a:2", "https://a:1"]}, [("tls_disabled", "deploy")]),
        ({**PLAIN, "listen-client-urls": ["https://a:1,http://a:1", "https://a:1"]}, [("tls_disabled", "deploy")]),
        ({"trusted-ca-file": [None, "/ca"]}, [("tls_disabled", "deploy")]),
        ({"listen-client-urls": ["http://a:2,http://b:2", "http://a:2"]}, [("tls_disabled", "deploy")]),
        ({"listen-client-urls": ["https://a:1,unix://socket:0", "https://a:1"]}, [("tls_disabled", "deploy")]),
        ({"listen-peer-urls": ["https://a:1,http://a:2", "https://a:1"]}, [("tls_disabled", "deploy")]),
        ({"listen-client-http-urls": ["http://a:2", None]}, [("tls_disabled", "deploy")]),
        ({"listen-client-urls": ["http://a:2,https://a:1", "http://a:2,https://a:3"]}, []),
        ({"listen-client-urls": ["http://a:2", None], "listen-metrics-urls": ["http://a:3", None]}, []),
    ],
)
def test_plaintext_that_the_inventory_does_not_ask_for(changes, expected):
    run = checking()
    run.host()["changes"] = changes
    assert advice(run) == expected


@pytest.mark.parametrize(
    "flags",
    [
        {"listen-client-urls": "https://10.0.0.1:2379,http://127.0.0.1:2379"},
        {"listen-client-urls": "https://10.0.0.1:2379, unix://etcd.sock:0"},
        {"listen-client-http-urls": "http://10.0.0.1:2382"},
        {"listen-peer-urls": "http://10.0.0.1:2380"},
        {"listen-peer-urls": None},
        {"trusted-ca-file": None},
        {"peer-trusted-ca-file": None, "peer-client-cert-auth": "false"},
    ],
)
def test_each_listener_of_another_tool_must_enforce_the_tls_that_the_inventory_sets(flags):
    assert advice(checking().discover(instance(flags=flags), tls=True)) == [("tls_disabled", "")]
    assert findings(checking().discover(instance(flags=flags))) == []


@pytest.mark.parametrize(
    ("found", "explicit"),
    [
        (instance(), {}),
        (instance(flags={"listen-metrics-urls": "http://a:2381", "listen-client-http-urls": "https://a:2382"}), {}),
        (instance(flags={"trusted-ca-file": None, "client-cert-auth": "true"}), {}),
        (instance(flags={"listen-client-urls": "http://a:1/"}), {"listen_client_urls": ["http://a:1"]}),
        (instance(flags=dict.fromkeys(("listen-peer-urls", "trusted-ca-file")), problem="a script"), {}),
    ],
)
def test_metrics_unknown_settings_and_the_inventorys_own_plaintext_pass(found, explicit):
    assert findings(checking().discover(found, tls=True, **explicit)) == []


@pytest.mark.parametrize(
    ("is_enabled", "is_healthy", "password", "is_reported"),
    [(False, True, "x", True), (False, False, "x", False), (False, True, "", False), (None, True, "x", False)],
)
def test_a_database_shows_disabled_authentication_if_the_comparison_fails(
    is_enabled, is_healthy, password, is_reported
):
    run = checking()
    run.shared.update(root_password=password, compared_access=result(unknown="It was refused."))
    run.shared["status"]["members"][1]["healthy"] = is_healthy
    run.observed("h2")["evidence"] = {"authentication": is_enabled}
    assert ("authentication_disabled" in [one.code for one in findings(run)]) == is_reported


@pytest.mark.parametrize(("trusted", "codes"), [({}, ["tls_disabled"]), ({"ca": {}}, [])])
def test_status_knows_a_plaintext_member_from_discovery(trusted, codes):
    assert [one.code for one in plaintext_findings(Run("status", own={"trusted": trusted}).context())] == codes


def test_protections_are_compared_without_the_other_hosts_or_valid_variables():
    outage, mistake = checking(backup_schedule="daily"), checking(backup_schedule="daily", problems=["It is wrong."])
    del outage.of["h3"]["observed"]
    assert advice(outage) == advice(mistake) == [("schedule_missing", "check"), ("drift_unknown", "")]


def test_a_playbook_that_would_refuse_is_not_offered():
    assert advice(checking(backup_schedule="daily"), obstacle="Rename it.") == [("schedule_missing", "")]


def test_another_tools_cluster_gets_its_own_steps():
    missing = advice(checking().discover(instance(), **ALL))
    assert missing == [("schedule_missing", playbook) for playbook in ("backup", "backup", "maintain", "backup")]
    assert advice(installed(checking().discover(instance()))) == []
    assert advice(installed(checking().discover(instance(), maintain_schedule=""))) == [("drift", "maintain")]
    run = checking().discover(instance(scheme="http"), tls=True)
    run.shared["compared_access"] = result(differences.authentication_differences(["enable"]))
    assert advice(run) == [("tls_disabled", ""), ("authentication_disabled", "")]


def test_an_interrupted_enabling_is_only_drift():
    run = checking()
    run.shared["compared_access"] = result(differences.authentication_differences(["unmark"]))
    assert advice(run) == [("drift", "deploy")]


def test_the_step_for_authentication_has_the_consents_that_deploy_needs():
    run, consents = checking(), ["would_lock_out_clients", "root_password_unknown"]
    run.shared["compared_access"] = result(differences.authentication_differences(["enable"]), consents=consents)
    (found,) = findings(run)
    assert (found.code, found.severity) == ("authentication_disabled", "failure")
    assert f"etcd_cluster_accept={','.join(consents)}" in playbook_step(found)


@pytest.mark.parametrize(
    ("action", "codes"),
    [("set_password", ["client_access_missing"]), ("revoke_permission", ["drift"]), ("refresh_password", [])],
)
def test_only_a_lack_of_access_fails(action, codes):
    run = checking()
    run.shared["compared_access"] = result(differences.account_differences("app", [action]))
    assert [one.code for one in findings(run)] == codes


@pytest.mark.parametrize(("is_foreign", "count"), [(False, 2), (True, 1)])
def test_only_the_variables_that_would_be_applied_matter(is_foreign, count):
    given = {"etcd_cluster_preset": "fast", "etcd_cluster_backup_keep": 0}
    parsed = parser.parse(given, lambda name, _values: given[name])
    assert len(entry_points.comparison_problems(parsed, (), is_foreign)) == count


def test_the_plan_of_a_new_cluster_needs_neither_a_version_nor_a_member():
    run = with_clients("plan")
    run.make_new()
    assert any(SETTINGS in one["change"] for one in differences.host_differences(run.context(), read))
    kinds = [one["kind"] for one in differences.initial_access(run.context(root_password="x"))]
    assert kinds == ["access", "access", "authentication"]


def test_the_plan_lists_each_change_once_with_its_hosts():
    run = with_clients("plan", DUE, OLD_BUNDLE, {**CURRENT, "interrupted": True}, manage_firewall=True)
    for host in HOSTS[:2]:
        run.of[host]["firewall"] = {"ports": ["2380"]}
    lines = differences.difference_lines(
        [*differences.differences_on_hosts(run.context()), *differences.client_differences(run.context())]
    )
    assert [line.rpartition("  ")[2] for line in lines] == ["(h1, h2)", "(pg)", "(cp1)", "(cp2)"]


def test_there_is_nothing_to_do_only_if_everything_was_compared_and_is_equal():
    run = Run("plan")
    run.plan["text"] = "cluster"
    texts = [differences.closing_text(run.context(), *one) for one in (([], []), (["a"], []), ([], ["a"]))]
    assert [differences.NOTHING_TO_DO in text for text in texts] == [True, False, False]
    run.moves(move("restart", 1))
    assert differences.closing_text(run.context(), [], []) == ""


@pytest.mark.parametrize(
    ("stored", "access", "is_reported"),
    [
        ("new", result(), False),
        ("previous", result(), True),
        ("previous", result(differences.authentication_differences(["set_root_password"])), False),
        ("other", result(differences.authentication_differences(["set_root_password"])), True),
        ("", result(), True),
        ("other", result(unknown="no quorum"), False),
        ("other", None, False),
    ],
)
def test_a_job_that_cannot_log_in_is_a_failure(stored, access, is_reported):
    earlier = checking(**ALL).context(**FILES, root_password=stored)
    text = jobs.config_text(earlier, earlier.desired["jobs"]["backup"])
    run = checking(**ALL)
    run.shared.update(root_password="new", previous_root_password="previous")
    installed(run)
    run.observed()["files"]["/etc/etcd/backup.conf"] = "other"
    context = check_comparison.as_plan(run.context(**FILES))
    (job,) = differences.outdated_jobs(context, differences.job_differences(context))
    assert differences.login_differences(context, job, "damaged") == []
    run.of["h1"]["compared"] = result(differences.login_differences(context, job, text))
    run.shared["compared_access"] = access
    failures = [one.code for one in drift_findings(run.context()) if one.severity == "failure"]
    assert failures == ["job_login_outdated"] * is_reported


def test_a_package_without_a_hold_is_no_drift_if_holds_are_disabled():
    run = checking(hold_packages=False)
    run.observed()["system"]["not_held"] = ["etcd-server"]
    assert findings(run) == []


def test_a_new_cluster_without_a_root_password_gets_no_authentication():
    assert {entry["kind"] for entry in differences.initial_access(with_clients("plan").context())} == {"access"}


def test_only_timer_jobs_drift_on_another_tools_cluster():
    run = checking().discover(instance())
    run.shared["compared_access"] = result(differences.authentication_differences(["unmark"]))
    assert findings(run) == []
