# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The selected keys that were put after a backup and then deleted, and the leased ones that must not return."""

import itertools

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.existing import KeySample
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.later_puts import (
    Present,
    best_state,
    missing_keys,
    released_keys,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Selection, prefix_end
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.sources import Extent, Source
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.key_writes import LoggedWrite
from ansible_collections.quorum.etcd.plugins.module_utils._formats.spill import SpilledPartitions
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.outline import Outline
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.search import Search
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.sources import without_value

from tests.support.accidents import recordings
from tests.support.accidents.histories import History
from tests.support.kubernetes_objects import ENCRYPTED, built_in
from tests.unit.plugins.module_utils._core.keys.test_recorded_accidents import requested_keys, value_of

SAVED = b"saved"
OLD = [f"/app/old/{number}" for number in range(5)]
NEW = [f"/app/new/{number}" for number in range(5)]
NAMESPACE, WEB = "/registry/namespaces/shop", "/registry/deployments/shop/web"


class Log:
    """The writes after a backup in which the `keys` have the value SAVED. `entry` is the index of the last one."""

    def __init__(self, keys=OLD, patterns=("/app/*", "/registry/*"), lease=0):
        saved = sorted(map(str.encode, keys))
        self.search = Search(Outline(None, KeySample(saved), KeySample(saved), {}, [], []), patterns, 0)
        self.backup = Source(Selection(patterns), Extent("", "", 1, 0), SpilledPartitions())
        for key in saved:
            self.backup.add(without_value(LoggedWrite(2, "", key, b"", SAVED, is_update=False, lease=lease)))
        self.entry = 100
        self.source = Source(Selection(patterns), Extent("", "", 100, 100), SpilledPartitions(), self.backup)

    def add(self, key, range_end=b"", value=None, is_update=False, lease=0):
        self.entry += 1
        logged = LoggedWrite(self.entry, "app", key.encode(), range_end, value, is_update, lease)
        self.search.add(logged)
        self.source.add(without_value(logged))
        return self

    def put(self, *keys, value=b"later", **fields):
        for key in keys:
            self.add(key, value=value, **fields)
        return self

    def delete(self, *keys):
        """A key that ends with a slash is a prefix."""
        for key in keys:
            self.add(key, prefix_end(key.encode()) if key.endswith("/") else b"")
        return self

    def revoke(self, lease):
        return self.add("", lease=lease)

    def at(self, entry):
        """The next write has this entry."""
        self.entry = entry - 1
        return self

    def lost(self):
        """Returns the lost keys, the entry of the command, and the lost keys that it lacks; or None."""
        found = self.search.finish()
        self.source.groups = found["deletions"]
        present = Present(self.source, lambda lease: lease not in self.source.revoked_leases)
        missing = dict(missing_keys(self.backup, [self.source], present))
        lost = {key for key in missing if missing[key].is_lost}
        if not lost:
            return None
        assert found["has_deletion_after_put"]
        state = best_state([self.source], missing)
        return names(lost), state.position, names(lost - state.keys)

    def released(self):
        return names(released_keys([self.backup, self.source], set(map(str.encode, OLD))))


def names(keys):
    return sorted(map(bytes.decode, keys))


@pytest.mark.parametrize("deleted", [["/app/"], OLD + NEW], ids=["prefix", "single keys"])
def test_updated_and_created_keys_are_lost_until_the_entry_before_their_deletion(deleted):
    assert Log().put(*OLD, *NEW).at(200).delete(*deleted).lost() == (NEW + OLD, 199, [])


@pytest.mark.parametrize(
    "log",
    [
        pytest.param(lambda: Log().delete("/app/"), id="no put"),
        pytest.param(lambda: Log().put("/other").delete("/"), id="not selected"),
        pytest.param(lambda: Log(patterns=["/app/*", "!/app/new/*"]).put(*NEW).delete("/app/"), id="exception"),
        pytest.param(lambda: Log().put(*NEW).delete("/app/old/", "/other/"), id="still exists"),
        pytest.param(lambda: Log().put(*OLD).delete("/app/").put(*OLD), id="exists again"),
        pytest.param(lambda: Log().delete("/app/").put(*OLD, value=SAVED).delete("/app/"), id="restored before"),
        pytest.param(lambda: Log().put(*OLD).put(*OLD, value=SAVED).delete("/app/"), id="changed back"),
        pytest.param(lambda: Log().put(*NEW, lease=7).revoke(7).delete("/app/"), id="expired"),
        pytest.param(lambda: Log().put(*NEW, lease=7).delete(*NEW), id="released lock"),
        pytest.param(lambda: Log().put(*NEW, lease=7).delete("/app/", *NEW), id="released after the accident"),
        pytest.param(lambda: Log().at(200).put(NEW[0]).at(200).delete(NEW[0]), id="two branches"),
    ],
)
def test_what_the_backup_does_not_lack_is_not_lost(log):
    assert log().lost() is None


@pytest.mark.parametrize(
    "log",
    [
        pytest.param(lambda: Log().put(OLD[0], lease=7).revoke(8), id="live lease"),
        pytest.param(lambda: Log().put(OLD[0], lease=7).put(OLD[0]).revoke(7), id="detached from its lease"),
        pytest.param(lambda: Log().put(OLD[0], value=SAVED, lease=7), id="another lease"),
    ],
)
def test_a_key_that_outlives_a_revocation_is_lost(log):
    assert log().at(200).delete("/app/").lost() == ([OLD[0]], 199, [])


def test_an_update_of_a_deleted_key_has_failed():
    assert Log().put(OLD[0]).at(200).delete("/app/").put(OLD[0], is_update=True).lost() == ([OLD[0]], 199, [])


def test_only_the_last_life_of_a_key_counts():
    log = Log().put(*OLD, *NEW).delete("/app/").put(*OLD, *NEW).at(5000).delete(NEW[0])
    assert log.lost() == ([NEW[0]], 4999, [])


def test_the_state_with_the_most_values_is_chosen_and_the_other_puts_are_named():
    log = Log().put(NEW[0]).at(2000).delete(NEW[0]).put(OLD[0]).at(4000).delete("/app/old/")
    log.put(NEW[1]).at(6000).delete(NEW[1])
    assert log.lost() == ([*NEW[:2], OLD[0]], 3999, NEW[:2])


def test_a_deletion_before_the_first_put_is_not_offered():
    assert Log().delete("/app/").put(NEW[0]).at(2000).delete(NEW[0]).lost() == ([NEW[0]], 1999, [])


def test_an_accident_outweighs_more_puts_to_later_keys():
    log = Log().put(OLD[0]).at(200).delete("/app/").put(*NEW[:3]).at(2000).delete("/app/")
    assert log.lost() == ([*NEW[:3], OLD[0]], 199, NEW[:3])


@pytest.mark.parametrize("earlier", [[], [OLD[4]]])
def test_a_put_during_a_series_of_deletions_is_lost(earlier):
    assert Log().put(*earlier).at(200).delete(*OLD[:4]).put(OLD[4]).delete(OLD[4]).lost() == ([OLD[4]], 204, [])


@pytest.mark.parametrize("is_encrypted", [False, True])
@pytest.mark.parametrize("is_updated", [False, True])
def test_only_the_puts_before_the_deletion_of_a_namespace_count(is_encrypted, is_updated):
    plain, marked = (ENCRYPTED, ENCRYPTED) if is_encrypted else (built_in("u"), built_in("u", is_marked=True))
    log = Log([NAMESPACE, WEB]).put(*[WEB] * is_updated, value=plain, is_update=True).at(2000)
    log.put(NAMESPACE, value=marked, is_update=True).put(WEB, value=plain, is_update=True).delete(WEB, NAMESPACE)
    assert log.lost() == (([WEB], 1999, []) if is_updated else None)


@pytest.mark.parametrize("is_encrypted", [False, True])
@pytest.mark.parametrize("name", recordings.names())
def test_a_recorded_accident_alone_loses_no_put(name, is_encrypted):
    history = History(name, seed=0, load=0)
    log = Log(history.keys_at(history.accident[0].entry - 1), requested_keys(history))
    for entry, action, key, range_end in itertools.dropwhile(history.accident[0].__ne__, history.requests):
        value = None if action == "delete" else value_of(key, action, is_encrypted)
        log.at(entry).add(key, range_end.encode(), value, is_update=action != "create")
    assert log.lost() is None


def test_a_put_in_the_other_branch_of_a_deletion_leaves_the_earlier_put():
    assert Log().put(NEW[0]).at(200).put(NEW[0], value=b"other").at(200).delete(NEW[0]).lost() == ([NEW[0]], 199, [])


def test_a_range_deletes_only_the_earlier_puts_of_its_entry():
    assert Log().at(200).delete("/app/").at(200).put(NEW[0]).at(300).delete(NEW[0]).lost() == ([NEW[0]], 299, [])


@pytest.mark.parametrize(("range_end", "lost"), [(NEW[3].encode(), NEW[1:3]), (b"\0", NEW[1:])])
def test_a_range_deletes_the_keys_from_its_start_to_before_its_end(range_end, lost):
    assert Log().put(*NEW).at(200).add(NEW[1], range_end).lost() == (lost, 199, [])


def test_an_object_that_was_rescued_from_its_deletion_exists():
    log = Log([WEB]).put(WEB, value=built_in("u"), is_update=True)
    log.put(WEB, value=built_in("u", is_marked=True), is_update=True).put(WEB, value=built_in("u"), is_update=True)
    assert log.lost() is None


def test_every_one_of_many_puts_is_followed():
    keys = [f"/app/many/{number:05}" for number in range(12_000)]
    assert Log().put(*keys).at(20_000).delete(keys[-1]).lost() == (keys[-1:], 19_999, [])


@pytest.mark.parametrize(
    ("writes", "is_released"),
    [
        pytest.param(lambda log: log.delete("/app/"), False, id="held"),
        pytest.param(lambda log: log.delete(OLD[0], "/app/"), True, id="before the accident"),
        pytest.param(lambda log: log.delete("/app/", OLD[0]), True, id="after the accident"),
        pytest.param(lambda log: log.delete(OLD[0]).put(OLD[0], lease=7).delete("/app/"), False, id="taken again"),
    ],
)
def test_a_lock_is_released_by_a_deletion_of_its_own_after_its_last_put(writes, is_released):
    assert writes(Log(lease=7)).released() == OLD[:1] * is_released


def test_a_key_that_is_named_exactly_is_never_released():
    log = Log(patterns=["/app/*", OLD[0], NEW[0]], lease=7).put(NEW[0], lease=7).at(200).delete(NEW[0], *OLD)
    assert (log.released(), log.lost()) == (OLD[1:], ([NEW[0]], 199, []))
