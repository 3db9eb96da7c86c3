# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Staging, activating and committing a host's files."""

import base64

import pytest

from tests.support.module_results import error
from tests.support.recorder import RUN_ID
from tests.unit.plugins.module_utils._core.role.runs import PKI, SCRIPT, SETTINGS, Run, change, move
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import foreign, renewing

COMMIT, RELEASE, HANDSHAKE = "member_change commit", "host_lease release", "served_certificate"


def finishing(run=None, **plan):
    run = run or Run()
    run.plan.update({"has_moves": False, "needs_completion": False, **plan})
    return run


def test_keys_are_staged_as_secrets_and_tested_before_they_are_live():
    step = play("change.stage", renewing(Run()).context())
    args = step.args("member_change stage")
    assert (args["secrets"][f"{PKI}/peer.key"], len(args["certificates"])) == ("KEY2", 3)
    assert args["change"]["run_id"] == RUN_ID
    assert "KEY" not in str(args["files"])
    assert args["preflight"]["unit"] == "unit"


def test_a_staging_that_fails_is_undone_by_the_release():
    step = play("change.stage", Run().context(), member_change=error("preflight_failed"))
    assert step.leases["h1"].change_record == "/etc/etcd/change.json"


def test_nothing_is_staged_for_another_tools_member():
    assert play("change.stage", foreign("restore").context()).outcome == "idle"


@pytest.mark.parametrize(("together", "contents"), [([], []), (["n1"], ['A=1\nQUORUM_ETCD_TRUST="abcd"'])])
def test_an_expired_ca_changes_only_the_mark_in_the_live_settings(together, contents):
    state = renewing(Run(), unusable=["n1"], restart_together=together).context(certificates_only=True)
    live = {"content": base64.b64encode(b'A=1\nQUORUM_ETCD_TRUST="0123"').decode()}
    step = play("change.stage_usable_certificates", state, probes=live)
    assert [one["content"] for one in step.args("member_change")["files"] if one["path"] == SETTINGS] == contents
    assert live["content"] not in str(step.result)


def test_only_files_that_the_running_member_does_not_use_are_activated_early():
    run = Run()
    assert play("change.activate_tls", run.context()).outcome == "idle"
    run.certificates["hosts"][0]["installs_ca"] = True
    assert play("change.activate_tls", run.context()).args(COMMIT)["only"] == [f"{PKI}/ca.crt", f"{PKI}/peer-ca.crt"]


def test_new_certificates_are_committed_only_once_they_are_served():
    activation, commit = play("change.renew_certificates", Run().context(move={"host": "h1"})).calls
    assert (activation.label, commit.label, commit.args["only"]) == ("member_change activate", COMMIT, [])
    assert SETTINGS not in activation.args["only"]
    assert "served_at" in commit.args["handshakes"]["certificates"][0]


@pytest.mark.parametrize(("paths", "labels"), [([f"{PKI}/peer.crt"], [COMMIT]), ([], [])])
def test_replaced_certificates_are_committed_if_any_are_staged(paths, labels):
    assert play("change.commit_certificates", Run().context(change=change(*paths))).labels == labels


def test_the_moves_are_recorded_before_a_second_plan():
    run = Run()
    run.moves(move("restart", 2))
    assert play("change.record", run.context()).result["applied"] == [["restart", "n2"]]


@pytest.mark.parametrize(("bootstrap", "paths", "cluster_id"), [([], [SETTINGS], "c1"), (["n1"], [], "new")])
def test_the_history_is_written_in_the_call_that_commits(bootstrap, paths, cluster_id):
    run = Run()
    run.plan["bootstrap"] = bootstrap
    run.observed()["history"]["record"] = None
    step = play("change.commit", run.context(change=change(*paths)))
    history = step.args(COMMIT)["history"]
    assert (step.labels, history["record"]["cluster_id"]) == ([COMMIT], cluster_id)
    assert (history["path"], history["data_dir"]) == ("/var/lib/quorum-etcd/etcd.history.json", "/var/lib/etcd/data")


def test_without_a_staged_change_the_script_and_the_history_are_written_directly():
    run = finishing()
    run.observed()["files"][SCRIPT] = run.observed()["history"]["record"] = None
    run.observed()["service"].update(enabled=False, dependents=["app.service"])
    step = play("change.finish", run.context())
    written = [call.args["files"][0]["path"] for call in step.all("host_files")]
    assert written == [SCRIPT, "/var/lib/quorum-etcd/etcd.history.json"]
    assert step.labels[2:] == ["member_service enable", HANDSHAKE, RELEASE, "member_service start_dependents"]


@pytest.mark.parametrize(
    ("release", "needs_completion", "is_held"), [(True, False, False), (True, True, True), (False, False, True)]
)
def test_the_lease_is_kept_for_the_work_that_follows(release, needs_completion, is_held):
    step = play("change.finish", finishing(needs_completion=needs_completion).context(), {"release": release})
    assert ("h1" in step.leases, RELEASE not in step.labels) == (is_held, is_held)


@pytest.mark.parametrize(
    ("answers", "outcome"),
    [
        ([error("timeout")] * 3 + [{}], "ok"),
        ([error("timeout")] * 4 + [{}], "timeout"),
        ([{"has_quorum": False}], "verification_failed"),
    ],
)
def test_the_members_are_verified_before_the_lease_is_released(answers, outcome):
    step = play("change.finish", finishing(has_moves=True).context(), etcd_cluster_info=answers)
    assert (step.outcome, RELEASE in step.labels) == (outcome, outcome == "ok")


def test_the_handshakes_are_verified_with_or_without_a_lease():
    assert play("change.verify_tls", Run().context()).labels == [HANDSHAKE, RELEASE]
    assert play("change.verify_tls", Run().context(), leases={}).labels == [HANDSHAKE]
    assert play("change.verify_tls", Run(tls=False).context()).outcome == "idle"


def test_a_commit_does_not_rewrite_a_current_history():
    run = Run()
    run.observed()["history"]["record"] = None
    first = play("change.commit", run.context(change=change(SETTINGS)))
    run.observed()["history"]["record"] = first.args(COMMIT)["history"]["record"]
    second = play("change.commit", run.context(change=change(SETTINGS)))
    assert (second.labels, second.args(COMMIT).get("history")) == ([COMMIT], None)


@pytest.mark.parametrize("is_deployed", [True, False])
def test_check_mode_shows_the_script_only_on_a_deployed_host(is_deployed):
    run = finishing(Run(check_mode=True, is_deployed=is_deployed))
    run.observed()["files"][SCRIPT] = None
    step = play("change.finish", run.context())
    shown = [call.args["files"][0]["path"] for call in step.all("host_files")]
    assert (step.outcome, SCRIPT in shown) == ("ok", is_deployed)
