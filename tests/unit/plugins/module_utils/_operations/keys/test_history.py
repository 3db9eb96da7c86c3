# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The deletions in a database's own history, and the keys at one of its revisions."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys import history as history_module
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys import spool
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.history import search_history
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.selection import select_keys

from tests.support.kubernetes_objects import ENCRYPTED, LEASE, built_in, custom, lease
from tests.support.stored_history import StoredHistory

MANAGER = LEASE.decode()
MARKED = built_in("n", is_marked=True)


class History(StoredHistory):
    def __init__(self, directory):
        super().__init__()
        self._directory = directory

    def search(self, *arguments):
        return search_history(self.save(self._directory / "db"), *arguments)

    def groups(self):
        """Returns the patterns, the key count and the revision of each group, the earliest first."""
        groups = sorted(self.search()["deletions"], key=lambda group: group["last_index"])
        return [(sorted(group["patterns"]), group["key_count"], group["until"]) for group in groups]

    def values_at(self, revision, patterns=("*",)):
        file = self._directory / f"keys-{revision}"
        select_keys(self.save(self._directory / "db"), patterns, str(file), revision)
        with file.open("rb") as records:
            return {record.key.decode(): record.value for record in spool.read_records(records)}


@pytest.fixture
def history(tmp_path):
    return History(tmp_path)


def named(prefix, count):
    return [f"{prefix}{number:03}" for number in range(count)]


@pytest.mark.parametrize("is_finished", [True, False])
def test_only_the_deletions_since_the_compaction_are_listed(history, is_finished):
    history.put(*named("/orders/", 5), "/earlier/a", "/earlier/b")
    history.delete_prefix("/earlier/")
    history.compact(is_finished)
    compacted = history.revision
    history.delete_prefix("/orders/")
    found = history.search()
    assert (found["first_revision"], found["last_revision"]) == (compacted, compacted + 1)
    assert history.groups() == [(["/orders/*"], 5, compacted)]
    assert sorted(history.values_at(compacted)) == named("/orders/", 5)


def test_an_empty_database_has_one_revision(history):
    found = history.search()
    assert (found["first_revision"], found["last_revision"], found["deletions"]) == (1, 1, [])


def test_the_keys_are_those_of_one_moment(history):
    history.put("/kept", "/deleted before", value=b"first")
    history.delete("/deleted before")
    history.put("/kept", value=b"second")
    moment = history.revision
    history.put("/kept", "/created later", value=b"third")
    history.delete("/kept")
    assert history.values_at(moment) == {"/kept": b"second"}
    assert history.values_at(None) == {"/created later": b"third"}


def test_an_exception_is_no_pattern_without_a_match(history, tmp_path):
    history.put("/a", "/b")
    database = history.save(tmp_path / "db")
    assert select_keys(database, ["/a", "/b", "!/b"], str(tmp_path / "keys")).unmatched == []
    assert list(history.values_at(None, ["*", "!/b"])) == ["/a"]
    with pytest.raises(Refused) as raised:
        history.values_at(2, ["/a", "!*"])
    assert raised.value.refusal.code == "no_keys_selected"


def test_the_writes_to_a_selected_key_have_their_revisions(history):
    history.put("/config", "/other", "/config")
    history.delete("/config")
    writes = history.search(["/config"])["writes"]
    assert [(write["index"], write["action"]) for write in writes] == [(2, "put"), (4, "put"), (5, "delete")]


def test_a_prefix_is_not_joined_with_the_deletions_around_it(history):
    history.put(*named("/orders/", 20), *named("/jobs/", 12))
    history.compact()
    start = history.revision
    history.delete("/orders/000")
    history.delete_prefix("/orders/")
    history.delete_prefix("/jobs/")
    assert history.groups() == [
        (["/orders/000"], 1, start),
        (["/orders/*"], 19, start + 1),
        (["/jobs/*"], 12, start + 2),
    ]


