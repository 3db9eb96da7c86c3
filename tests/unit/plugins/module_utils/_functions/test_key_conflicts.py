# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_keys finds the allocated values that restored Kubernetes objects would share with newer ones."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.kubernetes.conflicts import conflicts_text

from tests.support.kubernetes_objects import ENCRYPTED, stored_as
from tests.unit.plugins.module_utils._functions.test_member_keys import backup, names, plan, save, store, write  # noqa: F401

# ruff: noqa: F811  # The fixtures are imported.

OLD, NEW = "services/specs/shop/old", "services/specs/other/new"
ADDRESS = "ipaddresses/10.0.0.1"
CLAIM, NEW_CLAIM = "persistentvolumeclaims/shop/data", "persistentvolumeclaims/other/data"
VOLUME, NEW_VOLUME = "persistentvolumes/disk", "persistentvolumes/newer"
DEVICE, NEW_DEVICE = "resourceclaims/shop/gpu", "resourceclaims/other/gpu"
DEFINITION, NEW_DEFINITION = (
    f"apiextensions.k8s.io/customresourcedefinitions/{name}.example.com" for name in ("olds", "news")
)


def service(*addresses, ports=(), **spec):
    ports = [{"nodePort": port} for port in ports]
    return "Service", {"spec": {"clusterIPs": list(addresses), "ports": ports, **spec}}


def address(holder, resource="services"):
    namespace, name = holder.split("/")[-2:]
    return "IPAddress", {"spec": {"parentRef": {"resource": resource, "namespace": namespace, "name": name}}}


def node(*networks, **spec):
    return "Node", {"spec": {"podCIDRs": list(networks), **spec}}


def claim(name):
    return "PersistentVolumeClaim", {"spec": {"volumeName": name}}


def volume(holder="", phase="Bound"):
    spec = {"claimRef": dict(zip(("namespace", "name"), holder.split("/")[1:], strict=True))} if holder else {}
    return "PersistentVolume", {"spec": spec, "status": {"phase": phase}}


def device(name="gpu-0", **fields):
    results = [{"driver": "example.com", "pool": "node1", "device": name, **fields}]
    return "ResourceClaim", {"status": {"allocation": {"devices": {"results": results}}}}


def definition(group="example.com", **accepted):
    return "", {"spec": {"group": group}, "status": {"acceptedNames": accepted}}


@pytest.fixture(params=["protobuf", "json"])
def planner(request, tmp_path, store, backup):
    """The function that plans a restore of all objects of a source into a cluster with the live objects."""

    def stored(value):
        if isinstance(value, bytes):
            return value
        kind, fields = value
        return stored_as(request.param if kind else "json", kind, **fields)

    def encoded(objects):
        return {f"/registry/{key}".encode(): stored(value) for key, value in objects.items()}

    def planned(source, live, **options):
        save(backup, encoded(source))
        for key, value in encoded(live).items():
            store.put(key, value)
        return plan(tmp_path, patterns=["*"], **options)

    return planned


def pairs(result):
    """Returns the value and both objects of each conflict, without the key prefix."""
    return [
        tuple(conflict[name].removeprefix("/registry/") for name in ("value", "restored", "holder"))
        for conflict in result["conflicts"]
    ]


