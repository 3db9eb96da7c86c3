# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption ends only on request, and a plan shows the protections that it removes."""

import hashlib
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.protection import removals
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.protection.marker import marker_path
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.drift_findings import drift_findings
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import protections

from tests.support.checkouts import make_checkout, staged_files
from tests.support.module_results import default_result, error
from tests.support.trees import write_tree
from tests.unit.plugins.module_utils._core.role.data.test_uninstall import stopped
from tests.unit.plugins.module_utils._core.role.install.test_jobs import FILES, RUNNING, installed
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, member, move
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import restoring, upgrading
from tests.unit.plugins.plugin_utils._steps.test_plan import RESTORE, planning
from tests.unit.plugins.plugin_utils._steps.test_recover import recovering

REFUSED = "recipients_missing"
KEYS = ["age1a", "age1b"]
SETTINGS = {"recipients": KEYS, "copies_offsite": True, "rehearses": True, "keep": 7, "keep_days": 0}
# The variables that give these settings.
PROTECTED = {
    "backup_schedule": "daily",
    "backup_recipients": KEYS,
    "backup_host_offsite_command": ["cp", "{path}", "/mnt"],
    "backup_rehearse": True,
}
NO_TLS = {"tls": False, "allow_plaintext": True}
RESTART = planning(move("restart", 1), restart=["n1"])


@pytest.fixture(autouse=True)
def listing(monkeypatch):
    """The backups on the controller."""
    found = {"backups": [], "file": None, "problem": ""}
    monkeypatch.setattr(protections.catalog, "build_listing", lambda _directory: found)
    return found


def backup(is_encrypted=True, cluster_id="c1", number=9):
    return {
        "path": "/b/x",
        "replay": None,
        "is_encrypted": is_encrypted,
        "cluster_id": cluster_id,
        "members": [member(number)],
    }


def marked(run, state="on", hosts=HOSTS):
    for host in hosts:
        run.observed(host)["files"][marker_path(run.context(host))] = hashlib.sha256(f"{state}\n".encode()).hexdigest()
    return run


def with_timers(run, hosts=HOSTS, **settings):
    for host in hosts:
        run.observed(host)["backups"] = {**RUNNING, "settings": {**SETTINGS, **settings}}
    return run


def with_new(run, hosts=HOSTS):
    for host in hosts:
        run.make_new(host)
        run.of[host]["options"]["is_deployed"] = False
    return run


def identified(run):
    return play("identity.verify", run.context(), {"queries": False})


def due(run):
    return protections.due_marker_state(run.context())


def removed(step):
    return [(protection["name"], protection["hosts"]) for protection in step.result["removed_protections"]]


@pytest.mark.parametrize(
    ("run", "outcome"),
    [
        (Run("backup"), "ok"),
        (with_timers(Run("backup"), recipients=[]), "ok"),
        (marked(Run("backup"), "off"), "ok"),
        (marked(Run("backup"), hosts=["h3"]), REFUSED),
        (marked(Run("backup"), "damaged"), REFUSED),
        (marked(marked(Run("backup"), "off"), hosts=["h3"]), REFUSED),
        (with_timers(marked(Run("backup"), "off"), ["h2"]), REFUSED),
        (marked(Run("backup").discover(instance())), REFUSED),
        (with_new(marked(Run("backup"), hosts=["h3"]), ["h3"]), "ok"),
        (marked(Run("backup", backup_recipients=KEYS)), "ok"),
        (marked(Run("backup", requests_plaintext=True)), "ok"),
        (marked(Run("backup", rehearse_from="/old.db")), "ok"),
    ],
)
def test_any_members_marker_or_timer_requires_recipients(run, outcome):
    assert identified(run).outcome == outcome
    step = play("backup.take", run.context())
    assert (step.outcome, bool(step.calls)) == (outcome, outcome == "ok")


def test_recipients_of_another_host_count_even_if_it_is_unreachable():
    run = Run("backup")
    run.of["h2"]["options"]["backup_recipients"] = KEYS
    run.of["h2"]["observed"] = {"unreachable": True}
    assert identified(run).outcome == REFUSED
    assert play("protections.record_encryption", run.context("h2")).outcome == "idle"


