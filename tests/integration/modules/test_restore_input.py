# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives, copied databases, invalid options and the rehearsal."""

import gzip
import io
import shutil
import tarfile
import tracemalloc
import zipfile

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import read_database
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory

from etcd_testbed import Cluster, releases
from tests.integration.modules.restoring import URLS, edited, refusal, restored, small_snapshot
from tests.support.differences import one_of_each_minor, sampled_from
from tests.support.tested_releases import ETCD_3_6


@pytest.fixture(scope="module")
def snapshot(tmp_path_factory):
    return small_snapshot(tmp_path_factory.mktemp("snapshots"))


def as_zip(files):
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return buffer.getvalue()


def as_tar(files):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return buffer.getvalue()


PACKERS = {
    "gzip": gzip.compress,
    "gzip_in_parts": lambda content: gzip.compress(content[:100]) + gzip.compress(content[100:]),
    "k3s_zip": lambda content: as_zip({"etcd-snapshot-server-1766620800": content}),
    "zip_with_extras": lambda content: as_zip({"backup/": b"", "backup/a.db": content, "__MACOSX/._a.db": b"\0\5"}),
    "tar": lambda content: as_tar({"../../snapshot.db": content}),
    "tar_gz": lambda content: gzip.compress(as_tar({"pki/ca.crt": b"text", "a.db": content, "a.db.json": b"{}"})),
}
each_format = pytest.mark.parametrize("pack", PACKERS.values(), ids=PACKERS)


@pytest.fixture
def given(tmp_path):
    """Writes the input file. Its name does not reveal the format."""

    def write(content):
        (tmp_path / "input").write_bytes(content)
        return tmp_path / "input"

    return write


def names(folder):
    return sorted(path.name for path in folder.iterdir())


@each_format
def test_archive_restores_the_same_member_as_its_snapshot(snapshot, tmp_path, given, pack):
    archive = given(pack(snapshot.read_bytes()))
    assert restored(archive, tmp_path / "data", check_mode=True) == restored(archive, tmp_path / "data")
    assert restored(snapshot, tmp_path / "data")["was_in_place"]
    assert (names(tmp_path), names(tmp_path / "data")) == (["data", "input"], ["member"])


@each_format
def test_damaged_archive_is_refused(snapshot, tmp_path, given, pack):
    whole = pack(snapshot.read_bytes())
    for offset in (3, 600, len(whole) // 2):
        assert refusal(given(whole[:offset]), tmp_path / "data") in ("snapshot_damaged", "not_a_snapshot")
    flipped = bytearray(whole)
    flipped[len(whole) // 2] ^= 0xFF
    assert refusal(given(flipped), tmp_path / "data", skip_hash_check=True) == "snapshot_damaged"
    assert names(tmp_path) == ["input"]


@each_format
def test_unpacking_is_streamed_and_stops_at_the_limit(snapshot, tmp_path, given, pack):
    archive = given(pack(snapshot.read_bytes() + bytes(24 << 20)))
    tracemalloc.start()
    try:
        assert refusal(archive, tmp_path / "data", max_size=20 << 20) == "snapshot_too_large"
        assert tracemalloc.get_traced_memory()[1] < 12 << 20
    finally:
        tracemalloc.stop()
    assert names(tmp_path) == ["input"]


def test_unpacking_stops_before_the_disk_is_full(snapshot, tmp_path, given, monkeypatch):
    usage = shutil.disk_usage(tmp_path)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: usage._replace(free=128_001_000))
    assert refusal(given(gzip.compress(snapshot.read_bytes())), tmp_path / "data") == "too_little_room"
    assert names(tmp_path) == ["input"]


@pytest.mark.parametrize("pack", [as_zip, as_tar])
@pytest.mark.parametrize("count", [0, 2])
def test_archive_needs_exactly_one_database(snapshot, tmp_path, given, pack, count):
    files = {"README": b"text", **{f"{number}.db": snapshot.read_bytes() for number in range(count)}}
    assert refusal(given(pack(files)), tmp_path / "data") == "not_a_snapshot"


@pytest.mark.parametrize("version", sampled_from(one_of_each_minor("3.4")))
def test_copied_database_is_rehearsed_and_restored_with_consent(version, tmp_path, given):
    with Cluster(1, version=version) as cluster:
        cluster.put("key", "value")
        (member,) = cluster.members
        database = member.data_dir / "member/snap/db"
        assert refusal(database, tmp_path / "data", skip_hash_check=True) == "data_in_use"
        member.stop()
        original = database.read_bytes()
        options = {"name": member.name, "initial_cluster": {member.name: [member.peer_url]}, "replace": True}
        for content in (as_tar({"member/snap/db": original}), original):
            assert refusal(given(content), member.data_dir, **options) == "snapshot_damaged"
        options.update(skip_hash_check=True, rehearse_with=str(releases.find(version).etcd))
        assert refusal(database, member.data_dir, **options) == "path_unusable"
        assert restored(given(original), member.data_dir, **options)["rehearsed"]
        assert (tmp_path / "input").read_bytes() == original
        member.restart()
        assert cluster.get("key") == "value"
        assert not restored(tmp_path / "input", member.data_dir, **options)["changed"]


@pytest.mark.etcd(size=1, auth=True)
def test_rehearsal_needs_no_password_and_keeps_authentication(etcd_cluster, tmp_path):
    etcd_cluster.etcdctl("snapshot", "save", str(tmp_path / "auth.db"))
    binary = str(releases.find(etcd_cluster.version).etcd)
    assert restored(tmp_path / "auth.db", tmp_path / "data", rehearse_with=binary)["rehearsed"]
    assert read_database(str(tmp_path / "data")).auth_enabled
    assert names(tmp_path) == ["auth.db", "data"]


@pytest.mark.several_releases
def test_rehearsal_catches_a_snapshot_that_the_binary_rejects(snapshot, tmp_path):
    assert refusal(snapshot, tmp_path / "data", rehearse_with=str(releases.find(ETCD_3_6).etcd)) == "rehearsal_failed"


@pytest.mark.parametrize("binary", ["/bin/false", "/bin/true", "/missing/etcd"])
def test_failed_rehearsal_changes_nothing(snapshot, tmp_path, binary):
    old = restored(snapshot, tmp_path, initial_cluster_token="old")
    assert refusal(snapshot, tmp_path, replace=True, rehearse_with=binary) == "rehearsal_failed"
    assert names(tmp_path) == ["member"]
    assert f"{read_data_directory(str(tmp_path)).cluster_id:x}" == old["cluster_id"]


@pytest.mark.parametrize("release", [None, "4.0.0"])
def test_unknown_storage_version_is_refused(snapshot, tmp_path, release):
    newer = edited(snapshot, tmp_path / "input", b"meta", {b"storageVersion": b"4.0.0"})
    assert refusal(newer, tmp_path / "data", release=release) == "version_unsupported"


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"bump_revision": 2**63}, "revision_too_large"),
        ({"bump_revision": 2**63 - 1000}, "revision_too_large"),
        ({"bump_revision": 2**64}, "revision_too_large"),
        ({"initial_cluster": {}}, "member_not_found"),
        ({"initial_cluster": {"n1": []}}, "invalid_peer_url"),
        ({"initial_cluster": {"n1": ["http://10.0.0.1"]}}, "invalid_peer_url"),
        ({"initial_cluster": {**URLS, "n4": URLS["n2"]}}, "invalid_peer_url"),
    ],
)
def test_invalid_options_change_nothing(snapshot, tmp_path, options, code):
    assert refusal(snapshot, tmp_path / "data", **options) == code
    assert names(tmp_path) == []
