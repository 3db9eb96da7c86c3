# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that copy keys into the running cluster."""

import os
import shlex

import pytest
from ansible_collections.quorum.etcd.plugins.plugin_utils import _plaintext
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import protections

from tests.support.accepted_codes import all_codes_but
from tests.support.module_results import PLANNED_WRITES, REPLAYED, error, refused
from tests.unit.plugins.module_utils._core.role.data.test_deletions import commands_in
from tests.unit.plugins.module_utils._core.role.data.test_key_restore import outcomes
from tests.unit.plugins.module_utils._core.role.instances import POD, instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import serving
from tests.unit.plugins.plugin_utils._steps.states import ON_HOST, with_backup, with_logs
from tests.unit.plugins.plugin_utils._steps.test_protections import backup
from tests.unit.plugins.plugin_utils._steps.test_replay import APPLY, GAP, OTHER_HISTORY, SEARCH, from_wals, replays

FILE = {"host": "h3", "path": PLANNED_WRITES, "is_temporary": True}


def selecting(holder="", logs=None, **options):
    run = Run("restore_keys", **{"restore_from": ON_HOST, "restore_keys": ["/sample/*"], **options})
    del run.shared["plan"]
    return with_logs(with_backup(run, holder), **(logs or {}))


def plan(run, found=None, **by_host):
    return play(
        "restore_keys.plan",
        run.context(),
        member_keys={"outcomes": found or outcomes(create=3)},
        **replays(**by_host),
        **serving(),
    )


def write(planned, answer=None, manager="", **options):
    state = selecting(**options).context(
        key_plan={"outcomes": planned, "file": FILE, "takes_backup": False, "managers": {"2f": manager}}
    )
    return play("restore_keys.write", state, member_keys=answer or {})


@pytest.mark.parametrize(
    ("check_mode", "until", "reads"),
    [
        (False, "", [SEARCH]),
        (True, "", [SEARCH]),
        (False, "14", [APPLY]),
        (True, "14", [SEARCH, APPLY]),
    ],
)
def test_the_wal_is_compared_with_the_backup_before_the_keys_are_planned(check_mode, until, reads):
    step = plan(selecting("h3", check_mode=check_mode, restore_until=until))
    history = ["member_keys search"] if check_mode and not until else []
    assert step.labels == [*reads, *history, "member_keys plan"]
    assert (step.result["file"], any(step.shown)) == (FILE, SEARCH in reads)
    assert ("entry 14" in step.result["text"]) == bool(until)


@pytest.mark.parametrize(
    ("outcome", "backs_up", "changed", "takes_backup"),
    [
        ("create", True, True, False),
        ("overwrite", True, True, True),
        ("overwrite", False, True, False),
        *((outcome, True, False, False) for outcome in ("same", "different", "lease_gone")),
    ],
)
def test_only_writes_are_a_change_and_only_overwrites_need_a_backup(outcome, backs_up, changed, takes_backup):
    step = plan(selecting(backup_before_change=backs_up), outcomes(**{"same": 1, outcome: 2}))
    assert (step.result["changed"], step.result["takes_backup"]) == (changed, takes_backup)
    assert step.result["text"] in (step.result["diff"]["prepared"] if changed else step.shown)


@pytest.mark.parametrize("check_mode", [False, True])
def test_a_plan_that_restores_nothing_is_shown_and_refused(check_mode):
    step = plan(selecting(check_mode=check_mode), outcomes(lease_gone=2))
    assert (step.outcome, step.result["changed"]) == ("no_keys_selected", False)
    assert "/lease_gone/1" in step.shown[-1]


@pytest.mark.parametrize(("outcome", "code"), [("create", "ok"), ("overwrite", "recipients_missing")])
def test_the_backup_of_an_encrypting_cluster_needs_its_recipients(outcome, code, monkeypatch):
    listing = {"backups": [backup()], "file": None, "problem": ""}
    monkeypatch.setattr(protections.catalog, "build_listing", lambda _directory: listing)
    assert plan(selecting(backup_dir="/b"), outcomes(**{outcome: 1})).outcome == code


