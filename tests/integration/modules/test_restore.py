# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members of a new cluster out of a snapshot: what etcd_snapshot_restore writes, against what etcd's own tool writes,
and what etcd makes of it.
"""

from __future__ import annotations

import base64
import errno
import hashlib
import json
import os
import re
import shutil
import subprocess
import urllib.request
from contextlib import suppress
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import Database
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import WAL_NAME
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import restore as operation

from etcd_testbed import Cluster, Member, releases
from etcd_testbed.gateway import GatewayError
from tests.integration.modules.restoring import BUMP, URLS, restored, save, small_snapshot
from tests.support.differences import one_of_each_minor, sampled_from
from tests.support.tested_releases import ETCD_3_6


def keys_of(data_dir: Path) -> dict[str, dict[bytes, bytes]]:
    """All that is in the database of a member."""
    with (data_dir / "member/snap/db").open("rb") as file:
        database = Database(lambda position, size: os.pread(file.fileno(), size, position))
        return {name.decode(): dict(database.items(name)) for name in database.buckets()}


@pytest.fixture(scope="module")
def snapshot(tmp_path_factory):
    return small_snapshot(tmp_path_factory.mktemp("snapshots"))


@pytest.mark.parametrize("version", sampled_from(one_of_each_minor("3.4")))
def test_a_cluster_comes_back_with_its_data_and_without_its_members(version, tmp_path):
    with Cluster(3, strict=False, version=version) as cluster:
        for number in range(30):
            cluster.put(f"key{number}", str(number))
        away = cluster.followers[0]
        cluster.leader.gateway.member_remove(away.member_id or 0)
        away.kill()
        away.wipe()
        path, before = save(cluster, tmp_path / "whole.db"), cluster.revision()
        members = [*(member for member in cluster.members if member is not away), away]
        for member in members[:2]:
            member.stop()
        urls = {member.name: [member.peer_url] for member in members}
        made = [restored(path, member.data_dir, member.name, initial_cluster=urls, replace=True) for member in members]
        assert [len(one["kept"]) for one in made] == [1, 1, 0]
        start(members)
        assert {member.status()["cluster_id"] for member in members} == {int(made[0]["cluster_id"], 16)}
        assert [cluster.get(f"key{number}") for number in range(30)] == [str(number) for number in range(30)]
        assert cluster.revision() == before + BUMP
        assert watched_from(before, members[0]) == ["created", f"canceled: {before + BUMP}"]
        assert cluster.put("after", "it") == before + BUMP + 1
        for member in members:
            member.stop()
            found = read_data_directory(str(member.data_dir))
            assert {one.name for one in found.stored_members or ()} == set(urls)
            assert (found.stored_removed, found.removed, found.damaged) == ((), (), ())
        start(members)
        assert cluster.get("after") == "it"


@pytest.mark.etcd(size=1, auth=True)
def test_users_come_back_with_their_passwords(etcd_cluster, tmp_path):
    etcd_cluster.put("key", "value")
    etcd_cluster.etcdctl("snapshot", "save", str(tmp_path / "whole.db"))
    (member,) = etcd_cluster.members
    member.stop()
    urls = {member.name: [member.peer_url]}
    made = restored(tmp_path / "whole.db", member.data_dir, member.name, initial_cluster=urls, replace=True)
    assert made["authentication"]
    # Forgets its token. Etcd lets a request with one from before wait until its log is as long as it was then.
    with suppress(OSError):
        member.gateway.authenticate("root", "")
    member.restart()
    assert etcd_cluster.get("key") == "value"
    with pytest.raises(GatewayError, match="invalid user ID or password"):
        member.gateway.authenticate("root", "another")


def watched_from(revision: int, member: Member) -> list[str]:
    """The first two things that a watcher is told which knows all before a revision."""
    wanted = {"key": base64.b64encode(b"key1").decode(), "start_revision": revision}
    request = urllib.request.Request(
        f"{member.client_url}/v3/watch", json.dumps({"create_request": wanted}).encode(), method="POST"
    )
    with urllib.request.urlopen(request, timeout=20) as answers:
        told = [json.loads(answers.readline())["result"] for _ in range(2)]
    return [
        f"canceled: {one['compact_revision']}" if one.get("canceled") else "created" * one.get("created", 0)
        for one in told
    ]


def test_an_older_snapshot_does_not_lower_the_revision_of_a_restored_cluster(tmp_path):
    with Cluster(3) as cluster:
        snapshots = {}
        for day in ("monday", "tuesday"):
            cluster.put("day", day)
            cluster.wait_settled()
            snapshots[day] = save(cluster, tmp_path / f"{day}.db")
        urls = {member.name: [member.peer_url] for member in cluster.members}

        def restore(member, day, **options):
            options.update(initial_cluster=urls, replace=True, accept=["later_writes_exist"])
            return restored(snapshots[day], member.data_dir, member.name, **options)

        for member in cluster.members:
            member.kill()
            restore(member, "tuesday")
        start(cluster.members)
        seen = cluster.put("day", "wednesday")
        cluster.wait_settled()
        for member in cluster.members:
            member.stop()

        # A host with a new disk cannot know the revision.
        emptied, *others = cluster.members
        emptied.wipe()
        assert restore(emptied, "monday")["revision"] < seen
        advised = set()
        for member in others:
            with pytest.raises(Refused) as refused:
                restore(member, "monday")
            advised.update(re.findall(r"min_revision: (\d+)", refused.value.refusal.next_step))
        (revision,) = map(int, advised)
        assert all(restore(member, "monday", min_revision=revision)["changed"] for member in cluster.members)
        start(cluster.members)

        assert cluster.get("day") == "monday"
        for member in cluster.members:
            assert watched_from(seen + 1, member) == ["created", f"canceled: {revision}"]
        cluster.put("day", "thursday")
        assert not any(restore(member, "monday", min_revision=revision)["changed"] for member in cluster.members)


def start(members: list[Member]) -> None:
    for member in members:
        member.restart(wait=False)
    for member in members:
        member.wait_ready()


@pytest.mark.etcd(size=1, version=ETCD_3_6)
def test_it_is_what_etcds_own_tool_makes(etcd_cluster, tmp_path):
    """Byte for byte in the log, key for key in the database, whose pages bbolt checks."""
    for number in range(300):
        etcd_cluster.put(f"key{number}", "x" * 100)
    snapshot, mine, theirs = save(etcd_cluster, tmp_path / "whole.db"), tmp_path / "mine", tmp_path / "theirs"
    restored(snapshot, mine)
    tool = releases.find(etcd_cluster.version).etcd.with_name("etcdutl")
    token = f"orders-{read_snapshot(str(snapshot)).sha256}-{BUMP}"
    urls = ",".join(f"{name}={url}" for name, (url,) in URLS.items())
    options = {
        "name": "n1", "initial-cluster": urls, "initial-cluster-token": token, "data-dir": theirs,
        "initial-advertise-peer-urls": URLS["n1"][0], "bump-revision": BUMP, "mark-compacted": "true",
    }  # fmt: skip
    flags = [f"--{name}={value}" for name, value in options.items()]
    subprocess.run([tool, "snapshot", "restore", snapshot, *flags], check=True, capture_output=True)
    logs = [(place / "member/wal" / WAL_NAME).read_bytes() for place in (mine, theirs)]
    assert logs[0] == logs[1]
    found, expected = keys_of(mine), keys_of(theirs)
    # Who votes: theirs is that of the old cluster, or none, until a member is added.
    found["meta"].pop(b"confState")
    found["meta"].pop(b"quorum.etcd/origin")
    expected["meta"].pop(b"confState", None)
    assert found == expected
    subprocess.run([tool, "snapshot", "status", mine / "member/snap/db"], check=True, capture_output=True)


def test_a_second_time_nothing_is_done(snapshot, tmp_path):
    first = restored(snapshot, tmp_path / "data")
    again = restored(snapshot, tmp_path / "data", replace=True)
    assert (first["changed"], again["changed"], again["was_in_place"]) == (True, False, True)
    another = restored(snapshot, tmp_path / "data", replace=True, initial_cluster_token="orders, once more")
    assert (another["changed"], len(another["kept"])) == (True, 1)
    assert another["cluster_id"] != first["cluster_id"]


def test_check_mode_says_the_same_and_writes_nothing(snapshot, tmp_path):
    told = restored(snapshot, tmp_path / "data", check_mode=True)
    assert list(tmp_path.iterdir()) == []
    assert told == restored(snapshot, tmp_path / "data")


def test_new_data_are_staged_while_etcd_runs_and_placed_when_it_does_not(tmp_path):
    with Cluster(1) as cluster:
        cluster.put("key", "value")
        path, member = save(cluster, tmp_path / "whole.db"), cluster.members[0]
        place = {"name": member.name, "initial_cluster": {member.name: [member.peer_url]}, "replace": True}
        assert restored(path, member.data_dir, state="staged", **place)["changed"]
        assert not restored(path, member.data_dir, state="staged", **place)["changed"]
        with pytest.raises(Refused, match="etcd process is using the data"):
            restored(path, member.data_dir, **place)
        member.stop()
        assert restored(path, member.data_dir, **place)["kept"]
        member.restart()
        assert cluster.get("key") == "value"


def flipped(content: bytes) -> bytes:
    return content[:5000] + bytes([content[5000] ^ 1]) + content[5001:]


@pytest.mark.parametrize(
    ("spoil", "code"),
    [
        (flipped, "snapshot_damaged"),
        (lambda content: content[:-20_000], "snapshot_damaged"),
        (lambda content: content[:-32], "snapshot_damaged"),
        (lambda _content: b"PK\3\4" * 5000, "not_a_snapshot"),
        (lambda _content: b"", "not_a_snapshot"),
    ],
)
def test_what_is_no_whole_snapshot_is_refused_before_anything_is_touched(snapshot, tmp_path, spoil, code):
    (tmp_path / "spoilt.db").write_bytes(spoil(snapshot.read_bytes()))
    with pytest.raises(Refused) as refused:
        restored(tmp_path / "spoilt.db", tmp_path / "data")
    assert refused.value.refusal.code == code
    assert not (tmp_path / "data").exists()


def test_a_database_that_was_damaged_before_the_snapshot_was_taken_is_refused_in_words(snapshot, tmp_path):
    """Its checksum is right, and each page is the one that it should be, but one names what is outside of it."""
    content = bytearray(snapshot.read_bytes()[:-32])
    database = Database(lambda position, size: bytes(content[position : position + size]))
    first_element = database.last_branches(b"key")[-1][-1].number * database.meta.page_size + 16
    content[first_element + 4 : first_element + 8] = b"\xff" * 4
    (tmp_path / "spoilt.db").write_bytes(content + hashlib.sha256(content).digest())
    with pytest.raises(Refused, match="the source member has a damaged database") as refused:
        restored(tmp_path / "spoilt.db", tmp_path / "data")
    assert refused.value.refusal.code == "snapshot_damaged"
    assert not (tmp_path / "data/member").exists()


def test_data_are_in_the_way_unless_they_may_be_renamed(snapshot, tmp_path):
    restored(snapshot, tmp_path / "data", initial_cluster_token="the old cluster")
    with pytest.raises(Refused, match="already holds data"):
        restored(snapshot, tmp_path / "data")


def test_old_data_stay_in_their_place_where_the_new_ones_cannot_be_given_to_their_owner(
    snapshot, tmp_path, monkeypatch
):
    before = restored(snapshot, tmp_path / "data", initial_cluster_token="the old cluster")["cluster_id"]

    def refuse(path: str, *_owner: int) -> None:
        raise PermissionError(errno.EPERM, os.strerror(errno.EPERM), path)

    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(os, "lchown", refuse)
    with pytest.raises(Refused, match="Operation not permitted"):
        restored(snapshot, tmp_path / "data", replace=True)
    assert f"{read_data_directory(str(tmp_path / 'data')).cluster_id:x}" == before


def test_a_disk_without_room_is_found_before_it_is_full(snapshot, tmp_path, monkeypatch):
    usage = shutil.disk_usage(tmp_path)
    monkeypatch.setattr(operation.shutil, "disk_usage", lambda _path: usage._replace(free=1 << 20))
    with pytest.raises(Refused) as refused:
        restored(snapshot, tmp_path / "data")
    assert refused.value.refusal.code == "too_little_room"
    assert not (tmp_path / "data").exists()


def test_a_member_needs_a_place_in_the_cluster_and_a_program_that_is_new_enough(snapshot, tmp_path):
    with pytest.raises(Refused, match="n4 is not in initial_cluster, which has n1, n2, n3"):
        restored(snapshot, tmp_path / "data", "n4")
    with pytest.raises(Refused, match=r"etcd 3\.3\.25 cannot read"):
        restored(snapshot, tmp_path / "data", release="3.3.25")