@pytest.mark.parametrize(
    ("backups", "outcome"),
    [
        ([backup()], REFUSED),
        ([backup(cluster_id="replaced", number=2)], REFUSED),
        ([backup(False, "neighbor"), backup()], REFUSED),
        ([backup(cluster_id="neighbor")], "ok"),
        ([backup(False), backup()], "ok"),
    ],
)
def test_without_a_marker_the_clusters_newest_backup_decides(listing, backups, outcome):
    listing["backups"] = backups
    assert identified(Run("backup")).outcome == outcome
    assert identified(marked(Run("backup"), "off")).outcome == "ok"


def test_after_a_wipe_only_a_restore_inherits_the_encryption(listing):
    assert due(with_new(Run())) == ""
    listing["backups"] = [backup(number=1)]
    assert due(with_new(Run())) == "off"
    assert due(with_new(Run("restore"))) == "on"


@pytest.mark.parametrize(("is_encrypted", "state"), [(True, "on"), (False, "")])
def test_new_hosts_inherit_the_encryption_of_the_restored_backup(is_encrypted, state):
    run = Run("restore", restore_from="/offsite-copy")
    run.shared["snapshot"]["is_encrypted"] = is_encrypted
    assert due(run) == ""
    assert due(with_new(run)) == state


@pytest.mark.parametrize(("variable", "outcome"), [("backup_recipients", REFUSED), ("backup_schedule", "ok")])
@pytest.mark.parametrize("unreadable", ["timer", "directory"])
def test_unreadable_evidence_refuses_if_the_deployment_had_the_variable(listing, unreadable, variable, outcome):
    run = Run(backup_schedule="daily", **NO_TLS)
    invocation = {"playbooks": [], "inventories": ["hosts.yml"], "extra_files": []}
    inputs = {"variables": [f"etcd_cluster_{variable}"], "overrides": {}, "invocations": [invocation]}
    for host in HOSTS:
        run.observed(host)["history"]["record"]["inputs"] = inputs
    if unreadable == "timer":
        run.observed("h2")["backups"] = RUNNING
    else:
        listing["problem"] = "/b cannot be read"
    assert play("hosts.check", run.context()).outcome == outcome
    assert due(run) == ""


@pytest.mark.parametrize("entry_point", ["main", "plan", "adopt", "replace", "restore", "recover", "migrate_tls"])
@pytest.mark.parametrize("check_mode", [False, True])
def test_a_timer_is_refused_before_the_hosts_are_prepared(entry_point, check_mode):
    run = marked(Run(entry_point, check_mode, backup_schedule="daily", manage_firewall=True, **NO_TLS))
    step = play("hosts.check", run.context())
    assert (step.outcome, step.calls) == (REFUSED, [])


def test_timers_outside_the_limit_count():
    run = with_timers(Run(backup_schedule="daily", **NO_TLS), ["h3"]).limit("h1")
    assert play("hosts.check", run.context()).outcome == REFUSED
    run.of["h1"]["options"]["requests_plaintext"] = True
    assert due(run) == "on"


def test_a_rehearsal_does_not_rewrite_the_timers_of_another_tools_cluster():
    run = Run("backup").discover(instance(), backup_schedule="daily", rehearse_from="/old.db")
    assert identified(with_timers(run)).outcome == REFUSED


@pytest.mark.parametrize(
    "run",
    [
        Run(**NO_TLS),
        Run("restart", backup_schedule="daily", **NO_TLS),
        installed(Run(backup_schedule="daily", **NO_TLS)),
    ],
)
def test_a_run_that_writes_no_timer_needs_no_recipients(run):
    step = play("hosts.check", marked(run).context(**FILES))
    assert (step.outcome, step.calls) == ("ok", [])


