# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The root password, the tokens and the key count of restored data, as etcd sees them."""

import random
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.member_data import stored_key_count
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import root_password

from etcd_testbed import Cluster, waiting
from etcd_testbed.gateway import GatewayError, encoded
from tests.integration.modules.restoring import BUMP, edited, etcdctl_as_root, refusal, restored, save
from tests.support.differences import one_of_each_minor, sampled_from

PRODUCTION, STAGING = "prödüction $2a$", 'staging: "é" \\'
CHANGE = {"root_password": STAGING, "previous_root_password": PRODUCTION}


def protected_snapshot(cluster, path):
    cluster.put("key", "value")
    for call, body in (
        ("user/add", {"name": "root", "password": PRODUCTION}),
        ("user/grant", {"user": "root", "role": "root"}),
        ("enable", {}),
    ):
        cluster.members[0].gateway.call(f"/auth/{call}", body)
    etcdctl_as_root(cluster, PRODUCTION, "snapshot", "save", str(path))
    return path


@pytest.fixture(scope="module")
def snapshot(tmp_path_factory):
    with Cluster(1) as cluster:
        return protected_snapshot(cluster, tmp_path_factory.mktemp("snapshots") / "production.db")


@pytest.mark.parametrize("version", sampled_from(one_of_each_minor("3.4")))
def test_etcd_takes_the_new_password_and_rejects_old_tokens(version, tmp_path):
    with Cluster(1, version=version) as cluster:
        (member,) = cluster.members
        path = protected_snapshot(cluster, tmp_path / "production.db")
        *_earlier, token = (member.gateway.authenticate("root", PRODUCTION) for _ in range(5))
        member.stop()
        options = {"initial_cluster": {member.name: [member.peer_url]}, "replace": True, "min_raft_index": BUMP}
        assert restored(path, member.data_dir, member.name, **options, **CHANGE)["root_password_replaced"]
        member.restart(wait=False)
        waiting.for_answer("a login", lambda: member.gateway.authenticate("root", STAGING))
        request = Request(f"{member.client_url}/v3/kv/range", b'{"key": "a2V5"}', {"Authorization": token})
        with pytest.raises(HTTPError, match="401") as rejected:
            urlopen(request, timeout=20)
        rejected.value.close()
        assert "value" in etcdctl_as_root(cluster, STAGING, "get", "key")
        with pytest.raises(GatewayError, match="invalid user ID or password"):
            member.gateway.authenticate("root", PRODUCTION)
        member.stop()
        assert read_data_directory(str(member.data_dir)).damaged == ()


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
@pytest.mark.parametrize("has_root", [False, True])
def test_etcd_requires_a_login_from_its_start_if_the_snapshot_had_no_authentication(version, has_root, tmp_path):
    with Cluster(1, version=version) as cluster:
        (member,) = cluster.members
        cluster.put("key", "value")
        lease = member.gateway.call("/lease/grant", {"TTL": 100})["ID"]
        member.gateway.call("/kv/put", {"key": encoded("lock"), "lease": lease})
        if has_root:
            cluster.etcdctl("user", "add", f"root:{PRODUCTION}")
            cluster.etcdctl("role", "add", "writer")
            cluster.etcdctl("user", "grant-role", "root", "writer")
        path = save(cluster, tmp_path / "open.db")
        member.stop()
        options = {"initial_cluster": {member.name: [member.peer_url]}, "replace": True, "root_password": STAGING}
        assert restored(path, member.data_dir, member.name, **options)["root_password_replaced"]
        for _start in range(2):
            member.restart(wait=False)
            waiting.for_answer("a login", lambda: member.gateway.authenticate("root", STAGING))
            with pytest.raises(HTTPError, match="400") as rejected:
                urlopen(f"{member.client_url}/v3/kv/range", b'{"key": "a2V5"}', timeout=20)
            rejected.value.close()
            assert etcdctl_as_root(cluster, STAGING, "get", "", "--prefix").split() == ["key", "value"]
            assert etcdctl_as_root(cluster, STAGING, "user", "list").split() == ["root"]
            member.stop()
        assert not restored(path, member.data_dir, member.name, **options)["changed"]


