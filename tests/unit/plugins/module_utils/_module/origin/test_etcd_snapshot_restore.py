# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The leases that etcd_snapshot_restore revokes, and the origin that it records."""

import gzip
import os
import shutil
import struct
import time
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import Origin, parse_origin
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import WAL_NAME
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.continuation import EntryReader, data_request
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.raft_log import read_wal
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import decode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import append_checksum
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import read_database
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import writer
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.contents import read_contents
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.data_dir_copy import edit_database

from tests.unit.plugins.module_utils._formats.database_tree import put_record
from tests.unit.plugins.module_utils._formats.test_leases import lease_record
from tests.unit.plugins.module_utils._module.test_etcd_snapshot_restore import (
    DATABASE,
    NEW_PASSWORD,
    protected,  # noqa: F401
    restore,
)
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT

TTLS = {1: 7200, 2: 119, 3: 120, 4: 30, 5: 119}
DAY = 86400
LEASE_OF_KEY = {b"event": 1, b"lock": 2, b"session": 3, b"leader": 5, b"member": 5}
SNAPSHOT_INDEX = 7


@pytest.fixture(autouse=True)
def _small_wal(monkeypatch):
    monkeypatch.setattr(writer, "WAL_SEGMENT_BYTES", 4096)


def with_leases(path, database):
    """Writes a snapshot of the database with the sample leases and their keys."""
    path.write_bytes(database)
    records = [put_record(10 + lease + len(key), key, lease=lease) for key, lease in LEASE_OF_KEY.items()]
    with edit_database(str(path)) as transaction:
        transaction.replace(b"lease", dict(lease_record(*pair) for pair in TTLS.items()))
        transaction.replace(b"key", {revision[:-1] + bytes([at]): put for at, (revision, put) in enumerate(records)})
    append_checksum(str(path))
    return path


@pytest.fixture
def leased(tmp_path):
    return with_leases(tmp_path / "leased.db", DATABASE)


def origin_in(root):
    return parse_origin(read_database(str(root / "data")).origin)


def revoked_in(root, uncommitted=0):
    """The IDs of the leases that the WAL revokes. That many entries at its end must be uncommitted."""
    entries = []
    segment = (root / "data/member/wal" / WAL_NAME).read_bytes()
    log = read_wal([(WAL_NAME, [segment])], EntryReader(0, entries.append))
    assert log.commit == log.last_index - uncommitted
    requests = filter(None, map(data_request, entries))
    return [decode("LeaseRevokeRequest", request["lease_revoke"])["ID"] for request in requests]


@pytest.mark.option("min_lease_ttl")
@pytest.mark.parametrize(
    ("options", "revoked", "key_count", "recorded"),
    [
        ({"min_lease_ttl": 0}, [], 0, (0, 0)),
        ({"min_lease_ttl": 60}, [4], 0, (31, 0)),
        ({"min_lease_ttl": 120}, [4, 2, 5], 3, (120, 2)),
        ({"min_lease_ttl": 10**10, "min_raft_index": 5000}, [4, 2, 5, 3, 1], 5, (7201, 4)),
    ],
)
def test_short_leases_are_revoked_the_shortest_first(tmp_path, leased, options, revoked, key_count, recorded):
    assert restore(tmp_path, snapshot=leased, **options)["revoked_keys"] == key_count
    assert revoked_in(tmp_path) == revoked
    origin = origin_in(tmp_path)
    assert (origin.min_lease_ttl, origin.revoking_revisions) == recorded


def aged(path, seconds):
    os.utime(path, (time.time() - seconds,) * 2)
    return path


def name_for_age(seconds):
    return time.strftime("%Y-%m-%dT%H-%M-%SZ.db", time.gmtime(time.time() - seconds))


@pytest.mark.parametrize("pack", [bytes, gzip.compress])
@pytest.mark.parametrize(
    ("recorded_age", "file_age", "proposed", "key_count"),
    [(None, 0, [3], 4), (None, DAY, [3, 1], 5), (600, DAY, [3], 4), (DAY, 0, [3, 1], 5)],
)
def test_revocations_that_depend_on_the_host_are_only_proposed(
    tmp_path, leased, pack, recorded_age, file_age, proposed, key_count
):
    leased.write_bytes(pack(leased.read_bytes()))
    if recorded_age:
        leased = leased.rename(tmp_path / name_for_age(recorded_age))
    result = restore(tmp_path, snapshot=aged(leased, file_age))
    assert result["revoked_keys"] == key_count
    assert revoked_in(tmp_path, uncommitted=len(proposed)) == [4, 2, 5, *proposed]


def test_hosts_that_find_other_ages_get_the_same_database_and_cluster(tmp_path, leased):
    first = restore(tmp_path / "n1", snapshot=leased, name="n1")
    second = restore(tmp_path / "n2", snapshot=aged(leased, DAY), name="n2")
    assert first["cluster_id"] == second["cluster_id"]
    assert len({(tmp_path / name / "data/member/snap/db").read_bytes() for name in ("n1", "n2")}) == 1


@pytest.mark.parametrize("options", [{}, {"min_lease_ttl": 200}])
def test_restored_member_stays_when_more_leases_expire(tmp_path, leased, options):
    restore(tmp_path, snapshot=leased, **options)
    assert restore(tmp_path, snapshot=aged(leased, DAY))["changed"] is False


