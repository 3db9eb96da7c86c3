# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_keys, from its arguments to the keys in the cluster."""

import shutil
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import KeyValue, TxnResult
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshots import Snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ACCEPTABLE
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm, EndpointMetrics
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_keys
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot import SnapshotResult
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.digest import file_digest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.selection import select_keys

from tests.integration.modules.driver import call_function
from tests.support.accepted_codes import all_codes_but
from tests.support.kubernetes_objects import ENCRYPTED, LEASE, built_in, custom, lease
from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record
from tests.unit.plugins.module_utils._module.host_tasks import (
    ENDPOINTS,
    abandoned_in,
    fake_cluster,
    fake_function,
    staging_in,
)
from tests.unit.plugins.module_utils._operations.scripted_cluster import LOST, ScriptedEndpoint

LIVE_LEASE = 7
ENDED_LEASE = 8
BACKUP = [
    put_record(2, b"/app/missing", b"saved"),
    put_record(3, b"/app/changed", b"saved"),
    put_record(4, b"/app/same", b"saved"),
    put_record(5, b"/lock/held", b"saved", LIVE_LEASE),
    put_record(6, b"/lock/ended", b"saved", ENDED_LEASE),
]
SOURCE = {"cluster_id": "c1", "member_ids": [], "revision": 6, "has_other_history": False}
BEFORE = {b"/app/changed": b"newer", b"/app/same": b"saved"}
RESTORED = {**BEFORE, b"/app/missing": b"saved"}
OVERWRITTEN = {**RESTORED, b"/app/changed": b"saved"}