@pytest.mark.parametrize(
    ("answers", "has_other_history"),
    [
        ([GAP, GAP, GAP], False),
        ([GAP, error("server_error"), GAP], False),
        ([OTHER_HISTORY, {}, {}], False),
        ([GAP, OTHER_HISTORY, GAP], True),
        ([error("server_error"), GAP, {"difference": "another term"}], True),
    ],
)
def test_without_a_target_an_unusable_wal_is_only_evidence_about_the_backup(answers, has_other_history):
    step = plan(selecting(), **dict(zip(HOSTS, answers, strict=True)))
    assert (step.outcome, step.args("member_keys")["source"]["has_other_history"]) == ("ok", has_other_history)


@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize(
    ("until", "logs", "outcome"),
    [
        ("14", {}, "wal_incomplete"),
        ("14", {"cluster_id": "c2"}, "wal_mismatch"),
        ("21", {}, "entry_not_committed"),
        ("7", {}, "invalid_variable"),
    ],
)
def test_the_backup_never_stands_in_for_a_replay_that_is_refused(check_mode, until, logs, outcome):
    step = plan(selecting(logs=logs, restore_until=until, check_mode=check_mode), **dict.fromkeys(HOSTS, GAP))
    assert (step.outcome, step.all("member_keys")) == (outcome, [])


def test_a_real_run_shows_why_no_wal_was_compared():
    assert "server_error" in plan(selecting(), **dict.fromkeys(HOSTS, error("server_error"))).shown[0]


def test_the_host_decides_about_the_backup_of_another_cluster():
    state = selecting(logs={"cluster_id": "c2"}).context()
    step = play("restore_keys.plan", state, member_keys=refused("other_cluster_backup"))
    assert (step.outcome, step.labels) == ("other_cluster_backup", ["member_keys plan"])


def test_a_wal_that_a_restore_has_set_aside_needs_no_label():
    run = selecting(logs={"suffix": "-before-restore-1"}, restore_until="14")
    reading = play("replay.read_logs", run.context())
    assert (reading.labels, reading.args("member_logs")["with_earlier"]) == (["member_logs"], True)
    assert plan(run).args(APPLY)["log"]["suffix"] == "-before-restore-1"


@pytest.mark.parametrize("until", ["", "14"])
def test_the_host_of_the_task_may_be_unreachable(until):
    run = selecting(restore_until=until)
    run.of["h1"]["observed"] = {"unreachable": True}
    reading = play("replay.read_logs", run.context())
    run.of["h1"]["logs"] = reading.result
    step = plan(run)
    assert (reading.calls, step.outcome, {call.host for call in step.calls}) == ([], "ok", {"h2"})


def test_a_selection_without_a_match_is_refused_after_the_deletions_are_shown():
    step = plan(selecting(restore_keys=["/mistyped/*"], check_mode=True))
    assert (step.outcome, step.all("member_keys"), len(commands_in(step.shown[0]))) == ("no_keys_selected", [], 1)


@pytest.mark.parametrize("check_mode", [False, True])
def test_one_pattern_without_a_match_is_refused(check_mode):
    accept = all_codes_but("unmatched_pattern")
    step = plan(selecting(restore_keys=["/sample/a", "/mistyped/*"], accept=accept, check_mode=check_mode))
    assert (step.outcome, step.all("member_keys")) == ("unmatched_pattern", [])


def test_an_accepted_pattern_without_a_match_is_named():
    step = plan(selecting(restore_keys=["/sample/a", "/mistyped/*"], accept=["unmatched_pattern"]))
    (warning,) = step.warnings
    assert (step.outcome, "/mistyped/*" in warning) == ("ok", True)


@pytest.mark.parametrize(("until", "path"), [("", ON_HOST), ("14", REPLAYED)])
def test_the_source_is_fetched_from_a_host_that_cannot_connect(until, path):
    run = selecting("h3", restore_until=until)
    run.of["h3"]["options"]["desired"]["lacks_client_certificate"] = True
    step = plan(run)
    fetching, planning = step.calls[1:]
    assert (fetching.host, fetching.args["path"], fetching.args["is_temporary"]) == ("h3", path, bool(until))
    assert (planning.host, bool(planning.upload), step.result["file"]["host"]) == ("h1", True, "h1")


