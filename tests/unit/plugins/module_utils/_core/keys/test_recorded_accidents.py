# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The printed commands bring back every key of a real accident, whatever else happens in the cluster."""

import itertools
import json
import os
import shlex

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys import existing, ranking, window
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.accidents import Accidents
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.existing import KeySample
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Selection
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.writes import Write
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.deletions import deletions_text
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.history import search_history

from tests.support.accidents import recordings
from tests.support.accidents.histories import History, keys_in
from tests.support.kubernetes_objects import ENCRYPTED, built_in
from tests.support.stored_history import StoredHistory
from tests.unit.plugins.module_utils._core.role.data.test_deletions import commands_in, found, state

SEEDS = range(int(os.environ.get("ACCIDENT_SEEDS", "1")))
NAMES = recordings.names()
pytestmark = pytest.mark.parametrize("seed", SEEDS)


@pytest.fixture(params=["wal", "history"])
def search(request, tmp_path, monkeypatch):
    """The function that returns the listed groups and the summary of the hidden ones, from either source."""
    if request.param == "wal":
        return search_wal

    def search_snapshot(history, selection=(), scale=1, is_encrypted=False):
        monkeypatch.setattr(existing, "_MAX_SAMPLE", 20_000 if scale == 1 else len(history.backup) // scale)
        found = search_history(stored(history, is_encrypted).save(tmp_path / "snapshot.db"), selection)
        return found["deletions"], found["hidden"]

    return search_snapshot


def stored(history, is_encrypted):
    """Returns the database of an etcd that has compacted at the backup. Its revisions are the entries."""
    database = StoredHistory()
    database.transaction({key: value_of(key, "create", is_encrypted) for key in history.backup})
    database.compact()
    deleted = set()
    for entry, requests in itertools.groupby(history.requests, key=lambda request: request.entry):
        writes = {}
        for request in requests:
            if request.action == "delete":
                writes.update(dict.fromkeys(sorted(keys_in(request, set(database.keys)))))
                deleted.add(request.key)
            # The WAL also has the updates that have failed, because the key was gone.
            elif request.action == "create" or request.key in database.keys or request.key not in deleted:
                writes[request.key] = value_of(request.key, request.action, is_encrypted)
        database.revision = entry - 1
        database.transaction(writes)
    return database


def value_of(key, action, is_encrypted):
    if not key.startswith("/registry/"):
        return b"value"
    return ENCRYPTED if is_encrypted else built_in(key, is_marked=action == "mark")


def search_wal(history, selection=(), scale=1, is_encrypted=False):
    keys = sorted(key.encode() for key in history.backup)
    sample = KeySample(scale=scale)
    for key in keys:
        sample.put(key)
    accidents = Accidents(sample, selection=selection, selected=KeySample(filter(Selection(selection).matches, keys)))
    for entry, action, key, range_end in history.requests:
        write = Write(entry, "root", key.encode(), range_end.encode())
        if action != "delete":
            is_terminating = None if is_encrypted else action == "mark"
            write = write._replace(is_put=True, is_update=action != "create", is_terminating=is_terminating)
        accidents.add(write)
    return accidents.finish()


def printed_commands(groups):
    """Returns the entry and the selection of each command."""
    commands = []
    for command in commands_in(deletions_text(state(), found(*groups))):
        *_start, until, _flag, keys = shlex.split(command)
        patterns = json.loads(keys)["etcd_cluster_restore_keys"] if keys[0] == "{" else [keys.partition("=")[2]]
        commands.append((int(until.partition("=")[2]), Selection(patterns)))
    return commands


def restored_by(command, history):
    until, selection = command
    return {key for key in history.keys_at(until) if selection.matches(key.encode())}


def requested_keys(history):
    """Returns the lost keys, without those of routine clients that happened to lie in a deleted range."""
    return sorted(key for key in history.lost_keys() if "/carts/" not in key)


@pytest.mark.slow
@pytest.mark.parametrize("load", [0, 1, 4])
@pytest.mark.parametrize("name", NAMES)
def test_an_accident_is_one_group_whose_command_restores_it(search, name, load, seed):
    history = History(name, seed, load)
    lost = history.lost_keys()
    assert lost
    (command,) = printed_commands(search(history, requested_keys(history))[0])
    assert command[0] == history.accident[0].entry - 1
    restored = restored_by(command, history)
    assert lost <= restored
    assert not [key for key in restored if "/ci/" in key or key.startswith(("/jobs/", "/locks/"))]


@pytest.mark.slow
@pytest.mark.parametrize("scale", [1, 4])
@pytest.mark.parametrize("name", sorted(set(NAMES) - {"etcdctl-key", "kubectl-orphan"}))
def test_an_accident_with_several_keys_comes_first(search, name, scale, seed):
    history = History(name, seed, load=2)
    first, *_others = printed_commands(search(history, scale=scale)[0])
    assert history.lost_keys() <= restored_by(first, history)


@pytest.mark.parametrize("name", [name for name in NAMES if name.startswith("kubectl") and name != "kubectl-stuck"])
def test_the_marks_of_encrypted_objects_are_inferred(search, name, seed):
    history = History(name, seed, load=1)
    (command,) = printed_commands(search(history, requested_keys(history), is_encrypted=True)[0])
    assert history.lost_keys() <= restored_by(command, history)


@pytest.mark.slow
@pytest.mark.parametrize("name", NAMES)
def test_the_list_leads_to_an_accident_that_larger_ones_hide(search, name, seed):
    history = History(name, seed, load=0, others=6)
    groups, hidden = search(history)
    assert len(groups) + hidden["group_count"] == 7
    assert hidden["patterns"]
    commands = printed_commands(groups) + printed_commands(search(history, hidden["patterns"])[0])
    assert any(history.lost_keys() <= restored_by(command, history) for command in commands)


@pytest.mark.parametrize("name", ["etcdctl-shuffled", "etcdctl-prefixes", "kubectl-namespace", "kubectl-definition"])
def test_every_deletion_has_a_group_that_restores_it_wherever_a_window_ends(search, name, seed, monkeypatch):
    monkeypatch.setattr(window, "_MAX_DELETIONS", 40 + seed)
    monkeypatch.setattr(window, "_OVERLAP", 12)
    monkeypatch.setattr(ranking, "_SHOWN_WITH_SELECTION", 10**6)
    history = History(name, seed, load=1)
    groups, _hidden = search(history, ["*"])
    restored = {key for command in printed_commands(groups) for key in restored_by(command, history)}
    existed = history.backup | {request.key for request in history.requests if request.action == "create"}
    deleted = {key for request in history.requests if request.action == "delete" for key in keys_in(request, existed)}
    # The events that a deletion causes are not reported.
    left = {key for key in deleted - restored if "/events/" not in key}
    assert history.lost_keys() <= restored
    assert len(left) <= sum(group["newer"]["count"] for group in groups)

    shown, hidden = search(history)
    assert len(shown) + hidden["group_count"] == len(groups)
    assert sum(group["key_count"] for group in (*shown, hidden)) == sum(group["key_count"] for group in groups)


@pytest.mark.parametrize("name", NAMES)
def test_only_a_stuck_deletion_has_pending_objects(search, name, seed):
    groups, _hidden = search(History(name, seed, load=0))
    pending = {key for group in groups for key in group["pending"]["names"]}
    stuck = {"/registry/namespaces/stuck", "/registry/configmaps/stuck/web"}
    assert pending == (stuck if name == "kubectl-stuck" else set())