@pytest.mark.parametrize(("backs_up", "outcome"), [(True, REFUSED), (False, "ok")])
def test_a_backup_before_a_change_is_refused_with_the_plan(backs_up, outcome):
    plans = [
        (upgrading(backup_before_change=backs_up), planning(move("upgrade", 1))),
        (upgrading("downgrade", backup_before_change=backs_up), planning(move("downgrade", 1))),
        (Run("adopt", backup_before_change=backs_up), RESTART),
        (restoring(backup_before_change=backs_up), RESTORE),
    ]
    for run, plan in plans:
        step = play("plan.cluster", marked(run).context(), cluster_plan=plan)
        assert (step.outcome, step.result["changed"]) == (outcome, not backs_up)
    state = marked(stopped(backup_before_change=backs_up)).context(status=default_result("etcd_cluster_info", ""))
    assert play("uninstall.check", state).outcome == outcome


def test_an_upgrade_without_moves_needs_no_recipients():
    assert play("plan.cluster", marked(upgrading()).context()).outcome == "ok"


@pytest.mark.parametrize(("rotates_ca", "outcome"), [(True, REFUSED), (False, "ok")])
def test_a_ca_rotation_is_refused_before_it_repairs_certificates(monkeypatch, rotates_ca, outcome):
    run = marked(Run("rotate_certificates", rotate_ca=rotates_ca))
    plan = {**run.certificates, "text": "stages"}
    monkeypatch.setattr(f"{protections.__package__}.hosts._plan_certificates", lambda _step: plan)
    assert play("hosts.check", run.context()).outcome == outcome


@pytest.mark.parametrize(("action", "outcome"), [("recover", REFUSED), ("none", "ok")])
def test_a_recovery_is_refused_before_its_trial_snapshot(action, outcome):
    state = marked(recovering(backup_before_change=False)).context()
    assert play("recover.plan_recovery", state, recovery_plan={"action": action}).outcome == outcome


@pytest.mark.parametrize(
    ("run", "written"),
    [
        (Run("backup"), []),
        (Run("backup", requests_plaintext=True), []),
        (Run("backup", backup_recipients=KEYS), ["on\n"]),
        (with_new(Run("backup", backup_recipients=KEYS), ["h1"]), []),
        (marked(Run("backup", backup_recipients=KEYS)), []),
        (marked(Run("backup", backup_recipients=KEYS), "off"), ["on\n"]),
        (marked(Run("backup", requests_plaintext=True)), ["off\n"]),
        (marked(Run("backup", requests_plaintext=True, rehearse_from="/old.db")), []),
        (with_timers(Run("backup", requests_plaintext=True), ["h3"]), ["on\n"]),
        (with_timers(Run("uninstall", requests_plaintext=True)), ["off\n"]),
        (marked(Run("backup"), "off", ["h2"]), ["off\n"]),
    ],
)
def test_a_backup_records_whether_the_cluster_encrypts(run, written):
    step = play("protections.record_encryption", run.context())
    assert [call.args["files"][0]["content"] for call in step.calls] == written


def test_a_marker_that_cannot_be_written_does_not_stop_a_backup():
    state = Run("backup", backup_recipients=KEYS).context()
    step = play("protections.record_encryption", state, host_files=error("disk_full"))
    assert (step.outcome, len(step.warnings)) == ("ok", 1)


@pytest.mark.parametrize(("is_requested", "content"), [(True, "off\n"), (False, "on\n")])
def test_removing_the_timers_ends_encryption_only_on_request(is_requested, content):
    run = with_timers(Run(requests_plaintext=is_requested, **NO_TLS))
    checked = play("hosts.check", run.context()).result
    run.plan.update(has_moves=False, needs_completion=True)
    step = play("change.finish", run.context(checked=checked))
    assert step.args("host_files")["files"] == [{"path": marker_path(run.context()), "content": content}]


@pytest.mark.parametrize("wipes", [False, True])
def test_uninstall_keeps_the_marker_with_the_data(wipes):
    state = with_timers(stopped(wipe_stale_data=wipes, install_from="present")).context()
    written = [call.args["files"][0]["path"] for call in play("uninstall.begin", state).calls]
    deleted = [path for call in play("uninstall.delete", state).all("host_cleanup") for path in call.args["paths"]]
    assert (marker_path(state) in written, marker_path(state) in deleted) == (not wipes, wipes)


