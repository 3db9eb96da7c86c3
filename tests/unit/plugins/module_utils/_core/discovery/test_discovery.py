# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Instances from processes, units and manifests."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery import pods, units
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.instance import (
    Process,
    find_instances,
    reachable_urls,
    urls_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.launch import (
    Launch,
    effective_settings,
    is_server,
    server_command,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.mounts import host_directories
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.origins import DISTRIBUTIONS, key_paths

FILES = {
    "/lib/etcd.service": "[Unit]\nAfter=network.target data.mount\n[Service]\nLimitNOFILE=9\nExecStartPre=/bin/true\n",
    "/etc/default/etcd": 'ETCD_NAME=from-file\nARGS="--snapshot-count 5"\nGOMAXPROCS=2\n',
    "/etc/limits.conf": "[Service]\nMemoryMax=1G\n",
    "/etc/override.conf": "[Service]\nExecStart=\nExecStart=/usr/bin/etcd\n",
}
SHOWN = """\
Id=etcd.service
LoadState=loaded
UnitFileState=enabled
MainPID=0
ExecStart={ path=/usr/bin/etcd ; argv[]=COMMAND ; ignore_errors=no ; pid=0 }
Environment=ETCD_NAME=from-unit "ETCD_DATA_DIR=my data"
EnvironmentFiles=/etc/default/etcd (ignore_errors=yes)
WorkingDirectory=/srv
FragmentPath=/lib/etcd.service
DropInPaths=/etc/limits.conf /etc/override.conf
User=etcd
"""
MANIFEST = {
    "spec": {
        "containers": [
            {"image": "sidecar", "command": ["sleep"]},
            {
                "image": "etcd:3",
                "command": ["etcd", "--data-dir=/var/lib/etcd"],
                "args": ["--name=$(NODE)", "--cert-file=/pki/server.crt"],
                "env": [{"name": "NODE", "value": "cp1"}, {"name": "IP", "valueFrom": {}}],
                "volumeMounts": [
                    {"name": "data", "mountPath": "/var/lib/etcd/"},
                    {"name": "pki", "mountPath": "/pki", "subPath": "etcd"},
                    {"name": "tmp", "mountPath": "/tmp"},
                ],
            },
        ],
        "volumes": [
            {"name": "data", "hostPath": {"path": "/data"}},
            {"name": "pki", "hostPath": {"path": "/etc/pki"}},
            {"name": "tmp", "emptyDir": {}},
        ],
    }
}
POD = {"/manifests/etcd.yaml": (pods.etcd_pod(MANIFEST), True)}


def unit(command="/usr/bin/etcd $ARGS", **fields):
    (found,) = units.parse_units(SHOWN.replace("COMMAND", command), lambda path: FILES.get(path, ""))
    return found._replace(**fields)


def process(*arguments, pid=7, parent=1, uid=0):
    return Process(pid, parent, uid, "", "/opt/etcd", Launch(arguments))


def instances(processes=(), known=(), manifests=None, embedded=None):
    return find_instances(
        processes, known, manifests or {}, embedded or {}, lambda _path: {"name": "from-yaml"}, lambda _path: 99
    )


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        (["etcd"], True),
        (["/opt/etcd-v3.5.1", "--name=a"], True),
        (["etcd", "grpc-proxy", "start"], False),
        (["etcdctl"], False),
        (["/etc/etcd/start.sh"], False),
        ([], False),
    ],
)
def test_only_a_server_is_an_instance(command, expected):
    assert is_server(command) is expected


def test_a_command_is_found_behind_a_wrapper():
    assert server_command(["sh", "-c", "X=1 /bin/etcd --name a"]) == ("/bin/etcd", "--name", "a")
    assert server_command(["python", "/etc/etcd/backup.pyz"]) == ()


def test_a_configuration_file_replaces_all_other_settings():
    launch = Launch(("--config-file=c.yml", "--name=flag"), {"ETCD_SNAPSHOT_COUNT": "5"}, "/srv", {"/srv": "/host"})
    document = {"name": "file", "unknown": 1, "discovery-password": "secret"}
    assert effective_settings(launch, {"/host/c.yml": document}.get) == {
        "name": "file",
        "config-file": "/host/c.yml",
        "data-dir": "/host/file.etcd",
    }


def test_container_paths_are_resolved_through_the_mount_tables():
    host = "1 0 8:1 / / rw\n2 1 8:2 / /my\\040disk rw\n3 1 8:1 /etc/pki /a rw\n"
    container = "4 0 0:9 / / rw\n5 4 8:2 /etcd /var/lib/etcd rw\n6 4 8:1 /etc/pki /etc/pki ro\n"
    launch = Launch(mounts=host_directories(container, host))
    assert launch.host_path("/var/lib/etcd/../etcd/member") == "/my disk/etcd/member"
    assert launch.host_path("/etc/pki/ca.crt") == "/etc/pki/ca.crt"
    assert launch.host_path("/var/lib/etcd-events") == "/var/lib/etcd-events"