@pytest.mark.parametrize("cluster_id", ["c1", "c2"], ids=["outline", "selected keys"])
def test_a_controller_without_a_temporary_directory_is_refused(cluster_id, monkeypatch):
    monkeypatch.setattr(_plaintext, "new_directory", lambda: os.mkdir("/proc/none"))
    step = plan(selecting(logs={"cluster_id": cluster_id}))
    assert (step.outcome, step.calls) == ("path_unusable", [])


@pytest.mark.parametrize(("rehearses", "labels"), [(True, ["member_image_binary"]), (False, [])])
def test_the_binary_of_a_static_pod_is_copied_only_to_rehearse_the_backup(rehearses, labels):
    run = selecting(backup_rehearse=rehearses).discover(instance(supervisor=POD, image="etcd:3.6"))
    assert play("restore.copy_binary", run.context()).labels == labels


@pytest.mark.parametrize("outcome", ["create", "overwrite"])
def test_the_keys_are_written_by_the_host_that_has_the_plan(outcome):
    written = outcomes(**{outcome: 1}, changed_since_plan=1)
    step = write(outcomes(**{outcome: 2}), {"outcomes": written})
    assert [(call.host, call.check_mode) for call in step.all("member_keys write")] == [("h3", False)]
    assert (step.outcome, step.result["changed"], step.result["outcomes"]) == ("ok", True, written)


def test_check_mode_writes_nothing():
    step = write(outcomes(create=1), check_mode=True)
    assert (step.outcome, step.calls, step.result["outcomes"]) == ("idle", [], {})


def test_a_plan_without_writes_is_verified_and_is_no_change():
    step = write(outcomes(same=1, different=1, lease_gone=1), {"changed": False})
    assert (step.outcome, step.labels, step.result["changed"]) == ("ok", ["member_keys write"], False)


@pytest.mark.parametrize("written", [outcomes(create=2, gone=2), outcomes(lease_gone=2), {}])
def test_the_run_fails_if_no_key_stays(written):
    assert write(outcomes(create=2), {"outcomes": written, "has_stayed": False}).outcome == "verification_failed"


def test_an_interruption_keeps_its_code_and_counts_the_written_keys():
    failure = {**error("server_error"), "changed": True, "outcomes": outcomes(create=4, overwrite=3, lease_gone=1)}
    step = write(outcomes(create=9), failure)
    assert (step.outcome, step.result["changed"], "7 keys" in step.warnings[0]) == ("server_error", True, True)


def test_a_key_that_is_too_large_fails_the_run():
    step = write(outcomes(create=2), {"outcomes": outcomes(create=1, too_large=1)})
    assert (step.outcome, "/too_large/0" in step.result["msg"]) == ("verification_failed", True)


@pytest.mark.parametrize(("outcome", "code"), [("object_lost", "verification_failed"), ("gone", "ok")])
def test_only_a_lost_kubernetes_object_fails_the_run(outcome, code):
    assert write(outcomes(create=2), {"outcomes": outcomes(create=2, **{outcome: 1})}).outcome == code


def test_a_value_that_kubernetes_has_not_reserved_fails_the_run():
    step = write(outcomes(same=1), {"outcomes": outcomes(unreserved=1)})
    assert (step.outcome, "/unreserved/0" in step.result["msg"]) == ("verification_failed", True)


@pytest.mark.parametrize(("manager", "count"), [("cp1", 1), ("", 0)])
def test_the_wait_for_reservations_is_announced_only_under_kubernetes(manager, count):
    assert len(write(outcomes(create=1), manager=manager).shown) == count


def listing(answer=None, **options):
    run = with_logs(with_backup(Run("restore_keys", restore_from=ON_HOST, restore_keys=[], **options), "h3"))
    assert run.context().desired["read_only"]
    return play(
        "restore_keys.list_deletions", run.context(), **(from_wals(answer) if answer else replays()), **serving()
    )