@pytest.mark.parametrize(
    ("source", "live", "conflict"),
    [
        ({OLD: service("10.0.0.1")}, {NEW: service("10.0.0.1")}, ("cluster IP 10.0.0.1", OLD, NEW)),
        ({OLD: service(clusterIP="10.0.0.1")}, {NEW: service("10.0.0.1")}, ("cluster IP 10.0.0.1", OLD, NEW)),
        ({OLD: service("10.0.0.1", "FD00::0:1")}, {NEW: service("fd00::1")}, ("cluster IP fd00::1", OLD, NEW)),
        ({OLD: service("10.0.0.1")}, {ADDRESS: address(NEW)}, ("cluster IP 10.0.0.1", OLD, NEW)),
        ({OLD: service("10.0.0.1")}, {ADDRESS: address(NEW, "gateways")}, ("cluster IP 10.0.0.1", OLD, ADDRESS)),
        ({ADDRESS: address(OLD)}, {NEW: service("10.0.0.1")}, ("cluster IP 10.0.0.1", OLD, NEW)),
        ({OLD: service(ports=[0, 30080])}, {NEW: service(ports=[30080, 0])}, ("node port 30080", OLD, NEW)),
        ({OLD: service(ports=[30080])}, {NEW: service(healthCheckNodePort=30080)}, ("node port 30080", OLD, NEW)),
        (
            {"minions/old": node(podCIDR="10.1.1.0/24")},
            {"minions/new": node("fd00::/64", "10.1.0.0/23")},
            ("Pod CIDR 10.1.1.0/24", "minions/old", "minions/new"),
        ),
        ({CLAIM: claim("disk")}, {NEW_CLAIM: claim("disk")}, ("volume disk", CLAIM, NEW_CLAIM)),
        ({CLAIM: claim("disk")}, {VOLUME: volume(NEW_CLAIM, "Released")}, ("volume disk", CLAIM, NEW_CLAIM)),
        ({VOLUME: volume(CLAIM)}, {CLAIM: claim("newer")}, ("volume claim shop/data", VOLUME, NEW_VOLUME)),
        ({VOLUME: volume(CLAIM)}, {CLAIM: claim("")}, ("volume claim shop/data", VOLUME, CLAIM)),
        ({DEVICE: device()}, {NEW_DEVICE: device()}, ("device example.com/node1/gpu-0", DEVICE, NEW_DEVICE)),
        (
            {DEFINITION: definition(plural="dbs", kind="Old")},
            {NEW_DEFINITION: definition(plural="news", shortNames=["dbs"])},
            ("resource name dbs.example.com", DEFINITION, NEW_DEFINITION),
        ),
        (
            {DEFINITION: definition(kind="Db")},
            {NEW_DEFINITION: definition(listKind="Db")},
            ("kind Db.example.com", DEFINITION, NEW_DEFINITION),
        ),
    ],
)
def test_a_value_that_another_object_holds_is_a_conflict(planner, source, live, conflict):
    planned = planner(source, live)
    assert pairs(planned) == [conflict]
    custom_resources = ["/registry/example.com/olds/*"] if DEFINITION in source else []
    assert planned["conflicts"][0]["patterns"] == [*(f"/registry/{key}" for key in source), *custom_resources]


@pytest.mark.parametrize(
    ("source", "live"),
    [
        ({OLD: service("10.0.0.1", ports=[30080])}, {NEW: service("10.0.0.2", ports=[30081])}),
        ({OLD: service("None", ports=[0])}, {NEW: service("None", ports=[0])}),
        ({OLD: service("10.0.0.1")}, {ADDRESS: address(OLD)}),
        ({ADDRESS: address(OLD)}, {OLD: service("10.0.0.1"), "ipaddresses/no/object/key": b""}),
        ({OLD: service("10.0.0.1")}, {OLD: service("10.0.0.2"), NEW: service("10.0.0.1")}),
        ({"minions/old": node("10.1.1.0/24")}, {"minions/new": node("10.1.2.0/24"), "minions/empty": node()}),
        ({CLAIM: claim("disk")}, {VOLUME: volume(CLAIM, "Released"), NEW_CLAIM: claim("")}),
        ({CLAIM: claim("disk")}, {VOLUME: volume(), NEW_VOLUME: volume(CLAIM, "Released")}),
        ({DEVICE: device()}, {NEW_DEVICE: device("gpu-1"), "resourceclaims/a/pending": ("ResourceClaim", {})}),
        ({DEVICE: device()}, {NEW_DEVICE: device(adminAccess=True)}),
        ({DEVICE: device(shareID="a")}, {NEW_DEVICE: device(shareID="b")}),
        ({DEFINITION: definition(kind="Db")}, {NEW_DEFINITION: definition("example.org", kind="Db")}),
    ],
)
def test_what_only_resembles_a_conflict_is_none(planner, source, live):
    planned = planner(source, live)
    assert pairs(planned) == []
    assert "Not checked" not in planned.warnings


