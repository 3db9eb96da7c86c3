# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifest of a static pod that is stopped, started or replaced."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.pods import live_name
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_service
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery import configuration
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import static_pod

from tests.support.trees import read_tree, write_tree


@pytest.fixture
def manifest(tmp_path, monkeypatch):
    """A manifest with a kubelet that runs another process for each content."""
    path = tmp_path / "manifests/etcd.yaml"
    write_tree(path.parent, {path.name: b"old"})
    # Above the kernel's limit, so no such process exists.
    pids = {b"old": 5_000_001, b"new": 5_000_002}
    monkeypatch.setattr(static_pod, "kubelet_runs", lambda: True)
    monkeypatch.setattr(static_pod, "database_holder", lambda _data: pids[path.read_bytes()] if path.exists() else 0)
    return path


def test_manifest_survives_a_repeated_stop(tmp_path, manifest):
    pod = static_pod.StaticPod(str(manifest), "/data")
    pod.stop(0)
    pod.stop(0)
    assert not manifest.exists()
    pod.start(0)
    assert read_tree(tmp_path) == {"manifests/etcd.yaml": b"old"}


def test_replaced_manifest_keeps_its_mode(manifest):
    manifest.chmod(0o640)
    static_pod.StaticPod(str(manifest), "/data").replace("new", 0)
    assert read_tree(manifest.parent) == {"etcd.yaml": b"new"}
    assert manifest.stat().st_mode & 0o777 == 0o640


def test_manifest_is_not_replaced_without_a_kubelet(manifest, monkeypatch):
    monkeypatch.setattr(static_pod, "kubelet_runs", lambda: False)
    with pytest.raises(EtcdError):
        static_pod.StaticPod(str(manifest), "/data").replace("new", 0)
    assert read_tree(manifest.parent) == {"etcd.yaml": b"old"}


def in_place(manifest):
    return [name for name in read_tree(manifest.parent) if not name.startswith(".")]


def test_a_stop_sets_the_copies_aside_for_good(manifest):
    copy = manifest.with_name("etcd.yaml.backup")
    for content in (b"first", b"second"):
        copy.write_bytes(content)
        pod = static_pod.StaticPod(str(manifest), "/data", [str(copy)])
        pod.stop(0)
        pod.stop(0)
        assert in_place(manifest) == []
        pod.start(0)
    assert sorted(read_tree(manifest.parent).values()) == [b"first", b"old", b"second"]
    assert [name for name in map(live_name, read_tree(manifest.parent)) if name] == ["etcd.yaml"]


def test_a_pod_whose_copy_is_in_place_is_not_stopped_yet(manifest):
    copy = manifest.with_name("etcd.yaml.backup")
    copy.write_bytes(b"old")
    manifest.rename(manifest.with_name(".etcd.yaml.stopped"))
    pod = {"manifest": str(manifest), "manifest_copies": [str(copy)], "data_dir": "/data"}
    assert (member_service.stop(**pod, check_mode=True)["changed"], in_place(manifest)) == (True, [copy.name])
    assert [member_service.stop(**pod)["changed"] for _run in range(2)] == [True, False]
    assert in_place(manifest) == []


def test_a_directory_with_two_paths_has_each_manifest_once(tmp_path, manifest, monkeypatch):
    (tmp_path / "link").symlink_to(manifest.parent)
    (tmp_path / "kubelet.yaml").write_text(f"staticPodPath: {tmp_path}/link\n")
    monkeypatch.setattr(configuration, "KUBELET_CONFIG", str(tmp_path / "kubelet.yaml"))
    monkeypatch.setattr(configuration, "MANIFEST_DIRS", (str(manifest.parent),))
    assert list(configuration.find_manifests()) == [str(manifest)]