@pytest.mark.parametrize(("first", "second", "proposed"), [(0, 600, [3]), (0, DAY, [3, 1]), (DAY, 0, [3])])
def test_data_is_staged_again_if_other_leases_have_expired(tmp_path, leased, first, second, proposed):
    restore(tmp_path, snapshot=aged(leased, first), state="staged")
    assert restore(tmp_path, snapshot=aged(leased, second), state="staged").changed is (DAY in (first, second))
    restore(tmp_path, snapshot=leased)
    assert revoked_in(tmp_path, uncommitted=len(proposed)) == [4, 2, 5, *proposed]


def test_restore_that_was_killed_between_its_renames_is_finished_when_more_leases_have_expired(tmp_path, leased):
    restore(tmp_path, snapshot=leased, wal_dir=tmp_path / "wal", state="staged")
    (tmp_path / "data/member.new").rename(tmp_path / "data/member")
    assert restore(tmp_path, snapshot=aged(leased, DAY), wal_dir=tmp_path / "wal")["kept"] == []
    assert os.listdir(tmp_path / "wal") == [WAL_NAME]


@pytest.mark.parametrize(
    ("options", "is_staged_again"),
    [
        ({"min_lease_ttl": 7200}, False),
        ({"min_lease_ttl": 7201}, True),
        ({"min_lease_ttl": 200, "origin": {"replaces": {"c1": 9}}}, True),
    ],
)
def test_staged_data_is_used_only_with_the_same_revocations_and_origin(tmp_path, leased, options, is_staged_again):
    restore(tmp_path, snapshot=leased, state="staged", min_lease_ttl=200)
    assert restore(tmp_path, snapshot=leased, state="staged", **options).changed is is_staged_again


def test_all_members_get_the_same_database(tmp_path, leased):
    for name in ("n1", "n2"):
        restore(tmp_path / name, snapshot=leased, name=name, min_lease_ttl=120)
    assert len({(tmp_path / name / "data/member/snap/db").read_bytes() for name in ("n1", "n2")}) == 1


@pytest.mark.parametrize(("applied", "code"), [(3, "root_password_unknown"), (4, None)])
def test_revocations_do_not_count_as_use_of_the_password(tmp_path, protected, applied, code):  # noqa: F811
    snapshot = with_leases(tmp_path / "leased.db", protected.read_bytes()[: -writer.CHECKSUM_BYTES])
    restore(tmp_path, snapshot=snapshot, min_raft_index=100, min_lease_ttl=120)
    with edit_database(str(tmp_path / "data/member/snap/db")) as database:
        database.replace(b"meta", {**database.values(b"meta"), b"consistent_index": struct.pack(">Q", 100 + applied)})
    options = {"root_password": NEW_PASSWORD, "reset_root_password": True, "min_raft_index": 100}
    assert restore(tmp_path, snapshot=snapshot, **options).refusal == code


def test_plan_gets_the_key_count_for_each_ttl(leased):
    groups = read_contents(str(leased), str(leased), None)["leases"]
    assert groups == [{"ttl": 119, "key_count": 3}, {"ttl": 120, "key_count": 1}, {"ttl": 7200, "key_count": 1}]


@pytest.mark.option("origin")
def test_given_origin_is_recorded(tmp_path):
    given = {"name": "orders", "restored_from": "c1", "replaces": {"c0": 2**60 + 1, "c1": "70"}}
    cluster_id = restore(tmp_path, origin=given)["cluster_id"]
    assert origin_in(tmp_path) == Origin(cluster_id, "orders", "c1", {"c0": 2**60 + 1, "c1": 70})


def test_index_that_is_no_number_is_rejected(tmp_path):
    assert "origin.replaces is 'end': use a number" in restore(tmp_path, origin={"replaces": {"c1": "end"}})["msg"]


def test_default_origin_is_the_cluster_in_the_record_of_the_snapshot(tmp_path):
    old_id = read_snapshot(str(SNAPSHOT)).cluster_id
    new_id = restore(tmp_path, initial_cluster_token="orders")["cluster_id"]
    assert origin_in(tmp_path) == Origin(new_id, "orders", old_id, {old_id: SNAPSHOT_INDEX})


def test_members_stand_for_an_unknown_cluster(tmp_path):
    (member,) = read_snapshot(str(SNAPSHOT)).members
    restore(tmp_path, snapshot=shutil.copy(SNAPSHOT, tmp_path / "copy.db"))
    origin = origin_in(tmp_path)
    assert (origin.restored_from, origin.replaces) == ("", {f"{member.member_id:x}": SNAPSHOT_INDEX})


@pytest.mark.parametrize("is_own_record", [True, False])
def test_replaced_clusters_are_inherited_unless_another_tool_has_copied_the_record(tmp_path, is_own_record):
    first_id = restore(tmp_path / "first", origin={"replaces": {"c0": 9}}, min_raft_index=100)["cluster_id"]
    snapshot = Path(shutil.copy(tmp_path / "first/data/member/snap/db", tmp_path / "copy.db"))
    append_checksum(str(snapshot))
    restored_from = first_id if is_own_record else "c5"
    restore(tmp_path, snapshot=snapshot, origin={"restored_from": restored_from})
    assert origin_in(tmp_path).replaces == ({"c0": 9, first_id: 100} if is_own_record else {"c5": 100})
