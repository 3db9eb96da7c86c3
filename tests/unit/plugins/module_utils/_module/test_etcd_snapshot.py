# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_snapshot, from its options to the files in the directory."""

import errno
import gzip
import itertools
import json
import os
from pathlib import Path
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import KeyValue, TxnResult
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import V2Keys
from ansible_collections.quorum.etcd.plugins.module_utils._functions import etcd_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import snapshot as snapshots
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot

from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import (
    BROKEN_ETCD,
    ENDPOINTS,
    fake_cluster,
    fake_rehearsals,
    in_both_modes,
    run_task,
)
from tests.unit.plugins.module_utils._operations.backup.test_retention import store
from tests.unit.plugins.module_utils._operations.backup.test_snapshot import DATABASE, blobs
from tests.unit.plugins.module_utils._operations.scripted_cluster import CLUSTER_ID, ScriptedEndpoint
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT

OLD_REVISION = 4
LIVE_REVISION = 5
RECORD = json.loads(Path(f"{SNAPSHOT}.json").read_text())
FOREIGN = {"etcd.db": SNAPSHOT.read_bytes(), "etcd.db.json": json.dumps(RECORD).encode()}
EXISTING = {**FOREIGN, "etcd.db.json": json.dumps({**RECORD, "cluster_id": f"{CLUSTER_ID:x}"}).encode()}
ASIDE = f"etcd.db.replaced-{RECORD['sha256'][:8]}"


def serve_keys(monkeypatch, keys=(), version=errors.COMPACTED_REVISION, revision=LIVE_REVISION):
    """Makes the scripted cluster list these keys. `version` answers a read of the history, or is its error code."""

    def txn(_endpoint, request):
        read = request["success"][0]["request_range"]
        if not read["revision"]:
            return TxnResult(True, revision, dict(keys))
        if isinstance(version, str):
            raise EtcdError(version, version)
        return TxnResult(True, revision, version(read["key"], read["revision"]))

    monkeypatch.setattr(ScriptedEndpoint, "txn", txn)


def serve_snapshots(monkeypatch, has_quorum=True):
    """Starts a scripted cluster at LIVE_REVISION. Returns the list of the timeouts of its snapshot streams."""
    timeouts = []

    def snapshot(_endpoint, silence):
        timeouts.append(silence)
        return blobs(DATABASE)

    cluster = fake_cluster(monkeypatch, etcd_snapshot)
    cluster.revision = LIVE_REVISION
    cluster.confirms_lists = has_quorum
    monkeypatch.setattr(ScriptedEndpoint, "snapshot", snapshot)
    serve_keys(monkeypatch)
    return timeouts


@pytest.fixture(autouse=True)
def streams(monkeypatch):
    return serve_snapshots(monkeypatch)


@pytest.fixture(autouse=True)
def rehearsals(monkeypatch, tmp_path):
    return fake_rehearsals(monkeypatch, tmp_path)


def run(root, **options):
    return run_task("etcd_snapshot", dest=root / "etcd.db", endpoints=ENDPOINTS, **options)


def revision_in(root):
    return read_snapshot(str(root / "etcd.db")).revision


@pytest.mark.option("dest", "stall_timeout")
@pytest.mark.parametrize("rehearse_with", [None, "/opt/etcd"])
def test_snapshot_is_taken_with_its_record(tmp_path, streams, rehearse_with):
    result = run(tmp_path, stall_timeout=7, rehearse_with=rehearse_with)
    assert (result.changed, result["rehearsed"]) == (True, bool(rehearse_with))
    assert sorted(os.listdir(tmp_path)) == ["etcd.db", "etcd.db.json"]
    assert (revision_in(tmp_path), streams) == (LIVE_REVISION, [7, 7])


V2_UNANSWERED, V2_OFF = V2Keys(None), V2Keys([])
V2_HIDDEN, V2_EMPTY, V2_LISTED = (V2Keys(names, is_served=True) for names in (None, [], ["/old"]))


def list_v2_keys(monkeypatch, listings=(V2_UNANSWERED, V2_OFF, V2_LISTED)):
    """Makes the scripted cluster an old one, whose members answer the request for v2 keys with these listings."""
    fake_cluster(monkeypatch, etcd_snapshot).version = "3.5.30"
    monkeypatch.setattr(snapshots, "list_v2_keys", mock.Mock(side_effect=itertools.cycle(listings)))


