# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directory layouts, and interrupted restores in each of them."""

import shutil
from contextlib import suppress
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import deploy
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import Host, Overrides, PriorConfig
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.data_dir import inspect_data_dir
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import read_database
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import paths, swap

from tests.integration.modules.restoring import BUMP, URLS, refusal, restored, small_snapshot


@pytest.fixture(scope="module")
def snapshot(tmp_path_factory):
    return small_snapshot(tmp_path_factory.mktemp("snapshots"))


# The WAL directory, and the directory that is a symbolic link to another disk.
LAYOUTS = [
    ("", ""),
    ("log/wal", ""),
    ("data/wal", ""),
    ("", "data"),
    ("", "data/member"),
    ("", "data/member/wal"),
    ("data/member/wal", "data/member/wal"),
    ("log/wal", "log/wal"),
]


@pytest.fixture(autouse=True)
def relative_paths(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(("wal_dir", "link"), LAYOUTS)
@pytest.mark.parametrize("killed_at", range(5))
def test_interrupted_restore_blocks_deploy_and_resumes(snapshot, monkeypatch, wal_dir, link, killed_at):
    restored(snapshot, "data", initial_cluster_token="old", wal_dir=wal_dir)
    if link:
        Path(link).symlink_to(Path(link).rename("disk").absolute())
    done = []

    def rename(path, target):
        if len(done) == killed_at:
            raise KeyboardInterrupt
        done.append(Path(path).rename(target))

    with monkeypatch.context() as patched, suppress(KeyboardInterrupt):
        patched.setattr(swap, "rename", rename)
        restored(snapshot, "data", replace=True, wal_dir=wal_dir)
    directories = 2 if "wal" in wal_dir + link else 1
    if 0 < killed_at < 2 * directories:
        host = Host("n1", tuple(URLS["n1"]), inspect_data_dir("data", wal_dir), past=PriorConfig(is_unfinished=True))
        assert deploy(None, [host], Overrides()).code == "restore_interrupted"
    made = restored(snapshot, "data", replace=True, wal_dir=wal_dir)
    found = read_data_directory("data", wal_dir)
    assert (f"{found.cluster_id:x}", found.damaged) == (made["cluster_id"], ())
    assert len({path.resolve() for path in Path().rglob("*-before-restore-*")}) == directories
    assert not list(Path().rglob("*.new"))
    assert not link or Path(link).resolve() == Path("disk").absolute()


def test_staged_wal_is_never_paired_with_the_old_database(snapshot):
    restored(snapshot, "data", wal_dir="wal", bump_revision=0)
    restored(snapshot, "data", wal_dir="wal", replace=True, state="staged")
    shutil.rmtree("data/member.new")
    made = restored(snapshot, "data", wal_dir="wal", replace=True)
    assert read_database("data").revision == made["revision"] > BUMP


def test_staged_data_of_another_restore_needs_no_consent(snapshot):
    restored(snapshot, "data", state="staged", initial_cluster_token="abandoned")
    assert restored(snapshot, "data")["kept"] == []


@pytest.mark.parametrize(
    ("data_dir", "wal_dir"),
    [
        ("data", "data"),
        ("data", "."),
        ("data", "data/member"),
        ("data", "data/member/log"),
        ("data", "shared"),
        ("data", "shared/file"),
        ("shared/file", ""),
        ("shared/file/data", ""),
        ("broken", ""),
    ],
)
def test_unusable_layout_changes_nothing(snapshot, data_dir, wal_dir):
    Path("shared").mkdir()
    Path("shared/file").touch()
    Path("broken").symlink_to("unmounted/etcd")
    before = sorted(Path().rglob("*"))
    assert refusal(snapshot, data_dir, wal_dir=wal_dir, replace=True) == "path_unusable"
    assert sorted(Path().rglob("*")) == before


@pytest.mark.parametrize(("wal_dir", "mount"), [("wal", "wal"), ("", "data/member"), ("", "data/member/wal")])
def test_mount_point_is_refused_before_any_rename(snapshot, monkeypatch, wal_dir, mount):
    restored(snapshot, "data", initial_cluster_token="old", wal_dir=wal_dir)
    before = sorted(Path().rglob("*"))
    monkeypatch.setattr(paths, "_mount_points", lambda: ["/", str(Path(mount).absolute())])
    assert refusal(snapshot, "data", wal_dir=wal_dir, replace=True) == "path_unusable"
    assert sorted(Path().rglob("*")) == before