class Store:
    """The keys of a scripted cluster whose members do not report their quota. Its writes are scripted as `put`."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.keys = {}
        self.leases = {}
        self.transactions = []
        self.live_leases = {LIVE_LEASE}
        self.max_operations = 128
        self.max_response_keys = 128
        cluster.revision = 10
        for key, value in BEFORE.items():
            self.put(key, value)

    @property
    def values(self):
        return {key: found.value for key, found in self.keys.items()}

    def put(self, key, value, lease=0):
        self.cluster.revision += 1
        self.keys[key] = KeyValue(value, self.cluster.revision)
        self.leases[key] = lease

    def txn(self, request):
        succeeded = all(map(self._holds, request.get("compare", ())))
        operations = request.get("success" if succeeded else "failure", ())
        puts = [operation["request_put"] for operation in operations if "request_put" in operation]
        if len(operations) > self.max_operations:
            raise EtcdError(errors.TOO_MANY_OPS, "too many operations")
        if any(put["lease"] not in (0, *self.live_leases) for put in puts):
            raise EtcdError(errors.LEASE_NOT_FOUND, "lease not found")
        if puts:
            self.transactions.append([put["key"] for put in puts])
            self.cluster.change("", "put", lambda: [self.put(**put) for put in puts])
        found = {}
        total = 0
        for read in (operation["request_range"] for operation in operations if "request_range" in operation):
            end = read.get("range_end", read["key"] + b"\0")
            keys = sorted(key for key in self.keys if read["key"] <= key < end)
            total += len(keys)
            found.update((key, self.keys[key]) for key in keys[: read.get("limit")])
        if len(found) > self.max_response_keys:
            raise EtcdError(errors.SERVER_ERROR, "the response is too large")
        return TxnResult(succeeded, self.cluster.revision, found, total)

    def _holds(self, comparison):
        found = self.keys.get(comparison["key"], KeyValue(None, 0))
        if comparison["target"] == "VALUE":
            return found.value == comparison["value"]
        return found.mod_revision == comparison["mod_revision"]


@pytest.fixture
def store(monkeypatch):
    found = Store(fake_cluster(monkeypatch, member_keys))
    status = ScriptedEndpoint.status
    monkeypatch.setattr(
        ScriptedEndpoint, "status", lambda endpoint, **_options: replace(status(endpoint), db_size_quota=0)
    )
    monkeypatch.setattr(ScriptedEndpoint, "txn", lambda _endpoint, request, _timeout=None: found.txn(request))
    monkeypatch.setattr(ScriptedEndpoint, "lease_ttl", lambda _endpoint, lease: lease in found.live_leases)
    return found


@pytest.fixture(autouse=True)
def backup(tmp_path):
    path = tmp_path / "backup.db"
    path.write_bytes(DatabaseTree({"key": BACKUP, "meta": []}).content)
    return path


def run(function, **arguments):
    return call_function(function, connection={"endpoints": ENDPOINTS}, **arguments)


def plan(root, **options):
    usual = {"path": root / "backup.db", "patterns": ["/app/*"], "source": SOURCE, "staging": staging_in(root)}
    return run(member_keys.plan, **{**usual, **options})


def write(root, **options):
    return run(member_keys.write, path=staging_in(root), **options)


def restore(root, **options):
    """Plans and writes. Returns the code of a refusal, or None."""
    planned = plan(root, **options)
    if planned.ok:
        assert write(root).ok
    return planned.refusal


def names(result):
    return {outcome: found["names"] for outcome, found in result["outcomes"].items()}


def test_only_a_real_write_changes_keys(tmp_path, store):
    planned = plan(tmp_path)
    assert names(planned) == {"create": ["/app/missing"], "different": ["/app/changed"], "same": ["/app/same"]}
    assert not planned.changed
    assert write(tmp_path, check_mode=True).changed
    assert store.values == BEFORE

    assert write(tmp_path).changed
    assert store.values == RESTORED


def test_plan_without_writes_is_no_change(tmp_path, store):
    assert plan(tmp_path, patterns=["/app/same", "/app/changed"]).ok
    assert not write(tmp_path, check_mode=True).changed
    assert not write(tmp_path).changed
    assert store.values == BEFORE


def test_selected_key_is_restored_with_its_lease_or_not_at_all(tmp_path, store):
    restore(tmp_path, patterns=["/lock/*"])
    assert store.values == {**BEFORE, b"/lock/held": b"saved"}
    assert store.leases[b"/lock/held"] == LIVE_LEASE


@pytest.mark.parametrize(
    ("accept", "expected"), [(["keys_differ"], OVERWRITTEN), (all_codes_but("keys_differ"), RESTORED)]
)
def test_only_keys_differ_allows_overwriting(tmp_path, store, accept, expected):
    restore(tmp_path, accept=accept)
    assert store.values == expected


@pytest.mark.parametrize(
    ("code", "options"),
    [
        ("other_cluster_backup", {"source": {**SOURCE, "cluster_id": "c2"}}),
        ("other_cluster_backup", {"source": {**SOURCE, "has_other_history": True}}),
        ("quota_exceeded", {"quota": 100}),
        ("unmatched_pattern", {"patterns": ["/app/*", "/typo"]}),
    ],
)
def test_refusal_is_overridden_only_by_its_own_code(tmp_path, store, code, options):
    assert restore(tmp_path, accept=all_codes_but(code), **options) == code
    assert store.values == BEFORE

    shutil.rmtree(staging_in(tmp_path).parent)
    assert code in plan(tmp_path, accept=[code], **options).warnings
    write(tmp_path)
    assert store.values == RESTORED


@pytest.mark.parametrize(("alarm", "code"), [("NOSPACE", "quota_exceeded"), ("CORRUPT", "member_corrupt")])
def test_no_code_overrides_an_alarm(tmp_path, store, alarm, code):
    store.cluster.alarms.add(Alarm(2, alarm))
    assert restore(tmp_path, accept=ACCEPTABLE) == code


@pytest.mark.parametrize(("appended", "code", "expected"), [(b"", None, RESTORED), (b"x", "snapshot_damaged", BEFORE)])
def test_backup_must_still_have_its_checksum(tmp_path, store, backup, appended, code, expected):
    sha256 = file_digest(str(backup))
    backup.write_bytes(backup.read_bytes() + appended)
    assert (restore(tmp_path, sha256=sha256), store.values) == (code, expected)


@pytest.mark.parametrize(("age", "expected"), [(0, OVERWRITTEN), (1, RESTORED)])
def test_value_that_the_safety_backup_lacks_is_not_overwritten(tmp_path, store, age, expected):
    plan(tmp_path, accept=["keys_differ"])
    write(tmp_path, backup_revision=store.keys[b"/app/changed"].mod_revision - age)
    assert store.values == expected


@pytest.mark.parametrize("key", [b"/app/changed", b"/app/missing"])
@pytest.mark.parametrize("value", [b"of a client", b"saved"])
def test_write_of_a_client_since_the_plan_is_kept(tmp_path, store, key, value):
    plan(tmp_path, accept=["keys_differ"])
    store.put(key, value)
    assert names(write(tmp_path))["changed_since_plan"] == [key.decode()]
    assert store.values == {**OVERWRITTEN, key: value}


def test_key_whose_lease_has_ended_since_the_plan_is_skipped(tmp_path, store):
    plan(tmp_path, patterns=["*"])
    store.live_leases.clear()
    assert names(write(tmp_path)) == {"create": ["/app/missing"], "lease_gone": ["/lock/held"]}
    assert store.values == RESTORED


@pytest.mark.parametrize("max_operations", [128, 20])
def test_every_key_is_written_within_the_limit_of_a_transaction(tmp_path, store, backup, max_operations):
    keys = [b"/app/%d" % number for number in range(150)]
    records = [put_record(revision, key, b"saved") for revision, key in enumerate(keys, 2)]
    backup.write_bytes(DatabaseTree({"key": records, "meta": []}).content)
    store.max_operations = max_operations
    restore(tmp_path)
    assert store.values == {**BEFORE, **dict.fromkeys(keys, b"saved")}


def test_key_that_is_too_large_is_reported(tmp_path, store):
    plan(tmp_path)
    store.cluster.script("put", errors.TOO_LARGE)
    written = write(tmp_path)
    assert (names(written), written.changed) == ({"too_large": ["/app/missing"]}, False)


def test_quota_in_the_metrics_takes_precedence(tmp_path, store):
    store.cluster.metrics = lambda _url: EndpointMetrics(quota=100)
    assert restore(tmp_path, quota=10**9) == "quota_exceeded"


def test_write_whose_response_is_lost_counts_as_done(tmp_path, store):
    plan(tmp_path)
    store.cluster.script("put", LOST)
    assert names(write(tmp_path)) == {"create": ["/app/missing"]}


def test_write_that_cannot_be_read_back_fails(tmp_path, store, monkeypatch):
    plan(tmp_path)
    monkeypatch.setattr(store, "put", lambda **_put: None)
    written = write(tmp_path)
    assert (written.ok, written["changed"]) == (False, True)


def test_failing_write_is_retried_until_the_timeout(tmp_path, store):
    plan(tmp_path)
    store.cluster.script("put", *[errors.TIMEOUT] * 100)
    assert write(tmp_path, wait_timeout=2).error == "timeout"
    assert sum(store.cluster.clock.pauses) == pytest.approx(2, abs=0.3)
    assert store.values == BEFORE


def test_plan_retries_its_reads_until_the_timeout(tmp_path, store, monkeypatch):
    fake_function(monkeypatch, store, "txn", EtcdError(errors.TIMEOUT, "no response"))
    assert plan(tmp_path, wait_timeout=2).error == "timeout"
    assert sum(store.cluster.clock.pauses) == pytest.approx(2, abs=0.3)


def test_plan_deletes_what_a_killed_run_has_left(tmp_path, store):
    abandoned = abandoned_in(tmp_path)
    plan(tmp_path)
    assert not abandoned.exists()


def test_keys_from_the_controller_are_replaced_with_their_plan(tmp_path, store, backup):
    staging = staging_in(tmp_path)
    select_keys(str(backup), ["/app/*"], str(staging))
    assert names(run(member_keys.plan, source=SOURCE, staging=staging))["create"] == ["/app/missing"]
    assert write(tmp_path).changed
    assert store.values == RESTORED


def test_missing_file_is_refused(tmp_path, store):
    absent = tmp_path / "absent"
    runs = [call_function(member_keys.search, path=absent), plan(tmp_path, path=absent), write(tmp_path)]
    assert [one.refusal for one in runs] == ["path_unusable"] * 3


def test_keys_are_planned_and_searched_in_the_history(tmp_path, store):
    assert names(plan(tmp_path, revision=2)) == {"create": ["/app/missing"]}
    found = call_function(member_keys.search, path=tmp_path / "backup.db", patterns=["/app/*"])["found"]
    assert [write["index"] for write in found["writes"]] == [2, 3, 4]


def test_a_snapshot_is_staged_in_check_mode_too(tmp_path, store, monkeypatch):
    staging = staging_in(tmp_path)
    staging.write_bytes(b"snapshot")
    taken = SnapshotResult(None, Snapshot(str(staging), 8, "sha"), warnings=("stale",))
    calls = fake_function(monkeypatch, member_keys, "take_snapshot", taken)
    result = run(member_keys.save, check_mode=True, staging=staging, stall_timeout=7)
    assert [(call.path, call.idle_timeout, call.check_mode) for call in calls] == [(str(staging), 7, False)]
    assert (result["snapshot"]["sha256"], result["staged_size"], result.warnings) == ("sha", 8, "stale")


NAMESPACE = b"/registry/namespaces/shop"
DEFINITION = b"/registry/apiextensions.k8s.io/customresourcedefinitions/databases.example.com"
DATABASE = b"/registry/example.com/databases/shop/orders"
SECRET = b"/registry/secrets/shop/orders"
API_SERVICE = b"/registry/apiregistration.k8s.io/apiservices/v1.example.com"
POD = b"/registry/pods/shop/orders-0"


def save(backup, values):
    records = [put_record(revision, key, value) for revision, (key, value) in enumerate(values.items(), 2)]
    backup.write_bytes(DatabaseTree({"key": records, "meta": []}).content)


@pytest.mark.parametrize(
    ("value", "count"), [(built_in("s", "d"), 1), (custom("s", "d"), 1), (ENCRYPTED, 1), (built_in("s"), 0), (b"{", 0)]
)
def test_objects_that_may_have_owners_are_returned_with_the_holders_of_the_lease(tmp_path, store, backup, value, count):
    save(backup, {SECRET: value, LEASE: lease("first")})
    store.put(LEASE, lease("second"))
    owned = {"keys": {"count": 1, "names": [SECRET.decode()]}, "holder": "second", "source_holder": "first"}
    assert plan(tmp_path, patterns=["*/shop/*"])["owned"] == [owned] * count


def test_an_object_that_was_only_changed_is_in_no_danger(tmp_path, store, backup):
    save(backup, {SECRET: ENCRYPTED})
    store.put(SECRET, ENCRYPTED + b"newer")
    assert plan(tmp_path, patterns=["*"], accept=["keys_differ"])["owned"] == []


@pytest.mark.parametrize(("managers", "holder"), [({b"/prod/".hex(): "first"}, "first"), ({}, "")])
def test_the_controller_passes_on_the_prefix_of_the_api_server(tmp_path, store, backup, managers, holder):
    save(backup, {b"/prod/secrets/shop/a": ENCRYPTED})
    store.put(LEASE.replace(b"/registry", b"/prod"), lease("first"))
    select_keys(str(backup), ["*"], str(staging_in(tmp_path)))
    (owned,) = plan(tmp_path, path="", managers=managers)["owned"]
    assert (owned["holder"], owned["source_holder"]) == (holder, holder)


@pytest.mark.parametrize("container", [NAMESPACE, DEFINITION])
@pytest.mark.parametrize(
    ("pattern", "accept", "code"),
    [
        ("*", [], "deletion_in_progress"),
        ("*", ["keys_differ"], None),
        ("*/orders", all_codes_but("deletion_in_progress"), "deletion_in_progress"),
        ("*/orders", ["deletion_in_progress"], None),
    ],
)
def test_a_marked_container_must_be_overwritten(tmp_path, store, backup, container, pattern, accept, code):
    save(backup, {container: custom("c"), DATABASE: custom("d")})
    store.put(container, custom("c", is_marked=True))
    assert restore(tmp_path, patterns=[pattern], accept=accept) == code
    assert (DATABASE in store.keys) == (code is None)


def test_a_source_with_the_mark_on_the_namespace_is_refused(tmp_path, store, backup):
    save(backup, {NAMESPACE: built_in("n", is_marked=True), SECRET: built_in("s")})
    assert restore(tmp_path, patterns=["*"]) == "deletion_in_progress"


def test_a_marked_object_and_a_missing_namespace_are_reported(tmp_path, store, backup):
    save(backup, {SECRET: built_in("s")})
    store.put(SECRET, built_in("s", is_marked=True))
    planned = plan(tmp_path, patterns=["*"])
    assert names(planned) == {"terminating": [SECRET.decode()]}
    assert "shop" in planned.warnings


def test_an_owner_is_in_one_transaction_with_its_older_and_younger_dependents(tmp_path, store, backup):
    claim = b"/registry/persistentvolumeclaims/shop/data"
    others = {b"/registry/configmaps/shop/%d" % number: built_in(f"c{number}") for number in range(125)}
    younger = {DATABASE: custom("d"), claim: built_in("v"), POD: built_in("p", "s"), NAMESPACE: built_in("n")}
    save(backup, {SECRET: built_in("s", "d"), **others, **younger})
    restore(tmp_path, patterns=["*"])
    assert store.transactions == [[NAMESPACE, claim, *others], [DATABASE, SECRET, POD]]


def test_objects_that_own_each_other_are_restored(tmp_path, store, backup):
    save(backup, {SECRET: built_in("s", "d"), DATABASE: custom("d", "s")})
    restore(tmp_path, patterns=["*"])
    assert {SECRET, DATABASE} <= store.keys.keys()


@pytest.mark.parametrize(
    ("key", "saved", "later", "outcomes"),
    [
        (SECRET, built_in("s"), None, ["object_lost"]),
        (SECRET, built_in("s"), built_in("s", is_marked=True), ["object_lost"]),
        (SECRET, built_in("s"), built_in("another"), ["object_lost"]),
        (SECRET, built_in("s"), built_in("s", "a new owner"), []),
        (SECRET, ENCRYPTED, None, ["object_lost"]),
        (SECRET, ENCRYPTED, ENCRYPTED + b"newer", []),
        (API_SERVICE, custom("a"), custom("another"), []),
        (API_SERVICE, custom("a"), None, ["object_lost"]),
        (POD, built_in("p"), None, ["gone"]),
        (b"/jobs/1", b"saved", None, ["gone"]),
        (b"/jobs/1", b"saved", b"newer", []),
    ],
)
def test_keys_that_are_gone_some_seconds_later_are_named(tmp_path, store, backup, key, saved, later, outcomes):
    save(backup, {key: saved})
    plan(tmp_path, patterns=["*"])
    store.cluster.clock.sleep = lambda _seconds: store.put(key, later) if later else store.keys.pop(key)
    assert names(write(tmp_path)) == {outcome: [key.decode()] for outcome in ("create", *outcomes)}


@pytest.mark.parametrize(
    ("key", "saved", "later", "has_stayed"),
    [
        (b"/jobs/1", b"saved", b"saved", True),
        (b"/jobs/1", b"saved", b"newer", False),
        (b"/jobs/1", b"saved", None, False),
        (POD, built_in("p"), built_in("p", "a new owner"), True),
        (POD, built_in("p"), built_in("p", is_marked=True), False),
        (POD, built_in("p"), built_in("another"), False),
        (POD, built_in("p"), None, False),
        (SECRET, ENCRYPTED, ENCRYPTED + b"newer", True),
    ],
)
def test_a_key_stays_with_its_value_and_an_object_with_its_uid(tmp_path, store, backup, key, saved, later, has_stayed):
    save(backup, {key: saved})
    plan(tmp_path, patterns=["*"])
    store.cluster.clock.sleep = lambda _seconds: store.put(key, later) if later else store.keys.pop(key)
    assert write(tmp_path)["has_stayed"] is has_stayed


@pytest.mark.parametrize(
    ("deleted", "has_stayed"),
    [([b"/app/missing"], True), ([b"/app/same"], True), ([b"/app/missing", b"/app/same"], False)],
)
def test_one_key_that_stays_is_enough_even_if_it_was_not_written(tmp_path, store, deleted, has_stayed):
    plan(tmp_path)
    store.cluster.clock.sleep = lambda _seconds: [store.keys.pop(key) for key in deleted]
    assert write(tmp_path)["has_stayed"] is has_stayed


def test_a_repeated_run_finds_its_keys_without_a_pause(tmp_path, store):
    plan(tmp_path, patterns=["/app/same"])
    assert (write(tmp_path)["has_stayed"], store.cluster.clock.pauses) == (True, [])


@pytest.mark.parametrize("value", [b"saved", built_in("e")])
def test_a_key_that_ends_with_its_lease_has_not_stayed(tmp_path, store, backup, value):
    backup.write_bytes(DatabaseTree({"key": [put_record(2, POD, value, LIVE_LEASE)], "meta": []}).content)
    plan(tmp_path, patterns=["*"])
    store.cluster.clock.sleep = lambda _seconds: (store.keys.pop(POD), store.live_leases.clear())
    written = write(tmp_path)
    assert (list(names(written)), written["has_stayed"]) == (["create"], False)


@pytest.mark.parametrize(("accept", "backup_revision"), [([], None), (["keys_differ"], None), (["keys_differ"], 1)])
def test_the_uid_of_an_object_that_was_not_written_proves_nothing(tmp_path, store, backup, accept, backup_revision):
    save(backup, {SECRET: built_in("s")})
    store.put(SECRET, built_in("s", "wrong"))
    plan(tmp_path, patterns=["*"], accept=accept)
    store.put(SECRET, built_in("s", "still wrong"))
    assert write(tmp_path, backup_revision=backup_revision)["has_stayed"] is False


@pytest.mark.parametrize("prefix", [b"/openshift.io/", b"/aggregated/"])
def test_an_object_below_another_prefix_needs_its_namespace(tmp_path, store, backup, prefix):
    save(backup, {NAMESPACE: built_in("n"), prefix + b"routes/shop/web": built_in("r")})
    store.put(NAMESPACE, built_in("n", is_marked=True))
    assert restore(tmp_path, patterns=["*/shop/*"]) == "deletion_in_progress"


def test_a_second_plan_leaves_out_the_released_keys(tmp_path, store):
    leased = plan(tmp_path, patterns=["*"])["leased"]
    assert leased == [b"/lock/held".hex()]
    planned = plan(tmp_path, path="", released=leased)
    assert (planned["outcomes"]["released"]["names"], planned["leased"]) == (["/lock/held"], [])
    assert write(tmp_path).ok
    assert store.values == RESTORED


@pytest.mark.usefixtures("store")
def test_a_kubernetes_event_is_no_lock(tmp_path, backup):
    event = put_record(2, b"/registry/events/shop/web", ENCRYPTED, LIVE_LEASE)
    backup.write_bytes(DatabaseTree({"key": [event], "meta": []}).content)
    planned = plan(tmp_path, patterns=["*"])
    assert (list(planned["outcomes"]), planned["leased"]) == (["create"], [])
