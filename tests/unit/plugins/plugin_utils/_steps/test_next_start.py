# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`check` fails for each state in which a playbook refuses to restart a member because of its next start."""

from __future__ import annotations

import inspect
import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.ownership import check_ownership
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.startable import check_disks
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import cluster_checks, host_prerequisites
from ansible_collections.quorum.etcd.plugins.module_utils._operations.member.restart import require_startable

from tests.support.module_results import error
from tests.unit.plugins.module_utils._core.diagnosis.incidents import Incident
from tests.unit.plugins.module_utils._core.role.existing.test_startable import DISK
from tests.unit.plugins.module_utils._core.role.instances import NO_SUPERVISOR, POD, instance, unknown
from tests.unit.plugins.module_utils._core.role.runs import SETTINGS, move
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.test_diagnosis import diagnosed

FORCED = {"force-new-cluster": "true"}
DROP_IN = "/etc/systemd/system/etcd.service.d/recovery.conf"
RUNNING = {"data-dir": "/var/lib/etcd"}


def own(**fields):
    return lambda incident: incident.of["h1"]["options"]["own"].update(settings=RUNNING, **fields)


def forced_by(path):
    return own(next_settings={**RUNNING, **FORCED}, forcing_files=[path])


def foreign(**fields):
    return lambda incident: incident.discover(instance(), "h2", "h3").discover(instance(**fields), "h1")


def service(**fields):
    return lambda incident: incident.observed()["service"].update(fields)


def disk(**fields):
    return lambda incident: incident.observed().update(disks=[{**DISK, **fields}])


def both(*faults):
    return lambda incident: [fault(incident) for fault in faults]


def snapshot_gap(incident):
    incident.host()["data_dir"]["snapshot_gap"] = "a gap"


def forced_neighbor(incident):
    neighbor = instance("events", FORCED, running=False, started_by=["etcd.service"], binary_paths=["/opt/etcd"])
    incident.of["h1"]["options"]["neighbors"] = [neighbor]


def lost_configuration(incident):
    lost = unknown(running=True, start_problem="its file is missing", started_by=[])
    incident.of["h1"]["options"].update(is_deployed=False, own={}, neighbors=[lost])


def expired_certificate(incident):
    path = "/etc/etcd/pki/server.crt"
    file = {"path": path, "not_before": None, "not_after": "2000", "expires_at": 0, "problem": "", "ca": False}
    incident.evidence("h1", certificates=[file])
    incident.observed()["files"][path] = "checksum"
    incident.observed().update(
        certificates=[{"path": path, "usable": False, "due": "expired"}],
        expiring=[{"path": path, "ca": False, "common_name": "", "days": -1}],
    )


# Each state: how to reach it, the playbook that refuses it, the finding, and words that both give as the cause.
STATES = {
    "own_forced": (forced_by(SETTINGS), "restart", "would_not_start", "force-new-cluster"),
    "own_forced_reboot": (forced_by(SETTINGS), "reboot", "would_not_start", SETTINGS),
    "own_forced_by_drop_in": (forced_by(DROP_IN), "rotate_certificates", "would_not_start", DROP_IN),
    "own_moved": (own(next_settings={"data-dir": "/new"}), "restart", "would_not_start", "data-dir"),
    "own_missing_file": (own(start_problem="/a.env is gone"), "restart", "would_not_start", "/a.env"),
    "own_overridden": (own(overrides=[(DROP_IN, "ETCD_NAME", "b")]), "main", "settings_overridden", DROP_IN),
    "own_unit_lost": (service(known=False), "restart", "would_not_start", "has no file"),
    "own_masked": (service(masked=True), "restart", "unit_masked", "masked"),
    "own_expired": (expired_certificate, "restart", "certificate_expired", "expired"),
    "forced": (foreign(flags=FORCED), "restart", "would_not_start", "force-new-cluster"),
    "forced_next": (foreign(next_settings={**RUNNING, **FORCED}), "adopt", "would_not_start", "force-new-cluster"),
    "moved": (foreign(next_settings={"data-dir": "/new"}), "restart", "would_not_start", "data-dir"),
    "moved_wal": (foreign(next_settings={**RUNNING, "wal-dir": "/new"}), "restart", "would_not_start", "wal-dir"),
    "missing_file": (foreign(start_problem="/a.env is gone"), "restart", "would_not_start", "/a.env"),
    "no_kubelet": (foreign(supervisor=POD, lacks_kubelet=True), "restart", "would_not_start", "kubelet"),
    "unit_lost": (both(foreign(), service(known=False)), "restart", "would_not_start", "has no file"),
    "masked": (both(foreign(), service(masked=True)), "restart", "unit_masked", "masked"),
    "expired": (both(foreign(), expired_certificate), "restart", "certificate_expired", "expired"),
    "lost_configuration": (lost_configuration, "restart", "would_not_start", "the unit etcd"),
    "forced_neighbor": (forced_neighbor, "restart", "would_affect_other_etcd", "the unit events"),
    "disk_full": (disk(free=0), "restart", "disk_full", "/data"),
    "disk_read_only": (disk(read_only=True), "restart", "disk_read_only", "/data"),
    "disk_error": (disk(write_error="EIO"), "restart", "disk_error", "/data"),
    "snapshot_gap": (snapshot_gap, "restart", "would_not_start", "a gap"),
}