@pytest.mark.parametrize("command", ["/usr/bin/etcd $ARGS", "/bin/bash -c GOMAXPROCS=$(nproc) /usr/bin/etcd ${ARGS}"])
def test_a_stopped_unit_gives_the_settings_of_its_next_start(command):
    (found,) = instances(known=[unit(command)])
    assert found.settings == {"name": "from-file", "data-dir": "/srv/my data", "snapshot-count": "5"}
    assert (found.kind, found.name, found.binary, found.is_running) == ("systemd", "etcd", "/usr/bin/etcd", False)
    assert not found.unit.is_managed


def test_an_alias_or_a_masked_unit_is_no_further_instance():
    assert len(units.parse_units(f"{SHOWN}\n{SHOWN}\nId=other.service\nLoadState=masked\n", lambda _path: "")) == 1


def test_limits_and_dependencies_of_a_unit_are_portable():
    assert units.portable_settings(unit()) == {
        "LimitNOFILE": "9",
        "Environment": ["GOMAXPROCS=2"],
        "Unit": {"After": ["data.mount"]},
    }
    assert (units.hooks(unit()), units.overriding_drop_ins(unit())) == (["ExecStartPre"], ["/etc/override.conf"])


@pytest.mark.parametrize("running", [process("--data-dir=/old"), process("--data-dir=/old", pid=8, parent=7)])
def test_a_process_overrides_the_configuration_of_its_unit(running):
    (found,) = instances([running], [unit(pid=7)])
    assert (found.data_dir, found.next_settings["data-dir"], found.binary) == ("/old", "/srv/my data", "/opt/etcd")


def test_the_child_of_a_general_supervisor_has_no_unit():
    cron = units.Unit("cron", pid=7, text="ExecStart=/usr/sbin/cron")
    (found,) = instances([process("--data-dir=/d", pid=8, parent=7)], [cron])
    assert (found.kind, found.binary, found.is_running) == ("none", "", True)


def test_a_container_belongs_to_the_running_unit_with_its_data_directory():
    container = process("--data-dir=/srv/my data")
    (found,) = instances([container], [unit("/usr/bin/run-container", pid=3)])
    assert (found.kind, found.binary, found.next_settings) == ("systemd", "", {})
    assert [one.kind for one in instances([container], [unit()])] == ["systemd", "none"]


def test_a_process_of_another_user_cannot_pose_as_a_pod():
    for uid, kinds in ((99, ["static_pod"]), (1000, ["static_pod", "none"])):
        assert [one.kind for one in instances([process("--data-dir=/data", uid=uid)], manifests=POD)] == kinds


def test_the_command_of_a_container_is_not_taken_for_one_on_the_host():
    assert unit("/usr/bin/docker run --name etcd -v /a:/b image /usr/local/bin/etcd --data-dir=/b").binary == ""


def test_a_proxy_is_no_instance():
    assert instances([process("--proxy=on")]) == []


def test_a_static_pod_has_paths_on_the_host():
    (stopped,) = instances(manifests=POD)
    assert stopped.settings == {"name": "cp1", "data-dir": "/data", "cert-file": "/etc/pki/etcd/server.crt"}
    (running,) = instances([process("--data-dir=/data")], manifests=POD)
    assert (running.kind, running.image, running.is_running, stopped.is_running) == (
        "static_pod",
        "etcd:3",
        True,
        False,
    )


@pytest.mark.parametrize("document", [None, "text", {"spec": {"containers": [{"image": "x"}]}}, {"spec": {}}])
def test_another_or_a_malformed_manifest_has_no_etcd(document):
    assert pods.etcd_pod(document) is None


def test_an_api_server_belongs_to_the_instance_at_its_port():
    manifest = (
        "- --etcd-servers=https://127.0.0.1:2379\n- --etcd-servers-overrides=/events#https://a:2383;https://b:2383"
    )
    assert [pods.is_api_server_of(manifest, [f"https://x:{port}"]) for port in (2379, 2383, 3379)] == [
        True,
        True,
        False,
    ]
    assert (pods.may_run_etcd(manifest), pods.may_run_etcd("- etcd\n- --data-dir=/d")) == (False, True)


def test_a_parked_manifest_keeps_its_name():
    parked = pods.parked_path("/manifests/etcd.yaml").removeprefix("/manifests/")
    assert [pods.live_name(name) for name in (parked, "etcd.yaml", ".etcd.yaml.swp")] == ["etcd.yaml", "etcd.yaml", ""]


def test_the_process_of_rke2_belongs_to_its_distribution():
    (found,) = instances([process(f"--data-dir={DISTRIBUTIONS['RKE2'].data_dir}")], embedded={"RKE2": True})
    assert (found.distribution, found.kind) == ("RKE2", "none")
    assert instances(embedded={"k3s": False})[0].settings["name"] == "from-yaml"


def test_urls_have_etcds_defaults_and_no_sockets_or_wildcards():
    urls = urls_of({"listen-client-urls": "unix://socket:0, https://0.0.0.0:2379/"})
    assert (urls["peer_urls"], urls["listen_client_urls"]) == (["http://localhost:2380"], ["https://0.0.0.0:2379"])
    assert reachable_urls(["http://[::]:1", "http://a:1"], "[fd::1]") == ["http://[fd::1]:1", "http://a:1"]


def test_a_key_has_the_name_that_openssl_or_cfssl_gives_it():
    assert key_paths("/ssl/admin-a.b.pem") == ("/ssl/admin-a.b.key", "/ssl/admin-a.b-key.pem")