@pytest.mark.parametrize(
    ("listings", "refusal", "warns"),
    [
        ([V2_OFF, V2_HIDDEN], "v2_keys", False),
        ([V2_HIDDEN, V2_EMPTY], None, False),
        ([V2_UNANSWERED, V2_EMPTY], None, False),
        ([V2_OFF], None, False),
        ([V2_UNANSWERED, V2_OFF], None, True),
        ([V2_UNANSWERED], None, True),
    ],
)
@pytest.mark.parametrize("check_mode", [False, True])
def test_unknown_v2_keys_are_not_absent(tmp_path, monkeypatch, listings, refusal, warns, check_mode):
    list_v2_keys(monkeypatch, listings)
    result = run(tmp_path, check_mode=check_mode)
    assert (None if result.ok else result.refusal, bool(result.warnings)) == (refusal, warns)


@pytest.mark.option("accept")
def test_v2_keys_are_left_out_only_with_consent(tmp_path, monkeypatch):
    list_v2_keys(monkeypatch)
    assert (run(tmp_path).refusal, read_tree(tmp_path)) == ("v2_keys", {})
    assert run(tmp_path, accept="v2_keys").changed
    assert revision_in(tmp_path) == LIVE_REVISION


@pytest.mark.option("force")
@pytest.mark.parametrize(("force", "revision"), [(None, OLD_REVISION), (True, LIVE_REVISION)])
def test_existing_snapshot_is_replaced_only_with_force(tmp_path, force, revision):
    write_tree(tmp_path, EXISTING)
    assert run(tmp_path, force=force).changed is bool(force)
    assert revision_in(tmp_path) == revision


@pytest.mark.parametrize("files", [FOREIGN, {"etcd.db": FOREIGN["etcd.db"]}], ids=["record", "no record"])
def test_snapshot_of_another_cluster_is_set_aside(tmp_path, files):
    write_tree(tmp_path, files)
    older = store(tmp_path, 5).path
    before = read_tree(tmp_path)
    planned = run(tmp_path, keep=1, check_mode=True)
    assert read_tree(tmp_path) == before
    for result in (planned, run(tmp_path, keep=1)):
        assert (result.changed, result["set_aside"], result["removed"]) == (True, str(tmp_path / ASIDE), [older])
    assert read_tree(tmp_path).items() >= {name.replace("etcd.db", ASIDE): files[name] for name in files}.items()
    assert (revision_in(tmp_path), run(tmp_path, keep=1).changed) == (LIVE_REVISION, False)


def test_a_file_that_was_set_aside_is_never_overwritten(tmp_path):
    write_tree(tmp_path, {**FOREIGN, ASIDE: b"earlier"})
    assert run(tmp_path)["set_aside"] == str(tmp_path / f"{ASIDE}_2")
    assert read_tree(tmp_path)[ASIDE] == b"earlier"


def test_a_run_that_was_killed_after_moving_the_record_is_finished(tmp_path):
    write_tree(tmp_path, {"etcd.db": FOREIGN["etcd.db"], f"{ASIDE}.json": FOREIGN["etcd.db.json"]})
    assert read_snapshot(run(tmp_path)["set_aside"]).cluster_id == RECORD["cluster_id"]


def test_snapshot_of_another_cluster_stays_in_place_without_a_good_successor(tmp_path, monkeypatch):
    write_tree(tmp_path, FOREIGN)
    assert run(tmp_path, rehearse_with=BROKEN_ETCD).refusal == "rehearsal_failed"
    with mock.patch.object(snapshots, "rename", side_effect=OSError(errno.EIO, "failed")):
        assert run(tmp_path).refusal == "path_unusable"
    assert read_tree(tmp_path) == FOREIGN
    serve_snapshots(monkeypatch, has_quorum=False)
    result = run(tmp_path)
    assert (result.refusal, "set_aside" in result.json) == ("no_quorum", False)
    assert read_tree(tmp_path).items() >= FOREIGN.items()


@pytest.mark.parametrize(
    ("answers", "counts"),
    [
        ({"version": lambda key, revision: {key: KeyValue(b"value", revision)}}, True),
        ({"keys": {b"k": KeyValue(b"", 5), b"later": KeyValue(b"", 6)}, "revision": 6}, True),
        ({"version": errors.NO_SPACE}, True),
        ({"revision": 4}, False),
        ({"keys": {b"other": KeyValue(b"", 5)}}, False),
        ({"version": lambda key, revision: {key: KeyValue(b"other", revision)}}, False),
        ({"version": lambda _key, _revision: {}}, False),
    ],
)
def test_snapshot_with_the_clusters_id_counts_unless_their_writes_differ(tmp_path, monkeypatch, answers, counts):
    run(tmp_path)
    serve_keys(monkeypatch, **answers)
    assert run(tmp_path).changed is not counts


def test_existing_snapshot_does_not_count_if_the_comparison_fails(tmp_path, monkeypatch):
    write_tree(tmp_path, EXISTING)
    serve_keys(monkeypatch, version=errors.PERMISSION_DENIED)
    assert (run(tmp_path).error, read_tree(tmp_path)) == ("permission_denied", EXISTING)