# The checks that precede a restart. Those about the next start have their states.
CHECKS = {
    "check_units": "own_masked masked",
    "check_masked_takeover": "masked",
    "check_understood": "lost_configuration",
    "check_operation": "forced moved moved_wal missing_file no_kubelet",
    "_check_adoption": "forced_next",
    "check_own_starts": "own_forced own_forced_reboot own_forced_by_drop_in own_moved own_missing_file",
    "check_unit_file": "own_unit_lost unit_lost",
    "check_overridden_settings": "own_overridden",
    "check_foreign_files": "expired",
    "unusable_files": "own_expired",
    "check_neighbors": "forced_neighbor",
    **dict.fromkeys(("check_disks", "check_unreadable_disks", "disk_faults"), "disk_full disk_read_only disk_error"),
    "gap_findings": "snapshot_gap",
}
# These concern the run's variables or what it would change, and not the member as it is.
OF_THE_RUN = """
    _check_selection _check_removable _check_directories _check_replaceable check_losses check_job_units
    check_mixed_group check_same_host check_hosts _check_ca_keys check_trusted_cas check_own_address check_source
    _check_unclaimed_data check_names check_peer_tls_stays check_client_urls_stay_open check_client_urls
    _check_replacement _check_reboot _check_membership_unchanged check_remaining_disks
"""
GATES = (
    check_ownership,
    cluster_checks.cluster_preflight,
    host_prerequisites.host_preflight,
    cluster_checks.check_plan_scope,
    check_disks,
    require_startable,
)


def refusals_of(entry_point, fault):
    """Returns all refusals of a run that would restart the first member."""
    incident = Incident(entry_point=entry_point)
    fault(incident)
    incident.moves(move("restart", 1))
    incident.plan["restart"] = ["n1"]
    run = incident.context()
    unknown_instances = [neighbor for neighbor in run.options["neighbors"] if neighbor["problem"]]
    verdicts = [check_ownership(run.options, {"unknown": unknown_instances}, has_password=False)]
    verdicts += [*cluster_checks.preflight(run), *cluster_checks.check_plan_scope(run)]
    return [verdict for verdict in verdicts if isinstance(verdict, Refusal)]


def failures_of(fault, entry_point="check", **results):
    incident = Incident(entry_point=entry_point)
    fault(incident)
    incident.of["h1"].update(results)
    step = diagnosed(f"diagnosis.{entry_point}", incident)
    failures = [finding for finding in step.result["findings"] if finding["severity"] == "failure"]
    assert step.outcome == ("failed" if failures and entry_point == "check" else "ok")
    return failures


@pytest.mark.parametrize(("fault", "entry_point", "code", "cause"), STATES.values(), ids=STATES)
def test_a_refused_restart_is_a_failure_with_the_same_cause(fault, entry_point, code, cause):
    assert [refusal for refusal in refusals_of(entry_point, fault) if cause in refusal.message]
    (finding,) = failures_of(fault)
    assert (finding["code"], finding["member"], cause in finding["message"]) == (code, "n1", True)


def test_every_check_before_a_restart_has_a_state_or_concerns_only_the_run():
    sources = "".join(inspect.getsource(gate).partition('"""\n')[2] for gate in GATES)
    called = set(re.findall(r"\b(_?check_\w+|unusable_files|disk_faults|gap_findings)\(", sources))
    assert called == {*CHECKS, *OF_THE_RUN.split()}
    assert set(" ".join(CHECKS.values()).split()) == set(STATES)


