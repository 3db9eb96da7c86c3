# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_snapshot: a file from which the cluster can be made again, or a clear word why there is none."""

from __future__ import annotations

import hashlib
import json
import os
import stat
import subprocess
from pathlib import Path
from typing import Any

import pytest

from etcd_testbed import Cluster, releases
from etcd_testbed.recording_proxy import RecordingProxy
from tests.support.differences import oldest_and_newest, sampled_from
from tests.support.peak_memory import run_measured
from tools.benchmarks.snapshot import MIB, MODULE, fill, flags

from .driver import Run, run_main, untouched

LARGE = 16 * MIB
each_release = pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))
each_transport_of_the_stream = pytest.mark.parametrize("transport", ["auto", "gateway"])
each_transport = pytest.mark.parametrize("transport", ["gateway", "grpc"])


def snapshot(cluster: Cluster | None, dest: Path, check_mode: bool = False, **options: Any) -> Run:
    connection = cluster.connection if cluster else {}
    given = {"stall_timeout": 10, **connection, "dest": str(dest), **options}
    return run_main("etcd_snapshot", {name: value for name, value in given.items() if value is not None}, check_mode)


def verify(dest: Path) -> Run:
    """Without a connection to anything."""
    return snapshot(None, dest, state="verified", endpoints=["http://127.0.0.1:1"])


def told_by_etcd(version: str, path: Path) -> dict[str, int]:
    """What etcd's own tool reads in a snapshot."""
    tool = releases.find(version).etcd.with_name("etcdctl" if version.startswith("3.4.") else "etcdutl")
    command = [str(tool), "snapshot", "status", str(path), "-w", "json"]
    done = subprocess.run(command, capture_output=True, check=True, env={**os.environ, "ETCDCTL_API": "3"})
    return json.loads(done.stdout)  # type: ignore[no-any-return]


def names_in(folder: Path) -> list[str]:
    return sorted(path.name for path in folder.iterdir())


@each_release
@each_transport
@pytest.mark.etcd(size=3, timing="default")
def test_a_snapshot_holds_all_that_was_acknowledged(cluster: Cluster, version: str, transport: str, tmp_path: Path):
    dest = tmp_path / "etcd.db"
    for number in range(20):
        revision = cluster.put(f"key{number % 5}", "x" * 5000)
    with untouched(cluster):
        run = snapshot(cluster, dest, transport=transport)
    assert run.changed, run
    found = run["snapshot"]
    assert (found["revision"], found["size"]) == (revision, dest.stat().st_size)
    assert found["sha256"] == hashlib.sha256(dest.read_bytes()).hexdigest()
    assert found["member"] in {member.name for member in cluster.followers}
    assert {member["name"] for member in found["members"]} == {member.name for member in cluster.members}
    assert int(found["cluster_id"], 16) == cluster.leader.status()["cluster_id"]
    assert (found["is_stale"], run.warnings) == (False, "")
    assert found["authentication"] is False

    told = told_by_etcd(version, dest)
    assert told["revision"] == revision
    assert version >= "3.6" or found["keys"] == told["totalKey"]

    assert names_in(tmp_path) == ["etcd.db", "etcd.db.json"]
    assert json.loads((tmp_path / "etcd.db.json").read_text()) == {**found, "format_version": 1}
    assert {stat.S_IMODE(path.stat().st_mode) for path in tmp_path.iterdir()} == {0o600}
    assert verify(dest)["snapshot"] == found


@pytest.mark.etcd(size=1)
def test_a_second_run_changes_nothing_and_force_takes_a_new_one(cluster: Cluster, tmp_path: Path):
    dest = tmp_path / "etcd.db"
    first = snapshot(cluster, dest)
    revision = cluster.put("a", "b")

    again = snapshot(cluster, dest)
    assert not again.changed
    assert again["snapshot"] == first["snapshot"]
    assert snapshot(cluster, dest, check_mode=True, force=True).changed
    assert verify(dest)["snapshot"] == first["snapshot"]

    assert snapshot(cluster, dest, force=True)["snapshot"]["revision"] == revision


