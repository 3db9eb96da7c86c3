# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host, the plan and the summary of a key restore."""

import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import key_restore
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.outcomes import preview_notes

from ..runs import Run, summarized


def outcomes(**counts):
    """The keys are named after their outcome."""
    return {
        outcome: {"count": count, "names": [f"/{outcome}/{number}" for number in range(min(count, 10))]}
        for outcome, count in counts.items()
    }


def copying(planned=None, written=None, **options):
    run = Run("restore_keys", **{"restore_from": "/a.db", "restore_keys": ["/*"], **options})
    run.shared["snapshot"] = {"host": "h2", "replay": None, "root_login": "current", "time": "Monday"}
    run.shared.update(key_plan={"outcomes": planned or {}, "verification": ""})
    run.shared.update(written_keys={"outcomes": written or {}})
    run.shared["status"] = run.shared.pop("plan")
    return run


def expire_certificate(run):
    run.observed("h2")["certificates"] = [{"path": "/client.crt", "usable": False}]
    run.observed("h2")["files"]["/client.crt"] = "checksum"


@pytest.mark.parametrize(
    ("arrange", "host"),
    [
        (lambda _run: None, "h2"),
        (lambda run: run.host("h2").update(running=False), "h2"),
        (lambda run: run.make_new("h2"), "h1"),
        (lambda run: run.of["h2"]["options"]["desired"].update(lacks_client_certificate=True), "h1"),
        (expire_certificate, "h1"),
    ],
    ids=["healthy", "stopped", "new", "no certificate", "expired certificate"],
)
def test_the_host_of_the_source_writes_if_it_can_connect(arrange, host):
    run = copying()
    arrange(run)
    assert key_restore.writing_host(run.context(), {"host": "h2", "path": "/a.db", "is_temporary": False}) == host


def test_the_plan_counts_every_outcome_and_names_the_keys_that_differ():
    planned = outcomes(create=25, overwrite=1, different=2, lease_gone=3, released=5, same=4)
    text = key_restore.plan_text(copying().context(), None, "", planned)
    counts = re.findall(r"^([+~!=]) \w+ (\d+)", text, re.MULTILINE)
    assert counts == [("+", "25"), ("~", "1"), ("!", "2"), ("!", "3"), ("!", "5"), ("=", "4")]
    assert ([text.count(f"/{outcome}/") for outcome in planned], "15 more" in text) == ([10, 1, 2, 3, 5, 0], True)


@pytest.mark.parametrize(("last_index", "words"), [(None, "Monday"), (14, "entry 14")])
def test_the_plan_names_its_source(last_index, words):
    source = key_restore.plan_text(copying().context(), last_index, "", {}).splitlines()[0]
    assert ("/a.db on h2" in source, words in source) == (True, True)


def test_control_characters_of_a_pattern_are_escaped():
    assert r"/a\x1b\x0a*" in key_restore.plan_text(copying(restore_keys=["/a\x1b\n*"]).context(), None, "", {})


@pytest.mark.parametrize("backs_up", [False, True])
def test_the_plan_names_the_variable_that_prevents_the_backup(backs_up):
    text = key_restore.plan_text(copying(backup_before_change=backs_up).context(), None, "", outcomes(overwrite=1))
    assert ("etcd_cluster_backup_before_change" in text) != backs_up


def test_the_summary_counts_the_written_keys_instead_of_the_planned_ones():
    run = copying(outcomes(create=9, overwrite=9), outcomes(create=7, overwrite=1))
    assert set(re.findall(r"(\w+) (\d+) key", str(summarized(run.context())))) == {("Created", "7"), ("Overwrote", "1")}


@pytest.mark.parametrize("written", [outcomes(create=1), {}])
def test_the_plan_and_the_summary_of_written_keys_say_how_far_the_replay_is_verified(written):
    run = copying(outcomes(create=1), written)
    run.shared["key_plan"]["verification"] = "Verified."
    assert "Verified." in key_restore.plan_text(run.context(), 14, "Verified.", {})
    assert ("Verified." in summarized(run.context())["changes"]) == bool(written)


@pytest.mark.parametrize(
    ("stage", "outcome"),
    [
        *(("planned", outcome) for outcome in ("different", "terminating", "reassigned", "taken_over", "lease_gone")),
        ("planned", "released"),
        *(("written", outcome) for outcome in ("lease_gone", "changed_since_plan", "changed_again")),
    ],
)
def test_the_summary_lists_the_keys_that_are_not_restored(stage, outcome):
    summary = summarized(copying(**{stage: outcomes(**{outcome: 5})}).context())
    assert f"5 keys (/{outcome}/0, /{outcome}/1, /{outcome}/2, and 2 more)" in str(summary)


def test_the_offer_to_overwrite_keeps_the_other_consents():
    run = copying(outcomes(different=1), check_mode=True, accept=["other_cluster_backup"])
    (note,) = preview_notes(run.context())
    assert "etcd_cluster_accept=other_cluster_backup,keys_differ" in note.split()


def test_retention_cannot_delete_the_source():
    keys, whole, backup = (
        Run(name, backup_keep=1, backup_keep_days=1).context().desired["backup"]
        for name in ("restore_keys", "restore", "backup")
    )
    for name in ("keep", "keep_days"):
        assert keys[name] == whole[name] != backup[name]


def test_the_summary_names_ten_keys_that_are_gone_again():
    assert "/gone/9" in str(summarized(copying(written=outcomes(create=20, gone=12)).context()))


def test_a_list_ends_with_the_variable_that_it_lacks():
    (note,) = preview_notes(copying(restore_keys=[]).context())
    assert "etcd_cluster_restore_keys" in note


@pytest.mark.parametrize(
    ("planned", "codes"),
    [
        *((outcomes(**{outcome: 1}, different=1, lease_gone=1), []) for outcome in ("create", "overwrite", "same")),
        *((outcomes(**{outcome: 1}), ["keys_differ"]) for outcome in ("different", "terminating", "reassigned")),
        (outcomes(different=1, lease_gone=1), ["keys_differ"]),
        (outcomes(lease_gone=1), ["no_keys_selected"]),
        (outcomes(taken_over=1), ["no_keys_selected"]),
        (outcomes(released=1), ["no_keys_selected"]),
    ],
)
def test_a_plan_must_leave_a_key_with_the_value_of_the_source(planned, codes):
    refusals = list(key_restore.check_any_restored(copying().context(), planned))
    assert [refusal.code for refusal in refusals] == codes
    assert all(f"/{outcome}/0" in refusal.next_step for refusal in refusals for outcome in planned)


@pytest.mark.parametrize("outcome", ["different", "terminating"])
def test_the_refusal_of_differing_keys_keeps_the_other_consents(outcome):
    run = copying(accept=["other_cluster_backup"])
    (refusal,) = key_restore.check_any_restored(run.context(), outcomes(**{outcome: 1}))
    assert "etcd_cluster_accept=other_cluster_backup,keys_differ" in refusal.next_step