@pytest.mark.option("state")
def test_verification_never_takes_a_snapshot(tmp_path, streams):
    assert run(tmp_path, state="verified").refusal == "snapshot_missing"
    write_tree(tmp_path, EXISTING)
    assert not run(tmp_path, state="verified", force=True).changed
    assert (read_tree(tmp_path), streams) == (EXISTING, [])


@pytest.mark.option("check_mode")
@pytest.mark.parametrize("options", [{}, {"force": True}, {"force": True, "rehearse_with": None}])
def test_check_mode_neither_writes_nor_rehearses(tmp_path, rehearsals, options):
    write_tree(tmp_path, EXISTING)
    result = run(tmp_path, check_mode=True, **{"rehearse_with": "/opt/etcd", **options})
    assert (result.changed, result["rehearsed"]) == (bool(options), False)
    assert (read_tree(tmp_path), rehearsals) == (EXISTING, [])


@pytest.mark.option("rehearse_with")
@pytest.mark.parametrize(("force", "revision"), [(False, OLD_REVISION), (True, LIVE_REVISION)])
def test_resulting_snapshot_is_rehearsed_once(tmp_path, rehearsals, force, revision):
    write_tree(tmp_path, EXISTING)
    assert run(tmp_path, force=force, rehearse_with="/opt/etcd")["rehearsed"]
    assert rehearsals == [("/opt/etcd", revision)]


def test_failed_rehearsal_replaces_and_deletes_nothing(tmp_path):
    write_tree(tmp_path, EXISTING)
    store(tmp_path, 5)
    before = read_tree(tmp_path)
    assert run(tmp_path, force=True, keep=1, rehearse_with=BROKEN_ETCD).refusal == "rehearsal_failed"
    assert read_tree(tmp_path) == before


@pytest.mark.option("keep", "keep_days")
@in_both_modes
@pytest.mark.parametrize(("retention", "kept"), [({}, 3), ({"keep": 2}, 1), ({"keep_days": 2}, 2)])
def test_retention_applies_unless_in_check_mode(tmp_path, check_mode, retention, kept):
    paths = [store(tmp_path, age).path for age in (0.5, 1, 5)]
    assert run(tmp_path, check_mode=check_mode, **retention)["removed"] == paths[kept:]
    assert list(filter(os.path.exists, paths)) == (paths if check_mode else paths[:kept])


def test_retention_alone_is_a_change(tmp_path):
    run(tmp_path)
    store(tmp_path, 5)
    assert [run(tmp_path, keep=1).changed for _run in range(2)] == [True, False]


@pytest.mark.option("skip_hash_check", "max_size")
@pytest.mark.parametrize(
    ("content", "refused", "code", "allowed"),
    [
        pytest.param(DATABASE, {}, "snapshot_damaged", {"skip_hash_check": True}, id="no checksum"),
        pytest.param(
            gzip.compress(SNAPSHOT.read_bytes()),
            {"max_size": "1KiB"},
            "snapshot_too_large",
            {"max_size": "1MiB"},
            id="archive",
        ),
    ],
)
def test_other_file_than_a_plain_snapshot_is_verified_only_if_allowed(tmp_path, content, refused, code, allowed):
    write_tree(tmp_path, {"etcd.db": content})
    assert run(tmp_path, state="verified", **refused).refusal == code
    assert run(tmp_path, state="verified", **allowed)["snapshot"]["path"] == str(tmp_path / "etcd.db")
    assert read_tree(tmp_path) == {"etcd.db": content}


@pytest.mark.follows("no_quorum")
def test_a_snapshot_without_quorum_is_saved_but_fails_until_it_is_taken_again(tmp_path, monkeypatch):
    good = store(tmp_path, 5)
    serve_snapshots(monkeypatch, has_quorum=False)
    for _repetition in range(2):
        result = run(tmp_path, keep=1)
        assert (result["failed"], result["refusal"]["code"], result["snapshot"]["is_stale"]) == (
            True,
            "no_quorum",
            True,
        )
    assert not run(tmp_path, state="verified", keep=1).changed
    assert os.path.exists(good.path)

    serve_snapshots(monkeypatch)
    assert run(tmp_path, force=True)["snapshot"]["is_stale"] is False


def test_a_snapshot_without_quorum_does_not_replace_the_existing_one(tmp_path, monkeypatch):
    write_tree(tmp_path, EXISTING)
    serve_snapshots(monkeypatch, has_quorum=False)
    assert run(tmp_path, force=True)["snapshot"]["path"] == str(tmp_path / "etcd.db.stale")
    assert revision_in(tmp_path) == OLD_REVISION