@pytest.mark.parametrize(
    ("variables", "names"),
    [
        ({}, []),
        ({"backup_keep": 9, "backup_recipients": [*KEYS, "age1c"]}, []),
        ({"backup_schedule": ""}, ["backup", "offsite_copy", "rehearsal"]),
        ({"backup_host_offsite_command": []}, ["offsite_copy"]),
        ({"backup_rehearse": False}, ["rehearsal"]),
        ({"backup_recipients": KEYS[:1]}, ["recipient"]),
        ({"backup_recipients": [], "requests_plaintext": True}, ["encryption", "encryption"]),
        ({"backup_keep": 2, "backup_keep_days": 3}, ["retention", "retention"]),
    ],
)
def test_a_plan_shows_what_the_backup_timer_loses_with_or_without_moves(variables, names):
    state = with_timers(Run(**{**PROTECTED, **variables})).context()
    idle = play("plan.cluster", state)
    assert [name for name, _hosts in removed(idle)] == names
    for protection in idle.result["removed_protections"]:
        assert protection["description"] in "".join(idle.shown)
    moving = play("plan.cluster", state, cluster_plan=planning(move("restart", 1)))
    assert moving.result["diff"]["prepared"] == "moves" + "".join(idle.shown)


@pytest.mark.parametrize(
    ("installed_number", "number", "is_lost"),
    [(30, None, False), (30, 10, True), (None, None, False), (None, 10, True)],
)
def test_only_a_number_that_is_set_lowers_the_retention(installed_number, number, is_lost):
    state = with_timers(Run(**{**PROTECTED, "backup_keep": number})).context()
    timer = state.observed["backups"]
    timer["settings"] = {**SETTINGS, "keep": installed_number}
    assert [name for name, _hosts in removed(play("plan.cluster", state))] == ["retention"] * is_lost


@pytest.mark.parametrize(
    ("run", "is_shown"),
    [(Run("plan"), True), (Run("migrate_tls"), True), (Run("restart"), False), (upgrading(), False)],
)
def test_only_playbooks_that_apply_the_schedules_show_removed_timers(run, is_shown):
    state = installed(run).context(before_migration={"members": [member(1)]})
    expected = [(name, ["h1"]) for name in ("backup", "unknown", "archive", "maintain", "metrics") if is_shown]
    assert removed(play("plan.cluster", state)) == expected


def test_playbooks_without_moves_show_their_removals():
    maintain = installed(Run("maintain").discover(instance(), maintain_schedule=""))
    assert removed(identified(maintain)) == [("maintain", ["h1"])]
    assert removed(identified(with_timers(Run("backup", requests_plaintext=True)))) == [("encryption", [])]
    remove = with_timers(Run("remove", True, member="n3", **PROTECTED))
    assert ("backup", ["h3"]) in removed(play("removal.check", remove.context(status=remove.plan)))
    state = with_timers(stopped(**PROTECTED)).context(status=default_result("etcd_cluster_info", ""))
    assert ("backup", list(HOSTS)) in removed(play("uninstall.check", state))


def test_a_request_within_a_limit_shows_only_the_hosts_that_it_changes():
    run = with_timers(Run(**{**PROTECTED, "backup_recipients": []}, requests_plaintext=True)).limit("h1")
    found = removals.removed_protections(run.context(), protections.catalog.build_listing, False, ())
    assert [(protection.name, hosts) for protection, hosts in found.items()] == [("encryption", ["h1"])]


def test_a_plan_shows_the_sandbox_settings_that_the_unit_loses():
    run = Run()
    run.observed()["service"]["hardening"] = ["NoNewPrivileges", "PrivateTmp", "ProtectSystem"]
    unit = "[Service]\nNoNewPrivileges=yes\nPrivateTmp=yes\nPrivateTmp=False\n"
    dropped = removals.dropped_hardening(run.context(unit_text=unit))
    assert dropped == ["PrivateTmp", "ProtectSystem"]
    run.of["h1"]["checked"]["dropped_hardening"] = dropped
    assert removed(play("plan.cluster", run.context())) == [("hardening", ["h1"])]