def test_a_holder_that_is_overwritten_too_gives_the_value_back(planner):
    source = {OLD: service(ports=[30080]), NEW: service(ports=[30081])}
    assert pairs(planner(source, {NEW: service(ports=[30080])}, accept=["keys_differ"])) == []


@pytest.mark.parametrize(("accept", "outcome"), [([], "reassigned"), (["keys_differ"], "overwrite")])
@pytest.mark.parametrize(
    ("key", "saved", "live"), [(ADDRESS, address(OLD), address(NEW)), (VOLUME, volume(CLAIM), volume(NEW_CLAIM))]
)
def test_the_record_of_a_newer_holder_is_not_offered_for_overwriting(planner, key, saved, live, accept, outcome):
    planned = planner({key: saved}, {key: live}, accept=accept)
    assert (list(names(planned)), len(pairs(planned))) == ([outcome], len(accept))


def test_a_claim_that_was_created_again_only_differs(planner):
    assert list(names(planner({CLAIM: claim("disk")}, {CLAIM: claim("newer")}))) == ["different"]


def test_the_address_of_a_service_is_left_out_with_it(planner):
    planned = planner({OLD: service("10.0.0.1", ports=[30080]), ADDRESS: address(OLD)}, {NEW: service(ports=[30080])})
    assert [conflict["patterns"] for conflict in planned["conflicts"]] == [[f"/registry/{ADDRESS}", f"/registry/{OLD}"]]


SET, POD, OWNER = "statefulsets/shop/db", "pods/shop/db-0", "example.com/databases/shop/db"
FIRST, SECOND = (f"persistentvolumeclaims/shop/data-db-{ordinal}" for ordinal in (0, 1))


def stateful_set(*templates):
    return "StatefulSet", {"spec": {"volumeClaimTemplates": [{"metadata": {"name": name}} for name in templates]}}


def owned(*owners, value=("", {})):
    return value[0], {**value[1], "owners": owners}


def left_out(planner, source, live=(), **options):
    """Returns what is left out with the claim FIRST, whose volume another claim has. An object's UID is its key."""
    objects = {
        key: value if isinstance(value, bytes) else (value[0], {**value[1], "uid": key})
        for key, value in {FIRST: claim("disk"), **source}.items()
    }
    (conflict,) = planner(objects, {NEW_CLAIM: claim("disk"), **dict(live)}, **options)["conflicts"]
    return {pattern.removeprefix("/registry/") for pattern in conflict["patterns"]} ^ {FIRST}


@pytest.mark.parametrize(
    "source",
    [
        pytest.param(
            {SET: stateful_set("logs", "data"), POD: owned(SET), "controllerrevisions/shop/db-1": owned(SET)},
            id="StatefulSet",
        ),
        pytest.param({SET: ENCRYPTED}, id="encrypted StatefulSet"),
        pytest.param({"apps.example.com/statefulsets/shop/db": ("", stateful_set("data")[1])}, id="other API group"),
        pytest.param({FIRST: owned(POD, value=claim("disk")), POD: owned()}, id="ephemeral volume"),
        pytest.param(
            {FIRST: owned(POD, value=claim("disk")), POD: owned(SET), SET: stateful_set()}, id="ephemeral in a set"
        ),
        pytest.param(
            {OWNER: owned(), SET: owned(OWNER, value=stateful_set("data")), "secrets/shop/db": owned(OWNER)},
            id="operator",
        ),
        pytest.param(
            {SET: stateful_set("data"), SECOND: owned(SET, value=claim("newer")), NEW_VOLUME: volume(SECOND)},
            id="owned claim and its volume",
        ),
        pytest.param({SET: owned(OWNER, value=stateful_set("data")), OWNER: owned(SET)}, id="cycle"),
    ],
)
def test_what_would_create_an_omitted_claim_anew_is_left_out_with_its_dependents(planner, source):
    assert left_out(planner, source) == source.keys() - {FIRST}