@pytest.mark.parametrize(
    "harmless",
    [
        own(next_settings={**RUNNING, "force-new-cluster": "false", "log-level": "debug"}),
        foreign(),
        foreign(supervisor=POD),
        foreign(flags=FORCED, next_settings=RUNNING),
    ],
)
def test_a_member_that_would_start_as_it_is_passes_both(harmless):
    assert refusals_of("restart", harmless) == failures_of(harmless) == []


@pytest.mark.parametrize("fields", [{}, {"distribution": "k3s", "flags": FORCED}])
def test_a_member_that_something_else_starts_is_no_finding(fields):
    assert failures_of(foreign(supervisor=NO_SUPERVISOR, **fields)) == []


@pytest.mark.parametrize("name", ["own_forced", "own_moved", "own_missing_file", "own_unit_lost"])
def test_a_deployment_that_rewrites_the_file_is_not_refused(name):
    assert refusals_of("main", STATES[name][0]) == []


def test_the_other_members_can_be_restarted():
    incident = Incident(entry_point="restart")
    forced_by(SETTINGS)(incident)
    incident.plan["restart"] = ["n2"]
    assert list(cluster_checks.check_plan_scope(incident.context())) == []


@pytest.mark.parametrize("fault", [forced_by(SETTINGS), foreign(flags=FORCED)])
def test_status_advises_no_start_before_the_flag_is_removed(fault):
    failures = failures_of(both(fault, lambda incident: incident.down("h1")), "status")
    assert [finding["code"] for finding in failures if finding["member"] == "n1"] == ["would_not_start"]
    assert failures[0]["code"] == "would_not_start"


def test_a_stopped_member_that_would_only_fail_is_left_to_the_diagnosis():
    fault = both(STATES["own_missing_file"][0], lambda incident: incident.down("h1"))
    assert failures_of(fault)[0]["code"] == "member_stopped"


def test_an_accepted_effect_on_another_etcd_is_no_finding():
    def accept(incident):
        incident.of["h1"]["options"]["accept"] = ["would_affect_other_etcd"]

    assert refusals_of("restart", both(forced_neighbor, accept)) == failures_of(both(forced_neighbor, accept)) == []


def test_a_stop_gets_the_copies_of_the_manifests():
    copies = {POD["name"]: ["/manifests/etcd.bak"], "/manifests/api.yaml": ["/manifests/api.bak"]}
    incident = Incident(entry_point="restore")
    foreign(supervisor=POD, api_servers=["/manifests/api.yaml"], manifest_copies=copies)(incident)
    state = incident.context(staged_data={"was_in_place": False})
    calls = [
        call for name in ("stop", "stop_api_servers") for call in play(f"restore.{name}", state).all("member_service")
    ]
    assert {call.args["manifest"]: call.args["manifest_copies"] for call in calls} == copies


def changed_since_start(incident):
    incident.observed()["service"]["unchanged_since_start"] = False
    incident.of["h1"]["options"]["own"]["config_dir"] = "/etc/etcd"
    incident.evidence("h1", user="etcd")


def trial(fault, **answers):
    incident = Incident(entry_point="check")
    fault(incident)
    return play("reports.try_start", incident.context(), **answers)


def test_the_trial_that_precedes_a_restart_is_run_with_the_live_files():
    step = trial(changed_since_start, member_preflight=error("preflight_failed"))
    (call,) = step.calls
    assert (step.outcome, call.args["settings_file"], "environment" in call.args) == ("ok", SETTINGS, False)
    assert [finding["code"] for finding in failures_of(changed_since_start, trial=step.result)] == ["would_not_start"]
    assert failures_of(changed_since_start, trial=trial(changed_since_start).result) == []


@pytest.mark.parametrize(
    "fault",
    [
        service(unchanged_since_start=True),
        foreign(),
        forced_by(SETTINGS),
        expired_certificate,
        lambda incident: incident.down("h1"),
        lambda incident: incident.evidence("h1", user="former"),
        lambda incident: incident.of["h1"]["options"].update(unit_binary="/former/etcd"),
        lambda incident: incident.of["h1"]["options"].update(problems=["A variable is wrong."]),
    ],
)
def test_no_trial_is_run_that_is_needless_or_would_test_something_else(fault):
    assert trial(both(changed_since_start, fault)).calls == []
