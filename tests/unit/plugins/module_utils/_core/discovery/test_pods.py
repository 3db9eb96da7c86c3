# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Several manifests of one static pod, and manifests whose settings cannot be read."""

from __future__ import annotations

import itertools

import pytest
import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery import pods
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.evidence import Process
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.instance import Host, find_instances
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.launch import Launch

from .files import FakeFiles

ORIGINAL, BACKUP = "/m/etcd.yaml", "/m/etcd.yaml.backup"
SOURCING = ["sh", "-c", ". /etc/etcd/env; exec etcd"]


def manifest(*flags, name="etcd", data="/data", command=None, **container):
    command = ["etcd", "--data-dir=/var/lib/etcd", *flags] if command is None else command
    mount = {"name": "data", "mountPath": "/var/lib/etcd"}
    return {
        "metadata": {"name": name},
        "spec": {
            "containers": [{"image": "registry/etcd:3", "command": command, "volumeMounts": [mount], **container}],
            "volumes": [{"name": "data", "hostPath": {"path": data}}],
        },
    }


def in_pod(data="/data", group="/kubepods.slice/pod1"):
    return Process(7, group=group, launch=Launch((f"--data-dir={data}",)))


def discover(documents, *processes, parked=()):
    current = {path: pods.parked_path(path) if path in parked else path for path in documents}
    files = {current[path]: document for path, document in documents.items()}
    searched = {path: file for path, file in current.items() if pods.may_run_etcd(yaml.safe_dump(files[file]))}
    return find_instances(Host(processes, manifests=searched), FakeFiles(files))


@pytest.mark.parametrize("processes", [[], [in_pod()]])
@pytest.mark.parametrize("name", ["etcd", "another"])
@pytest.mark.parametrize("copy", [BACKUP, "/m/etcd.yaml~", "/m/a.bak", "/m/etcd-old.yaml"])
def test_manifests_with_one_data_directory_are_one_instance(copy, name, processes):
    for documents in itertools.permutations([(ORIGINAL, manifest()), (copy, manifest(name=name, data="/data/"))]):
        (found,) = discover(dict(documents), *processes)
        assert (found.name, found.copies, found.start_problem) == (ORIGINAL, (copy,), "")
        assert found.is_running == bool(processes)


def test_the_original_is_in_the_kubelets_directory_and_is_no_link_to_a_copy():
    (found,) = discover({"/configured/etcd.yaml": manifest(), ORIGINAL: manifest()})
    assert found.copies == (ORIGINAL,)
    files = FakeFiles({})
    files.real_path = lambda _path: "/m/etcd-v1.yaml"
    assert pods.originals_first({path: path for path in (ORIGINAL, "/m/etcd-v1.yaml")}, files)[-1] == ORIGINAL


def test_two_pods_with_their_own_data_stay_two_instances():
    found = discover({ORIGINAL: manifest(), "/m/events.yaml": manifest(name="events", data="/events")})
    assert [one.copies for one in found] == [(), ()]


@pytest.mark.parametrize(
    ("parked", "copy", "is_enabled"),
    [
        ([ORIGINAL], BACKUP, True),
        ([BACKUP], pods.parked_path(BACKUP), True),
        ([ORIGINAL, BACKUP], pods.parked_path(BACKUP), False),
    ],
)
def test_a_pod_is_enabled_while_any_of_its_manifests_is_in_place(parked, copy, is_enabled):
    (found,) = discover({ORIGINAL: manifest(), BACKUP: manifest()}, parked=parked)
    assert (found.name, found.copies, found.is_enabled) == (ORIGINAL, (copy,), is_enabled)


@pytest.mark.parametrize(
    "copy",
    [manifest(data="/old"), manifest("--wal-dir=/wal"), manifest("--force-new-cluster"), manifest(command=SOURCING)],
)
def test_a_copy_that_would_start_differently_is_a_problem_unless_it_is_parked(copy):
    documents = {ORIGINAL: manifest(), BACKUP: copy}
    (found,) = discover(documents, in_pod())
    assert (found.name, found.copies, BACKUP in found.start_problem) == (ORIGINAL, (BACKUP,), True)
    assert discover(documents, in_pod(), parked=[BACKUP])[0].start_problem == ""