@pytest.mark.etcd(size=1)
def test_check_mode_says_what_would_happen_and_writes_nothing(cluster: Cluster, tmp_path: Path):
    snapshot(cluster, tmp_path / "old.db")
    before = names_in(tmp_path)
    planned = snapshot(cluster, tmp_path / "new.db", check_mode=True, keep=1)
    assert (planned.changed, planned["snapshot"]) == (True, None)
    assert planned["removed"] == [str(tmp_path / "old.db")]
    assert names_in(tmp_path) == before

    done = snapshot(cluster, tmp_path / "new.db", keep=1)
    assert (done["removed"], done["diff"]) == (planned["removed"], planned["diff"])
    assert names_in(tmp_path) == [".retention", "new.db", "new.db.json"]


@pytest.mark.etcd(size=1)
def test_only_our_own_old_snapshots_of_this_cluster_are_removed(cluster: Cluster, tmp_path: Path):
    for name in ("1.db", "2.db", "foreign.db", "bare.db"):
        snapshot(cluster, tmp_path / name)
    (tmp_path / "bare.db.json").unlink()
    record = tmp_path / "foreign.db.json"
    record.write_text(json.dumps({**json.loads(record.read_text()), "cluster_id": "c2"}))
    (tmp_path / "settings.json").write_text("{}")
    (tmp_path / "killed.db.partial").write_bytes((tmp_path / "1.db").read_bytes()[:20000])
    (tmp_path / "film.partial").write_text("of somebody else")

    run = snapshot(cluster, tmp_path / "3.db", keep=1)
    assert sorted(run["removed"]) == [str(tmp_path / name) for name in ("1.db", "2.db", "killed.db.partial")]
    left = [name for name in names_in(tmp_path) if not name.endswith(".json")]
    assert left == [".retention", "3.db", "bare.db", "film.partial", "foreign.db"]


@pytest.mark.etcd(size=1)
def test_snapshots_of_a_cluster_that_began_anew_do_not_push_out_the_last_full_one(cluster: Cluster, tmp_path: Path):
    """Both clusters have one id: etcd computes it from addresses and token.

    Of snapshots of one second, the first by name counts as the newest.
    """
    member = cluster.leader
    for number in range(20):
        cluster.put("key", str(number))
    full = snapshot(cluster, tmp_path / "5-full.db")

    member.kill()
    member.wipe()
    member.restart()
    planned = snapshot(cluster, tmp_path / "4-empty.db", check_mode=True, keep=1)
    empty = snapshot(cluster, tmp_path / "4-empty.db", keep=1)
    assert empty["snapshot"]["cluster_id"] == full["snapshot"]["cluster_id"]
    assert planned["removed"] == empty["removed"] == []

    for name in ("3-second", "2-third"):
        cluster.put("key", "new")
        assert snapshot(cluster, tmp_path / f"{name}.db", keep=1)["removed"] == []
    assert snapshot(cluster, tmp_path / "1-last.db", keep=1)["removed"] == [str(tmp_path / "2-third.db")]
    assert {"5-full.db", "4-empty.db", "3-second.db", "1-last.db"} <= set(names_in(tmp_path))


@each_transport
@pytest.mark.etcd(size=1, tls=True, auth=True)
def test_with_tls_and_authentication(cluster: Cluster, transport: str, tmp_path: Path):
    run = snapshot(cluster, tmp_path / "etcd.db", transport=transport)
    assert run.changed, run
    assert run["snapshot"]["authentication"] is True

    denied = snapshot(cluster, tmp_path / "other.db", transport=transport, username=None, password=None)
    assert denied.error == "auth_required", denied
    assert names_in(tmp_path) == ["etcd.db", "etcd.db.json"]


@pytest.mark.etcd(size=1, learners=1, strict=False)
def test_a_learner_is_not_asked(cluster: Cluster, tmp_path: Path):
    found = snapshot(cluster, tmp_path / "etcd.db")["snapshot"]
    assert found["member"] == cluster.leader.name
    assert [member["is_learner"] for member in found["members"]].count(True) == 1


