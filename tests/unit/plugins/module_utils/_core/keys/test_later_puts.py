# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search for selected keys that were put after a backup and then deleted."""

import itertools

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys import later_puts
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.existing import KeySample
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import prefix_end
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.key_writes import LoggedWrite
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.outline import Outline
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.search import Search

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

    def __init__(self, keys=OLD, patterns=("/app/*", "/registry/*")):
        saved = sorted(map(str.encode, keys))
        checksums = dict.fromkeys(saved, later_puts.checksum(SAVED, 0))
        self.search = Search(Outline(None, KeySample(saved), KeySample(saved), {}, [], [], checksums), patterns, 0)
        self.entry = 100

    def add(self, key, range_end=b"", value=None, is_update=False, lease=0):
        self.entry += 1
        self.search.add(LoggedWrite(self.entry, "app", key.encode(), range_end, value, is_update, lease))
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
        """Returns the lost keys, the entry of the command, and the keys that it lacks; or None."""
        lost = self.search.finish()["lost_puts"]
        return lost and (lost["keys"]["names"], lost["until"], lost["left"]["names"])


@pytest.mark.parametrize("deleted", [["/app/"], OLD + NEW], ids=["prefix", "single keys"])
def test_updated_and_created_keys_are_lost_until_the_entry_before_their_deletion(deleted):
    assert Log().put(*OLD, *NEW).at(200).delete(*deleted).lost() == (OLD + NEW, 199, [])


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
        pytest.param(lambda: Log().put(*NEW, lease=7).delete(*NEW).revoke(7), id="released lock"),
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


def test_the_most_notable_deletion_after_the_first_put_is_undone_and_the_other_puts_are_named():
    log = Log().put(NEW[0]).at(2000).delete(NEW[0]).put(OLD[0]).at(4000).delete("/app/old/")
    log.put(NEW[1]).at(6000).delete(NEW[1])
    assert log.lost() == ([NEW[0], OLD[0], NEW[1]], 3999, NEW[:2])


def test_a_deletion_before_the_first_put_is_not_offered():
    assert Log().delete("/app/").put(NEW[0]).at(2000).delete(NEW[0]).lost() == ([NEW[0]], 1999, [])


@pytest.mark.parametrize(("earlier", "expected"), [([], (204, [])), ([OLD[4]], (199, [OLD[4]]))])
def test_a_put_during_a_series_of_deletions_is_lost(earlier, expected):
    assert Log().put(*earlier).at(200).delete(*OLD[:4]).put(OLD[4]).delete(OLD[4]).lost() == ([OLD[4]], *expected)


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


@pytest.mark.parametrize(
    ("deleted", "expected"),
    [([], None), (["/other"], None), (NEW[:1], (1, False)), (NEW[4:], (0, True)), (["/app/"], (3, True))],
)
def test_beyond_the_limit_any_deletion_of_another_selected_key_may_lose_a_put(deleted, expected, monkeypatch):
    monkeypatch.setattr(later_puts, "MAX_KEYS", 3)
    lost = Log().put(*NEW).at(200).delete(*deleted).search.finish()["lost_puts"]
    assert (lost and (lost["keys"]["count"], lost["may_have_more"])) == expected
    assert lost is None or lost["until"] == 199


def test_expired_keys_do_not_count_toward_the_limit(monkeypatch):
    monkeypatch.setattr(later_puts, "MAX_KEYS", 3)
    log = Log()
    for lease, key in enumerate(NEW, 1):
        log.put(key, lease=lease).revoke(lease)
    assert log.delete("/app/").lost() is None
