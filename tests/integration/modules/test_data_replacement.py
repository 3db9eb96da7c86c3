# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading, setting aside and replacing the data of real members."""

import errno
import os
import urllib.error
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.survivors import SurvivingData
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.recovery_text import recovery_text
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.member_data import (
    describe_data,
    keep_data,
    revisions_set_aside,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.rejoin import Rejoin

from tests.integration.modules.restoring import BUMP, refusal, restored, small_snapshot
from tests.integration.modules.test_raft_files import ask_v2
from tests.integration.modules.test_restore_paths import LAYOUTS
from tests.support.tested_releases import ETCD_3_5


@pytest.fixture(scope="module")
def snapshot(tmp_path_factory):
    return small_snapshot(tmp_path_factory.mktemp("snapshots"))


def no_link(*_paths, **_options):
    raise OSError(errno.EXDEV, "Invalid cross-device link")


@pytest.mark.parametrize(("wal_dir", "link", "can_link"), [*((*one, True) for one in LAYOUTS), ("", "", False)])
def test_data_that_is_set_aside_survives_a_rebuild(snapshot, tmp_path, monkeypatch, wal_dir, link, can_link):
    monkeypatch.chdir(tmp_path)
    made = restored(snapshot, "data", wal_dir=wal_dir)
    if link:
        Path(link).symlink_to(Path(link).rename("disk").absolute())
    if not can_link:
        monkeypatch.setattr(os, "link", no_link)
    before = read_data_directory("data", wal_dir)
    planned = keep_data("data", wal_dir, "-before-wipe-T", check=True)
    assert [keep_data("data", wal_dir, "-before-wipe-T") for _run in range(2)] == [planned, []]
    Rejoin("data", wal_dir).join(1, 2)
    assert revisions_set_aside("data") == [made["revision"]]
    Path("member").symlink_to(planned[0])
    assert read_data_directory(".", *planned[1:]) == before


def test_data_that_was_staged_at_another_revision_is_staged_again(snapshot, tmp_path):
    staged = restored(snapshot, tmp_path, state="staged")
    assert not restored(snapshot, tmp_path, state="staged", min_revision=BUMP)["changed"]
    assert refusal(snapshot, tmp_path, min_revision=2**63) == "revision_too_large"
    restored(snapshot, tmp_path, min_revision=3 * BUMP)
    found = describe_data(str(tmp_path), "")
    assert (found["cluster_id"], found["revision"], found["compacted_revision"]) == (
        staged["cluster_id"],
        3 * BUMP,
        3 * BUMP,
    )


@pytest.mark.several_releases
@pytest.mark.etcd(size=1, version=ETCD_3_5, flags={"enable_v2": True})
@pytest.mark.parametrize("snapshot_count", [1, 10_000])
def test_v2_keys_are_found_until_they_are_deleted(etcd_cluster, snapshot_count):
    (member,) = etcd_cluster.members
    member.restart(snapshot_count=snapshot_count)
    path = str(member.data_dir)
    assert describe_data(path, "")["v2_keys"] == []
    for key in ("/_hidden", "/kept", "/gone", "/directory/gone"):
        ask_v2(member, "PUT", key, b"value=1")
    ask_v2(member, "DELETE", "/gone")
    ask_v2(member, "DELETE", "/directory?recursive=true")
    with pytest.raises(urllib.error.HTTPError) as rejected:
        ask_v2(member, "DELETE", "/kept?prevValue=2")
    rejected.value.close()
    member.stop()
    assert describe_data(path, "")["v2_keys"] == ["/_hidden", "/kept"]
    text = " ".join(recovery_text([SurvivingData("n1", False, False, read_data_directory(path))], []).split())
    assert "/kept" in text
    assert "no acknowledged write is lost" not in text