@pytest.mark.etcd(size=3, dead=2)
def test_what_is_left_of_a_cluster_can_still_be_saved(cluster: Cluster, tmp_path: Path):
    run = snapshot(cluster, tmp_path / "etcd.db", request_timeout=1)
    assert (run["failed"], run["refusal"]["code"]) == (True, "no_quorum"), run
    assert verify(tmp_path / "etcd.db")["snapshot"]["is_stale"]


@pytest.mark.etcd(size=1)
def test_a_gateway_serves_where_something_in_between_knows_no_grpc(cluster: Cluster, tmp_path: Path):
    with RecordingProxy(cluster.members[0].client_url) as proxy:
        run = snapshot(cluster, tmp_path / "etcd.db", endpoints=[proxy.url])
        assert run.changed, run
        assert "/maintenance/snapshot" in [request.path for request in proxy.requests]


@each_transport_of_the_stream
def test_memory_does_not_grow_with_the_database(transport: str, tmp_path: Path):
    """It has 16 MiB; `make bench ARGS=snapshot` measures 2 GiB."""
    with Cluster(1, flags=flags(1)) as cluster:
        arguments = {**cluster.connection, "dest": str(tmp_path / "etcd.db"), "force": True, "transport": transport}
        small = run_measured(MODULE, arguments)
        fill(cluster, 1, LARGE)
        large = run_measured(MODULE, arguments)
    assert large.result["snapshot"]["size"] > LARGE > small.result["snapshot"]["size"]
    assert large.mebibytes - small.mebibytes < 8


@pytest.fixture(scope="module")
def good(tmp_path_factory: pytest.TempPathFactory) -> bytes:
    folder = tmp_path_factory.mktemp("good")
    with Cluster(1) as cluster:
        cluster.put("a", "x" * 50_000)
        snapshot(cluster, folder / "etcd.db")
    return (folder / "etcd.db").read_bytes()


def flipped(content: bytes, position: int) -> bytes:
    return content[:position] + bytes((content[position] ^ 1,)) + content[position + 1 :]


BAD = {
    "empty": (lambda content: b"", "not_a_snapshot", "it is empty"),
    "foreign": (lambda content: b"PK" * 40_000, "not_a_snapshot", "it has no meta page"),
    "cut off": (lambda content: content[:-4096], "snapshot_damaged", "it is truncated"),
    "without its checksum": (lambda content: content[:-32], "snapshot_damaged", "checksum"),
    "with another first byte": (lambda content: flipped(content, 0), "snapshot_damaged", "its SHA-256 should be"),
    "with another byte in a meta page": (lambda content: flipped(content, 30), "snapshot_damaged", "its SHA-256"),
    "with another last byte": (lambda content: flipped(content, -1 % len(content)), "snapshot_damaged", "its SHA-256"),
}


@pytest.mark.parametrize("kind", BAD)
def test_a_file_that_is_no_whole_snapshot_is_told(good: bytes, tmp_path: Path, kind: str):
    spoil, code, words = BAD[kind]
    dest = tmp_path / "etcd.db"
    dest.write_bytes(spoil(good))
    for run in (verify(dest), snapshot(None, dest, endpoints=["http://127.0.0.1:1"])):
        assert run.refusal == code, run
        assert words in run.message
    assert dest.read_bytes() == spoil(good)


def test_a_byte_anywhere_counts(good: bytes, tmp_path: Path):
    dest = tmp_path / "etcd.db"
    for position in range(0, len(good), len(good) // 60):
        dest.write_bytes(flipped(good, position))
        assert verify(dest).refusal == "snapshot_damaged", position


def test_a_path_that_cannot_be_used_is_told(tmp_path: Path):
    assert verify(tmp_path / "missing.db").refusal == "snapshot_missing"
    assert verify(tmp_path).refusal == "path_unusable"
    with Cluster(1) as cluster:
        run = snapshot(cluster, tmp_path / "missing" / "etcd.db")
        assert run.refusal == "path_unusable"
        assert "No such file or directory" in run.message
        assert snapshot(cluster, tmp_path / "etcd.db", keep=0).message.startswith("keep is 0")
    assert names_in(tmp_path) == []