def test_what_would_not_create_an_omitted_claim_is_restored(planner):
    source = {
        SET: stateful_set("logs"),
        "statefulsets/other/db": stateful_set("data"),
        "statefulsets/shop/b": stateful_set("data"),
        "statefulsets/shop/data-db": stateful_set(),
        "statefulsets/shop/encrypted": ENCRYPTED,
        POD: owned(SET),
        "no-object": b"value",
    }
    assert left_out(planner, source) == set()


def test_unowned_claims_and_dependents_with_another_owner_are_restored(planner):
    source = {SET: stateful_set("data"), SECOND: claim("newer"), OWNER: owned(), POD: owned(SET, OWNER)}
    assert left_out(planner, source) == {SET}


@pytest.mark.parametrize("owner", ["replicasets/shop/web", "jobs/shop/web", "namespaces/shop"])
def test_an_owner_that_does_not_repeat_the_name_of_a_pod_is_restored(planner, owner):
    assert left_out(planner, {FIRST: owned(POD, value=claim("disk")), POD: owned(owner), owner: owned()}) == {POD}


def test_a_claim_that_exists_is_not_created_anew(planner):
    assert left_out(planner, {SET: stateful_set("data")}, {FIRST: claim("")}, accept=["keys_differ"]) == set()


@pytest.mark.parametrize("unreadable", [ENCRYPTED, b"k8s\0\xff", b"[1]", b"{}", b'{"spec": {"clusterIP": "x"}}'])
@pytest.mark.parametrize("key", [OLD, NEW])
def test_an_unreadable_object_is_named_as_not_checked(planner, unreadable, key):
    objects = {OLD: service("10.0.0.1"), NEW: service("10.0.0.1"), key: unreadable}
    planned = planner({OLD: objects[OLD]}, {NEW: objects[NEW]})
    assert (pairs(planned), key in planned.warnings) == ([], True)


@pytest.mark.parametrize("max_response_keys", [128, 3])
def test_every_live_object_is_read(planner, store, max_response_keys):
    store.max_response_keys = max_response_keys
    ports = range(30000, 30200)
    live = {f"services/specs/other/{port}": service(ports=[port]) for port in ports}
    conflicts = planner({OLD: service(ports=ports)}, live)["conflicts"]
    assert len(conflicts) == len(ports)
    assert conflicts_text(conflicts).count(OLD) == 10


def test_a_failed_read_is_not_the_absence_of_a_conflict(planner, store):
    store.max_response_keys = 0
    assert planner({OLD: service("10.0.0.1")}, {NEW: service("10.0.0.1")}).error == "server_error"


def test_a_value_that_is_given_away_after_the_plan_is_found_after_the_writes(planner, tmp_path, store):
    assert pairs(planner({OLD: service(ports=[30080]), "secrets/shop/a": ENCRYPTED}, {})) == []
    store.put(f"/registry/{NEW}".encode(), stored_as("json", "Service", **service(ports=[30080])[1]))
    assert pairs(write(tmp_path)) == [("node port 30080", OLD, NEW)]


def test_a_selected_service_that_is_not_written_can_take_a_value_too(planner, tmp_path, store):
    planner({OLD: service(ports=[30080]), NEW: service()}, {NEW: service()})
    put(store, NEW, service(ports=[30080]))
    assert ("node port 30080", OLD, NEW) in pairs(write(tmp_path))


PORTS, CIDR = "ranges/servicenodeports", "servicecidrs/kubernetes"
NO_PORT = ("RangeAllocation", {"range": "30000-32767"})
FIRST_PORT = ("RangeAllocation", {"range": "30000-32767", "data": b"\x01"})
NO_ADDRESS = ("RangeAllocation", {"range": "10.0.0.0/24"})
FIRST_ADDRESS = ("RangeAllocation", {"range": "10.0.0.0/24", "data": b"\x01"})
NETWORK = ("ServiceCIDR", {"spec": {"cidrs": ["10.0.0.0/24"]}})