@pytest.mark.parametrize("batch", [2, 16, 40])
@pytest.mark.parametrize("is_sorted", [True, False])
@pytest.mark.parametrize("pause", [1, 25])
def test_the_transactions_of_a_script_are_one_group(history, batch, is_sorted, pause):
    keys = [key for pair in zip(named("/orders/", 50), named("/users/", 50), strict=True) for key in pair]
    history.put(*keys)
    start = history.revision
    if is_sorted:
        keys.sort()
    for first in range(0, len(keys), batch):
        history.transaction(dict.fromkeys(keys[first : first + batch]))
        history.put(*["/status"] * pause)
    assert history.groups() == [(["/orders/*", "/users/*"], 100, start)]


@pytest.mark.parametrize("survivors", [[], ["/survivor"]])
def test_a_deletion_of_everything_includes_new_keys_and_kubernetes_objects(history, survivors):
    history.put("/registry/namespaces/shop", "/registry/pods/shop/web", value=built_in("u"))
    history.put("/registry/secrets/shop/stuck", value=MARKED)
    history.put("/new/key")
    keys = sorted(history.keys)
    history.put(*survivors)
    history.transaction(dict.fromkeys(keys))
    assert history.groups() == [(keys if survivors else ["/*"], 4, history.revision - 1)]


def test_large_ranges_that_leave_keys_in_their_directories_have_exact_patterns(history):
    deleted = [*named("/orders/2026-", 200), "/settings/limit", *named("/users/", 3)]
    history.put(*deleted, "/orders/2027-000")
    history.transaction(dict.fromkeys(deleted))
    assert history.groups() == [(["/orders/2026-*", "/settings/limit", "/users/00*"], 204, history.revision - 1)]


def test_a_range_with_many_top_level_prefixes_is_one_group(history):
    deleted = [f"{directory}/key" for directory in named("/", 200)]
    history.put(*deleted, "/survivor")
    history.transaction(dict.fromkeys(deleted))
    ((patterns, count, until),) = history.groups()
    assert count == len(deleted)
    assert set(deleted) <= set(history.values_at(until, patterns))


def test_an_accident_keeps_the_keys_that_a_job_would_have_deleted_too(history):
    history.put(*named("/app/config/", 30))
    for _run in range(8):
        history.delete_prefix("/app/batch/")
        history.put(*named("/app/batch/", 20))
    history.delete_prefix("/app/")
    first = history.search()["deletions"][0]
    assert (first["patterns"], first["key_count"], first["until"]) == (["/app/*"], 50, history.revision - 1)


def test_a_series_of_prefixes_is_one_group_apart_from_the_deletion_of_their_parent(history):
    directories = [f"{name}/" for name in named("/users/", 20)]
    history.put(*(directory + field for directory in directories for field in ("mail", "name")))
    start = history.revision
    for directory in directories[:12]:
        history.delete_prefix(directory)
    history.delete_prefix("/users/")
    assert history.groups() == [(["/users/*"], 24, start), (["/users/*"], 16, history.revision - 1)]


@pytest.mark.parametrize("is_compacted", [False, True])
@pytest.mark.parametrize(("lease_id", "is_listed"), [(7, True), (-7, True), (8, False)])
def test_keys_are_listed_only_if_their_lease_still_exists(history, lease_id, is_listed, is_compacted):
    history.leases = {7, -7}
    history.put(*named("/sessions/", 5), lease=lease_id)
    if is_compacted:
        history.compact()
    history.delete_prefix("/sessions/")
    assert bool(history.groups()) == is_listed


def test_a_key_that_has_lost_its_lease_is_listed(history):
    history.put("/key", lease=8)
    history.put("/key")
    history.delete("/key")
    assert history.groups() == [(["/key"], 1, 3)]


def test_an_expiry_that_cannot_be_remembered_is_listed(history, monkeypatch):
    monkeypatch.setattr(history_module, "_MAX_EXPIRING_KEYS", 1)
    history.put("/first", "/second", lease=8)
    history.delete_prefix("/")
    assert history.groups() == [(["/second"], 1, 3)]


def test_a_namespace_that_was_marked_before_the_compaction_has_no_revision(history):
    history.put("/registry/secrets/shop/a", value=built_in("s"))
    history.put("/registry/namespaces/shop", value=MARKED)
    history.compact()
    history.delete("/registry/secrets/shop/a", "/registry/namespaces/shop")
    assert history.groups() == [(["/registry/*/shop/*", "/registry/namespaces/shop"], 2, None)]