@pytest.mark.parametrize(("data", "copies"), [("/data", [(BACKUP,)]), ("/events", [(), ()])])
def test_a_script_that_mounts_the_data_directory_is_a_copy_under_any_name(data, copies):
    found = discover({ORIGINAL: manifest(), BACKUP: manifest(name="another", data=data, command=SOURCING)})
    assert [one.copies for one in found] == copies


def test_the_instance_has_the_data_of_the_manifest_that_runs():
    (found,) = discover({ORIGINAL: manifest(), BACKUP: manifest(data="/old")}, in_pod("/old"))
    assert (found.data_dir, found.copies, ORIGINAL in found.start_problem) == ("/old", (ORIGINAL,), True)


def test_a_manifest_joins_the_pods_that_share_its_name_and_its_data():
    documents = {ORIGINAL: manifest(), "/m/other.yaml": manifest(name="b", data="/b"), BACKUP: manifest(data="/b")}
    (found,) = discover(documents)
    assert found.copies == ("/m/other.yaml", BACKUP)


@pytest.mark.parametrize(
    "document",
    [
        manifest(command=SOURCING),
        manifest(command=["bash", "-c", "source /env && /usr/local/bin/etcd --data-dir=/var/lib/etcd"]),
        manifest(command=["sh", "-c", "export ETCD_WAL_DIR=/wal\nexec etcd --data-dir=/var/lib/etcd"]),
        manifest(command=["sh", "-c", "exec etcd --data-dir=$DATA"]),
        manifest(command=["sh", "-c", "exec etcd $FLAGS"]),
        manifest("--data-dir=/var/lib/etcd/$(POD)", env=[{"name": "POD", "valueFrom": {}}]),
        manifest(command=[], args=["--data-dir=/var/lib/etcd", "--listen-peer-urls=http://a:1"]),
        manifest(command=["/run.sh"], env=[{"name": "ETCD_INITIAL_CLUSTER", "value": "a=http://a:1"}]),
    ],
)
def test_a_member_whose_settings_cannot_be_read_is_not_understood(document):
    (found,) = discover({ORIGINAL: document})
    assert (found.name, found.settings, bool(found.problem)) == (ORIGINAL, {}, True)


def test_two_manifests_of_a_pod_that_is_not_understood_are_not_known_to_do_harm():
    (found,) = discover({ORIGINAL: manifest(command=SOURCING), BACKUP: manifest(command=SOURCING)})
    assert (found.name, found.copies, found.start_problem) == (ORIGINAL, (BACKUP,), "")


def test_a_script_with_plain_flags_is_understood():
    script = "ulimit -n 9999; exec /bin/etcd --name $HOSTNAME --data-dir /var/lib/etcd 1>>/log 2>&1"
    assert discover({ORIGINAL: manifest(command=["sh", "-c", script])})[0].data_dir == "/data"


@pytest.mark.parametrize(
    "command", [["/start.sh"], [], ["sh", "-c", ". /env; etcdctl snapshot save /backup/etcd"], ["etcd", "gateway"]]
)
def test_any_other_use_of_the_image_counts_only_beside_an_etcd_in_an_unknown_pod(command):
    documents = {"/m/tool.yaml": manifest(name="tool", command=command)}

    def unknown(*processes, others=()):
        return [one.name for one in discover({**documents, **dict(others)}, *processes) if one.problem]

    assert unknown(in_pod()) == ["/m/tool.yaml"]
    assert unknown() == unknown(in_pod(group="/user.slice")) == unknown(in_pod(), others={ORIGINAL: manifest()}) == []


def test_the_manifests_of_one_api_server_are_those_with_its_port():
    port = "- --secure-port=6443"
    texts = {"/m/api.yaml.bak": port, "/m/api.yaml": "", "/m/second.yaml": "- --secure-port=7443"}
    assert pods.api_server_copies({path: path for path in texts}, texts, FakeFiles({})) == {
        "/m/api.yaml": ["/m/api.yaml.bak"],
        "/m/second.yaml": [],
    }


def test_the_pods_of_other_programs_are_no_instances():
    client = manifest(name="api", image="api", command=["api", "--etcd-servers=a"], data="/pki/etcd")
    found = discover({ORIGINAL: client, "/m/notes": "about etcd"}, in_pod())
    assert [one.kind for one in found] == ["none"]