@pytest.mark.parametrize(("until", "warnings"), [("", 0), ("14", 1)])
def test_without_a_selection_the_deletions_are_only_listed(until, warnings):
    step = listing(restore_until=until, forget="etcd")
    assert (step.outcome, step.result["changed"]) == ("ok", False)
    assert step.labels == [SEARCH, "member_keys search"]
    assert (len(commands_in(step.shown[0])), len(step.warnings)) == (1, warnings)


def test_a_list_that_cannot_be_made_fails_the_run():
    assert listing(GAP).outcome == "wal_incomplete"


@pytest.mark.parametrize(
    ("holder", "collectors", "accept", "expected"),
    [
        ("first", None, [], ("would_be_garbage_collected", 0)),
        ("first", None, all_codes_but("would_be_garbage_collected"), ("would_be_garbage_collected", 0)),
        ("first", None, ["would_be_garbage_collected"], ("ok", 1)),
        ("second", ["second"], [], ("would_be_garbage_collected", 0)),
        ("second", ["first"], [], ("ok", 0)),
        ("second", [], [], ("ok", 1)),
        ("second", ["", "first"], [], ("ok", 1)),
        ("", None, [], ("ok", 1)),
    ],
)
def test_owned_objects_need_another_collector_than_that_of_their_deletion(holder, collectors, accept, expected):
    owned = {"keys": {"count": 1, "names": ["/registry/pods/a/b"]}, "holder": holder, "source_holder": "first"}
    step = play(
        "restore_keys.plan",
        selecting("h3", restore_until="14", accept=accept).context(),
        member_keys={"outcomes": outcomes(create=1), "owned": [owned]},
        **serving(),
        **{SEARCH: {"found": {"collectors": collectors or []}}},
    )
    assert (step.outcome, len(step.warnings)) == expected
    assert (SEARCH in step.labels) == (collectors is not None)


CONFLICT = {"value": "node port 30080", "restored": "/a/old", "holder": "/a/new", "patterns": ["/a/old"]}


def plan_with_conflict(count, **options):
    answer = {"outcomes": outcomes(create=count), "conflicts": [CONFLICT]}
    state = selecting("h3", **options).context()
    return play("restore_keys.plan", state, member_keys=answer, **replays(), **serving())


@pytest.mark.parametrize(("variable", "value"), [("restore_until", "14"), ("restore_revision", "3")])
def test_a_conflict_is_refused_with_the_command_for_the_rest(variable, value):
    step = plan_with_conflict(2, accept=["keys_differ"], **{variable: value})
    (command,) = commands_in(step.shown[-1])
    assert (step.outcome, step.result["changed"]) == ("allocation_conflict", False)
    assert {"/a/old", "/a/new", "30080"} <= set(step.result["msg"].replace(".", " ").split())
    assert shlex.split(command)[-5::2] == [
        f"etcd_cluster_{variable}={value}",
        "etcd_cluster_accept=keys_differ",
        '{"etcd_cluster_restore_keys": ["/sample/*", {"except": ["/a/old"]}]}',
    ]


def test_no_command_is_printed_if_every_key_has_a_conflict():
    step = plan_with_conflict(1)
    assert (step.outcome, commands_in(step.shown[-1])) == ("allocation_conflict", [])


@pytest.mark.parametrize(
    ("accept", "planned", "written"),
    [
        (["allocation_conflict"], "ok", "ok"),
        (all_codes_but("allocation_conflict"), "allocation_conflict", "verification_failed"),
    ],
)
def test_only_its_own_code_allows_a_conflict_before_or_after_the_writes(accept, planned, written):
    step = plan_with_conflict(2, accept=accept)
    assert (step.outcome, len(step.warnings)) == (planned, planned == "ok")
    answer = {"outcomes": outcomes(create=2), "conflicts": [CONFLICT]}
    assert write(outcomes(create=2), answer, accept=accept).outcome == written
