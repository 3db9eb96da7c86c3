# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of a search in the WAL and of a key restore."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.writes import Write
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.sources import save_write

from tests.support.module_results import PLANNED_WRITES, REPLAYED, STAGING
from tests.unit.plugins.module_utils._core.role.data.test_key_restore import outcomes
from tests.unit.plugins.module_utils._core.role.instances import POD
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    WAITING,
    arguments,
    cluster,
    connection,
    data_of,
    foreign,
    record,
    set_options,
    status_query,
)
from tests.unit.plugins.plugin_utils._steps.host_backups import serving
from tests.unit.plugins.plugin_utils._steps.states import ON_HOST, SHA256, SNAPSHOT, with_backup, with_logs
from tests.unit.plugins.plugin_utils._steps.test_key_history import sending
from tests.unit.plugins.plugin_utils._steps.test_replay import APPLY, SEARCH, STORED

PATTERNS = ["/sample/a", "*c"]
SELECTION = {"restore_from": ON_HOST, "restore_keys": PATTERNS}


def log_of(host):
    return {**data_of(host), "suffix": "-kept", "uses_wal": True, "archived": None}


def plan(run, holder):
    return record("restore_keys.plan", with_logs(with_backup(run, holder), suffix="-kept").context("h2"))


def test_history_is_saved_with_the_credentials_of_the_query_host(tmp_path):
    state = cluster("restore_keys", backup_dir=str(tmp_path)).context("h2")
    assert arguments(record("key_history.save", state, member_keys=sending()), "member_keys save", "h1") == {
        **connection("h1"),
        "staging": STAGING,
        "stall_timeout": 33,
    }


def test_history_is_searched_for_the_selection_on_the_host_of_the_backup():
    step = plan(cluster("restore_keys", check_mode=True, **SELECTION), "h3")
    assert arguments(step, "member_keys search", "h3") == {"path": ON_HOST, "patterns": PATTERNS}


@pytest.mark.parametrize(
    ("holder", "host", "source"), [("", "h1", {"staging": STAGING}), ("h3", "h3", {"path": ON_HOST})]
)
def test_search_gets_the_selection_and_the_end_of_the_wal(holder, host, source):
    step = plan(cluster("restore_keys", check_mode=True, restore_until="14", **SELECTION), holder)
    assert arguments(step, SEARCH, host) == {
        "log": log_of(host),
        **source,
        "last_index": 14,
        "committed": 20,
        "source_entry": 14,
        "patterns": PATTERNS,
    }


@pytest.mark.parametrize(
    ("holder", "host", "source", "upload"), [("", "h1", {}, str(SNAPSHOT)), ("h3", "h3", {"path": ON_HOST}, "")]
)
def test_replay_is_pinned_to_the_verified_backup_and_stays_on_its_host(holder, host, source, upload):
    step = plan(cluster("restore_keys", restore_until="14", **SELECTION), holder)
    assert (step.all(APPLY)[0].upload, step.stagings[0].is_kept) == (upload, True)
    assert arguments(step, APPLY, host) == {
        "log": log_of(host),
        **source,
        "staging": STAGING,
        "last_index": 14,
        "sha256": SHA256,
        "program": f"/{host}/bin/etcd",
        "only_keys": True,
        "harmless_size": 0,
        "checkpoints": {},
        "accept": ["version_bug"],
    }


def test_running_members_are_asked_for_their_progress():
    run = with_backup(cluster("restore_keys", restore_until="end", **SELECTION), "")
    step = record("restore_keys.plan", with_logs(run, in_use=True, checkpoint=STORED).context("h2"))
    assert arguments(step, "etcd_cluster_info", "h1") == status_query("h1")


def test_static_pod_replays_with_its_image():
    run = foreign("restore_keys", {"restore_until": "14", **SELECTION}, supervisor=POD, image="registry/etcd:3.6")
    run.observed("h3")["version"] = None
    args = arguments(plan(run, "h3"), APPLY, "h3")
    assert (args["image"], "program" in args) == ("registry/etcd:3.6", False)


@pytest.mark.parametrize(
    ("holder", "until", "host", "source"),
    [
        ("", "", "h1", {"managers": {b"/registry/".hex(): ""}}),
        ("", "14", "h1", {"path": REPLAYED, "patterns": PATTERNS}),
        ("h3", "", "h3", {"path": ON_HOST, "patterns": PATTERNS, "sha256": SHA256}),
        ("h3", "14", "h3", {"path": REPLAYED, "patterns": PATTERNS}),
    ],
)
def test_keys_are_planned_with_the_credentials_and_the_quota_of_the_writing_host(holder, until, host, source):
    run = cluster("restore_keys", restore_until=until, **SELECTION)
    set_options(run, host, {"settings": {"quota-backend-bytes": 123456789}})
    step = plan(run, holder)
    assert (bool(step.calls[-1].upload), step.stagings[-1].is_kept) == ("managers" in source, True)
    assert arguments(step, "member_keys plan", host) == {
        **connection(host),
        **WAITING,
        **source,
        "staging": STAGING,
        "source": {
            "cluster_id": "c1",
            "member_ids": ["a1"],
            "revision": 4,
            "has_other_history": False,
            "successors": [],
        },
        "quota": 123456789,
    }


@pytest.mark.parametrize(("takes_backup", "limit"), [(True, {"backup_revision": 77}), (False, {})])
def test_writes_are_limited_to_the_values_in_the_backup_of_this_run(takes_backup, limit):
    file = {"host": "h3", "path": PLANNED_WRITES, "is_temporary": True}
    planned = {"outcomes": outcomes(overwrite=1), "file": file, "takes_backup": takes_backup, "managers": {"2f": "cp1"}}
    state = cluster("restore_keys", **SELECTION).context(
        "h2", key_plan=planned, backup_run={"snapshot": {"revision": 77}}
    )
    assert arguments(record("restore_keys.write", state), "member_keys write", "h3") == {
        **connection("h3"),
        **limit,
        "path": PLANNED_WRITES,
        "managers": {"2f": "cp1"},
        "wait_timeout": 91,
    }


def test_released_keys_are_read_from_the_wal_and_left_out_of_the_kept_plan(tmp_path):
    writes = tmp_path / "writes"
    with writes.open("wb") as file:
        save_write(file, Write(15, "", b"/sample/c"))
    leased = [b"/sample/c".hex()]
    answers = {
        **serving(),
        "member_keys plan": {"leased": leased, "managers": {"2f": "cp1"}},
        "member_replay_search save_writes": {"staged_file": str(writes)},
    }
    run = with_logs(with_backup(cluster("restore_keys", **SELECTION), "h3"))
    step = record("restore_keys.plan", run.context("h2"), **answers)
    assert arguments(step, "member_replay_search save_writes", "h3") == {
        "log": {**log_of("h3"), "suffix": ""},
        "patterns": PATTERNS,
        "start": 8,
        "committed": 20,
        "staging": STAGING,
    }
    first, second = step.all("member_keys plan")
    kept = {name: value for name, value in first.args.items() if name not in ("path", "patterns", "sha256")}
    assert second.host == "h3"
    assert second.args == {**kept, "staging": PLANNED_WRITES, "managers": {"2f": "cp1"}, "released": leased}