@pytest.mark.parametrize(
    ("run", "settings", "fails"),
    [
        (Run("check", **PROTECTED), {"recipients": []}, True),
        (Run("check").discover(instance(), backup_recipients=KEYS), {"recipients": []}, True),
        (marked(Run("check", backup_schedule="daily")), {"recipients": []}, True),
        (marked(Run("check", requests_plaintext=True)), {"recipients": []}, False),
        (Run("check"), {"recipients": []}, True),
        (Run("check", **PROTECTED), {"recipients": [], "copies_offsite": False}, False),
        (Run("check", **PROTECTED), {}, False),
    ],
)
def test_check_fails_while_a_timer_uploads_plaintext(run, settings, fails):
    findings = drift_findings(with_timers(run, ["h2"], **settings).context(status=run.plan))
    expected = [("offsite_unencrypted", "failure", "n2")] if fails else []
    assert [(finding.code, finding.severity, finding.member) for finding in findings] == expected


UPLOAD = ["cp", "{path}", "/mnt"]
CHOICES = [({}, REFUSED), ({"backup_recipients": KEYS}, "ok"), ({"requests_plaintext": True}, "ok")]


@pytest.mark.parametrize(("choice", "outcome"), CHOICES)
@pytest.mark.parametrize("marker", [None, "off"])
def test_the_controller_uploads_plaintext_only_by_choice(choice, outcome, marker):
    run = Run("backup", backup_offsite_command=UPLOAD, **choice)
    if marker:
        marked(run, marker)
    step = play("backup.take", run.context())
    assert (identified(run).outcome, step.outcome, bool(step.calls)) == (outcome, outcome, outcome == "ok")


@pytest.mark.parametrize(("choice", "outcome"), CHOICES)
@pytest.mark.parametrize("entry_point", ["main", "plan", "adopt", "replace", "restore", "recover", "migrate_tls"])
def test_a_timer_uploads_plaintext_only_by_choice(entry_point, choice, outcome):
    run = Run(entry_point, backup_schedule="daily", backup_host_offsite_command=UPLOAD, **choice, **NO_TLS)
    assert play("hosts.check", run.context()).outcome == outcome


@pytest.mark.parametrize(("entry_point", "outcome"), [("main", REFUSED), ("restore", "ok"), ("restart", "ok")])
def test_only_a_deployment_needs_the_choice_for_a_timer_that_stays_as_it_is(entry_point, outcome):
    run = installed(Run(entry_point, backup_schedule="daily", backup_host_offsite_command=UPLOAD, **NO_TLS))
    assert play("hosts.check", run.context()).outcome == outcome


def test_a_timer_on_another_tools_cluster_needs_the_choice():
    run = Run("backup").discover(instance(), backup_schedule="daily", backup_host_offsite_command=UPLOAD)
    assert identified(run).outcome == REFUSED


def test_a_restore_without_the_choice_keeps_its_backup_on_the_controller():
    step = play("backup.take", Run("restore", backup_offsite_command=UPLOAD).context())
    assert (step.outcome, step.calls[0].args["controller"]["offsite_command"], len(step.warnings)) == ("ok", [], 1)


@pytest.mark.parametrize(
    ("entry_point", "check_mode", "is_ignored"), [("main", False, True), ("main", True, False), ("plan", False, False)]
)
def test_existing_directories_are_ignored_by_git(tmp_path, entry_point, check_mode, is_ignored):
    secrets = ["app/client.key", "etcd-backups/gone/2025-01-01T00-00-00Z.db", "keys/ca.key"]
    write_tree(make_checkout(tmp_path), dict.fromkeys(secrets, b""))
    run = Run(entry_point, check_mode, backup_dir=f"{tmp_path}/etcd-backups/orders", ca_dir=f"{tmp_path}/keys")
    run.of["h1"]["options"]["clients"] = [{"dest": f"{tmp_path}/app"}]
    protections.review(mock.Mock(run=run.context()))
    assert staged_files(tmp_path) == ([] if is_ignored else secrets)