def test_the_manager_has_the_start_time_and_the_collectors(history, tmp_path):
    history.put(MANAGER, value=lease("before", renewed_at=1000))
    history.put("/registry/secrets/shop/a", value=built_in("s", "owner"))
    history.compact()
    source = history.revision
    history.put(MANAGER, value=lease("during", renewed_at=2000))
    history.delete("/registry/secrets/shop/a")
    history.put(MANAGER, value=lease("after", renewed_at=3000))
    found = history.search(["*/shop/*"], source)
    assert (found["begins_at"], found["collectors"]) == (1000, ["during"])
    selected = select_keys(str(tmp_path / "db"), ["*/shop/*"], str(tmp_path / "keys"), source)
    assert selected.managers == {b"/registry/".hex(): "before"}


@pytest.mark.parametrize(
    ("root", "extension", "value", "neighbor"),
    [
        ("/kubernetes.io/", "/openshift.io/", built_in("r"), "/a-second-cluster/"),
        ("/kubernetes.io/", "/openshift.io/", custom("r"), "/second-cluster/"),
        ("/kubernetes.io/", "/openshift.io/", ENCRYPTED, "/registry/"),
        ("/registry/", "/aggregated/", built_in("r"), "/registry/"),
        ("/prod/registry/", "/prod/aggregated/", ENCRYPTED, "/test/registry/"),
    ],
)
def test_a_namespace_is_one_group_below_every_prefix(history, root, extension, value, neighbor):
    routes = [f"{extension}routes/shop/web", f"{extension}imagestreams/shop/web"]
    history.put(f"{root}secrets/shop/a", f"{root}namespaces/shop", f"{neighbor}namespaces/other", value=built_in("u"))
    history.put(*routes, f"{extension}routes/other/web", value=value)
    history.put("/prod/orders/shop/1")
    history.put("/in-no-directory", value=ENCRYPTED)
    expected = set(history.keys) - {
        "/in-no-directory",
        f"{extension}routes/other/web",
        f"{neighbor}namespaces/other",
        "/prod/orders/shop/1",
    }
    history.compact()
    start = history.revision
    history.put(f"{root}namespaces/shop", value=MARKED)
    history.delete(routes[0], "/prod/orders/shop/1", f"{root}secrets/shop/a", routes[1], f"{root}namespaces/shop")

    plain, (patterns, count, until) = history.groups()

    assert (plain[0], count, until) == (["/prod/orders/shop/1"], 4, start)
    assert set(history.values_at(until, patterns)) == expected


@pytest.mark.parametrize("root", ["/prod/", "/registry/prod/"])
@pytest.mark.parametrize(
    "value", [b"k8s\0\n\x0f\n\x02v1\x12\tNamespace", b'{"kind":"Namespace","apiVersion":"v1","metadata":{}}']
)
def test_a_readable_namespace_shows_any_prefix_of_an_api_server(history, tmp_path, root, value):
    history.put(f"{root}namespaces/shop", value=value)
    history.put("/registry/secrets/namespaces/shop", value=built_in("s"))
    selected = select_keys(history.save(tmp_path / "db"), ["*"], str(tmp_path / "keys"))
    assert set(selected.managers) == {root.encode().hex(), b"/registry/".hex()}


@pytest.mark.parametrize(
    ("root", "extension"), [("/kubernetes.io/", "/openshift.io/"), ("/prod/", "/aggregated/"), ("/prod/", "/prod/")]
)
def test_a_deletion_in_progress_includes_the_prefixes_that_it_has_not_reached(history, root, extension):
    history.put(f"{extension}routes/shop/web", f"{root}secrets/shop/a", f"{root}namespaces/shop", value=built_in("u"))
    history.put(f"{root}namespaces/shop", value=MARKED)
    ((patterns, _count, _until),) = history.groups()
    assert set(patterns) == {f"{root}namespaces/shop", f"{root}*/shop/*", f"{extension}*/shop/*"}