def put(store, key, value):
    kind, fields = value
    store.put(f"/registry/{key}".encode(), stored_as("protobuf", kind, **fields))


def after_seconds(store, seconds, change):
    """Makes the change in the first pause that ends after this time."""
    clock = store.cluster.clock
    sleep = clock.sleep

    def sleep_and_change(pause):
        sleep(pause)
        if clock.elapsed >= seconds:
            clock.sleep = sleep
            change()

    clock.sleep = sleep_and_change


@pytest.mark.parametrize("is_repeated", [False, True])
@pytest.mark.parametrize(
    ("restored", "live", "repair"),
    [
        (service(ports=[30000]), {PORTS: NO_PORT}, (PORTS, FIRST_PORT)),
        (service("10.0.0.1"), {"ranges/serviceips": NO_ADDRESS}, ("ranges/serviceips", FIRST_ADDRESS)),
        (service("10.0.0.1"), {CIDR: NETWORK}, (ADDRESS, address(OLD))),
    ],
)
def test_the_run_ends_when_a_value_is_reserved(planner, tmp_path, store, restored, live, repair, is_repeated):
    planner({OLD: restored}, {**live, OLD: restored} if is_repeated else live)
    after_seconds(store, 100, lambda: put(store, *repair))
    written = write(tmp_path)
    assert (list(names(written)), pairs(written)) == ([] if is_repeated else ["create"], [])
    assert 100 <= store.cluster.clock.elapsed < 110


@pytest.mark.parametrize("live", [{}, {OLD: service(ports=[30000], clusterIP="None")}], ids=["missing", "different"])
def test_the_wait_for_a_reservation_is_bounded(planner, tmp_path, store, live):
    planner({OLD: service(ports=[30000]), NEW: service("None")}, {PORTS: NO_PORT, **live})
    assert names(write(tmp_path, wait_timeout=40))["unreserved"] == [f"/registry/{OLD}"]
    assert store.cluster.clock.elapsed == pytest.approx(20 + 180 + 40, abs=2)


def test_an_address_that_is_deleted_as_leaked_must_return(planner, tmp_path, store):
    planner({OLD: service("10.0.0.1"), ADDRESS: address(OLD)}, {CIDR: NETWORK})
    after_seconds(store, 1, lambda: store.keys.pop(f"/registry/{ADDRESS}".encode()))
    assert names(write(tmp_path))["unreserved"] == [f"/registry/{OLD}"]


@pytest.mark.parametrize("live", [{}, {OLD: service(ports=[30000])}], ids=["first run", "repeated run"])
def test_a_reservation_for_another_service_during_the_wait_is_a_conflict(planner, tmp_path, store, live):
    planner({OLD: service(ports=[30000])}, {PORTS: NO_PORT, **live})
    after_seconds(store, 100, lambda: (put(store, PORTS, FIRST_PORT), put(store, NEW, service(ports=[30000]))))
    assert pairs(write(tmp_path)) == [("node port 30000", OLD, NEW)]


def test_a_service_that_is_deleted_during_the_wait_is_lost(planner, tmp_path, store):
    planner({OLD: service(ports=[30000])}, {PORTS: NO_PORT})
    after_seconds(store, 100, lambda: store.keys.pop(f"/registry/{OLD}".encode()))
    assert list(names(write(tmp_path))) == ["create", "object_lost"]


@pytest.mark.parametrize("key", [OLD, PORTS])
def test_what_is_encrypted_gets_the_time_of_one_repair(planner, tmp_path, store, key):
    objects = {OLD: service(ports=[30000]), PORTS: NO_PORT, key: ENCRYPTED}
    planner({OLD: objects[OLD]}, {PORTS: objects[PORTS]})
    assert list(names(write(tmp_path))) == ["create"]
    assert store.cluster.clock.elapsed == pytest.approx(20 + 180, abs=2)