@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize("previous", [None, "a guess"])
def test_wrong_password_is_refused_before_any_change(snapshot, tmp_path, check_mode, previous):
    options = {**CHANGE, "previous_root_password": previous, "check_mode": check_mode}
    assert refusal(snapshot, tmp_path / "data", **options) == "root_password_unknown"
    assert list(tmp_path.iterdir()) == []


def test_password_file_is_verified(snapshot, tmp_path):
    file = tmp_path / "password"
    file.write_text(f"{STAGING}\n")
    assert refusal(snapshot, tmp_path / "data", root_password_file=str(file)) == "root_password_unknown"
    file.write_text(f"{PRODUCTION}\n")
    assert not restored(snapshot, tmp_path / "data", root_password_file=str(file))["root_password_replaced"]


def test_all_members_get_the_same_hash_even_if_one_was_staged_with_another(snapshot, tmp_path):
    restored(snapshot, tmp_path / "n1", state="staged", root_password=PRODUCTION)
    restored(snapshot, tmp_path / "n1", **CHANGE)
    restored(snapshot, tmp_path / "n2", "n2", root_password=STAGING, reset_root_password=True)
    (stored,) = {root_password.read_root_hash(str(tmp_path / name / "member/snap/db")) for name in ("n1", "n2")}
    assert root_password.match_root_password(stored, STAGING) == "current"
    assert not restored(snapshot, tmp_path / "n1", **CHANGE)["changed"]
    assert refusal(snapshot, tmp_path / "n1", root_password=PRODUCTION) == "root_password_unknown"


def test_data_that_was_staged_with_another_raft_index_is_staged_again(snapshot, tmp_path):
    changes = [restored(snapshot, tmp_path, state="staged", min_raft_index=one)["changed"] for one in (0, BUMP, BUMP)]
    assert changes == [True, True, False]


def test_host_without_bcrypt_restores_but_replaces_no_password(snapshot, tmp_path, monkeypatch):
    monkeypatch.setattr(root_password.ctypes, "CDLL", lambda name: object())
    assert refusal(snapshot, tmp_path, **CHANGE) == "root_password_unknown"
    assert restored(snapshot, tmp_path, root_password=PRODUCTION)["warnings"]


@pytest.mark.parametrize("version", sampled_from(one_of_each_minor("3.4")))
def test_key_count_is_that_of_etcd(version, tmp_path):
    generator = random.Random(version)
    with Cluster(1, version=version) as cluster:
        gateway = cluster.leader.gateway
        for turn in range(3):
            for _ in range(60):
                key = str(generator.randrange(15)) * generator.choice((1, 200))
                if generator.random() < 0.3:
                    gateway.call("/kv/deleterange", {"key": encoded(key)})
                else:
                    gateway.put(key, "x" * generator.choice((0, 10, 20_000)))
            gateway.put("last", "")
            gateway.call("/kv/deleterange", {"key": encoded("last")})
            revision = cluster.revision()
            if turn == 1:
                gateway.call("/kv/compaction", {"revision": revision, "physical": True})
            everything = {"key": encoded("\0"), "range_end": encoded("\0"), "count_only": True}
            path = save(cluster, tmp_path / f"{turn}.db")
            scheduled = {b"scheduledCompactRev": (revision - 20).to_bytes(8, "big") + b"_" + bytes(8)}
            compacting = edited(path, tmp_path / "compacting.db", b"meta", scheduled)
            restored(path, tmp_path / str(turn))
            counts = {stored_key_count(str(one)) for one in (path, compacting, tmp_path / f"{turn}/member/snap/db")}
            assert counts == {int(gateway.call("/kv/range", everything)["count"])}
