# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Instances from processes, units and manifests."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery import pods
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.containers import Container
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.evidence import HostProcess, Process
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.instance import (
    Host,
    find_instances,
    reachable_urls,
    urls_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.launch import (
    Launch,
    effective_settings,
    is_server,
    server_command,
    settings_without_file,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.mounts import host_directories
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.origins import DISTRIBUTIONS, key_paths
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.overrides import forcing_files
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.units import (
    Unit,
    directives_of,
    parse_units,
    readable_variables,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.mounts import Mount

from tests.unit.plugins.module_utils._core.discovery.files import FakeFiles

GROUP = "/system.slice/etcd.service"
OPAQUE = {"/run.sh": "#!/bin/sh\nif true; then /usr/bin/etcd --data-dir $(pwd); fi"}
SHOWN = """\
Id=etcd.service
LoadState=loaded
UnitFileState=enabled
MainPID=0
ExecStart={ path=/usr/bin/etcd ; argv[]=kv $ARGS ; ignore_errors=no ; pid=0 }
Environment=ETCD_NAME=from-unit "ETCD_DATA_DIR=my \\"data\\""
EnvironmentFiles=/etc/default/etcd (ignore_errors=no)
EnvironmentFiles=/etc/absent (ignore_errors=yes)
BindPaths=/disk:/srv:rbind /same
WorkingDirectory=/srv
FragmentPath=/lib/etcd.service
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
POD = {"manifests": {"/m/etcd.yaml": "/m/etcd.yaml"}, "files": {"/m/etcd.yaml": MANIFEST}}


def unit(command="/usr/bin/etcd --data-dir=/next", **fields):
    return Unit(**{"name": "etcd", "command": command, "control_group": GROUP, **fields})


def process(*arguments, **fields):
    return Process(**{"pid": 7, "binary": "/opt/etcd", "launch": Launch(arguments), **fields})


def instances(processes=(), units=(), files=None, service="", **host):
    return find_instances(Host(processes, units, **host), FakeFiles(files or {}), service)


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


def test_without_a_parser_only_the_settings_of_a_configuration_file_are_unknown():
    assert settings_without_file(Launch(("--name=a",))) == {"name": "a", "data-dir": "/a.etcd"}
    assert settings_without_file(Launch(("--name=a", "--config-file=/c"))) == {}


@pytest.mark.parametrize(("variable", "would_start"), [("ETCD_DATA_DIR", False), ("ETCD_WAL_DIR", True)])
def test_a_unit_that_sets_a_flag_and_its_variable_would_not_start(variable, would_start):
    (found,) = instances(units=[unit(environment={variable: "/other"})])
    assert (found.data_dir, not found.start_problem) == ("/next", would_start)


def test_container_paths_are_resolved_through_the_mount_tables():
    host = [Mount("8:1", "/", "/"), Mount("8:2", "/", "/my disk"), Mount("8:1", "/etc/pki", "/a")]
    container = [Mount("0:9", "/", "/"), Mount("8:2", "/etcd", "/var/lib/etcd"), Mount("8:1", "/etc/pki", "/etc/pki")]
    launch = Launch(mounts=host_directories(container, host))
    assert launch.host_path("/var/lib/etcd/../etcd/member") == "/my disk/etcd/member"
    assert launch.host_path("/etc/pki/ca.crt") == "/etc/pki/ca.crt"
    assert launch.host_path("/var/lib/etcd-events") == "/var/lib/etcd-events"


def test_a_stopped_unit_gives_the_settings_of_its_next_start():
    files = {"/etc/default/etcd": 'ETCD_NAME=from-file\nARGS="--snapshot-count 5"\n'}
    (found,) = instances(units=parse_units(SHOWN, lambda _path: ""), files=files)
    assert found.settings == {"name": "from-file", "data-dir": '/disk/my "data"', "snapshot-count": "5"}
    assert (found.kind, found.name, found.binary, found.is_running) == ("systemd", "etcd", "/usr/bin/etcd", False)


def test_an_alias_or_a_masked_unit_is_no_further_instance():
    assert len(parse_units(f"{SHOWN}\n{SHOWN}\nId=other.service\nLoadState=masked\n", lambda _path: "")) == 1


def test_a_unit_file_is_read_with_continuations_and_comments():
    text = "[Unit]\r\n # A=1\nB = x \\\n; comment\n  y\nnonsense\n[Service]\nC=\\\\\nD=\n"
    assert directives_of(text) == [("Unit", "B", "x y"), ("Service", "C", "\\\\"), ("Service", "D", "")]


@pytest.mark.parametrize(
    ("found", "would_not_start"),
    [
        (unit(environment_files=("/etc/missing",)), True),
        (unit(environment_files=("-/etc/unreadable",)), False),
        (unit(needs_reload=True), True),
        (unit("/usr/bin/etcd --config-file /missing.yml"), True),
        (unit("/run.sh"), False),
        (unit("/usr/bin/envdir /env /usr/bin/etcd"), False),
        (unit("/opt/kvd --listen-peer-urls http://a:1"), False),
        (unit("/opt/kvd", environment={"ETCD_DATA_DIR": "/d"}), False),
        (unit("/usr/bin/docker start -a etcd"), False),
        (unit("/usr/bin/podman run --rm example.org/etcd:3"), False),
        (unit("/bin/sh -c while true; do $$BIN/etcd; done"), False),
        (unit("/usr/bin/docker run -v volume:/d example.org/etcd:3 etcd --data-dir /d"), False),
    ],
)
def test_a_failed_read_never_gives_the_defaults_of_etcd(found, would_not_start):
    (one,) = instances(units=[found], files={**OPAQUE, "/etc/unreadable": PermissionError})
    assert (one.settings, bool(one.problem), bool(one.start_problem)) == ({}, True, would_not_start)


@pytest.mark.parametrize(
    "other",
    [
        unit("/usr/bin/confd -backend etcdv3 -node http://a:2379"),
        unit("/usr/bin/confd -backend etcd -node http://a:2379"),
        unit("/usr/bin/vault server --data-dir /var/lib/etcd"),
        unit("/usr/bin/journalctl -u etcd -f"),
        unit("/usr/bin/docker exec etcd etcdctl watch /"),
        unit("/usr/bin/docker run -v /etc/ssl/etcd:/ssl --link etcd confd -backend etcd -node etcd://a:2379"),
        unit("/usr/bin/tar -c /var/lib/etcd"),
        unit("/run.sh", timers=("restore.timer",)),
        unit("/usr/bin/etcd grpc-proxy start"),
        unit("/usr/bin/etcd --proxy=on"),
        unit("/usr/bin/etcd --version", is_job=True),
        unit("/run.sh", is_job=True),
        unit("/opt/exporter", environment={"ETCD_DATA_DIR": "/next"}),
    ],
)
def test_a_client_of_etcd_is_no_instance_unless_the_role_would_replace_its_unit(other):
    units = [unit(name="kv"), other]
    assert [one.name for one in instances(units=units, files=OPAQUE)] == ["kv"]
    assert [bool(one.problem) for one in instances(units=units, files=OPAQUE, service="etcd")] == [False, True]


@pytest.mark.parametrize("running", [process("--data-dir=/old"), process("--data-dir=/old", pid=8, group=GROUP)])
def test_a_process_overrides_the_configuration_of_its_unit(running):
    (found,) = instances([running], [unit(pid=7)])
    assert (found.data_dir, found.next_settings["data-dir"], found.binary) == ("/old", "/next", "/opt/etcd")


@pytest.mark.parametrize("forces", [False, True])
def test_a_running_process_explains_a_script(forces):
    commands = {3: "bash", 7: "etcd", 9: "tee"}
    neighbors = [HostProcess(pid, GROUP, (program,)) for pid, program in commands.items()]
    script = unit("/run.sh", pid=3, environment={"ETCD_FORCE_NEW_CLUSTER": "true"} if forces else {})
    (found,) = instances([process("--data-dir=/d", group=GROUP)], [script], OPAQUE, neighbors=neighbors)
    assert (found.name, found.data_dir, found.problem, found.companions) == ("etcd", "/d", "", ("tee",))
    assert ("force-new-cluster" in found.next_settings) is forces


@pytest.mark.parametrize(
    ("fields", "group", "host"),
    [
        ({"kills_all": False}, GROUP, {}),
        ({}, GROUP, {"own_group": GROUP}),
        ({}, GROUP, {"neighbors": [HostProcess(pid, GROUP, ("etcd",)) for pid in (7, 8)]}),
        ({}, f"{GROUP}/app.slice/inner.service", {}),
        ({}, f"/docker/1{GROUP}", {}),
    ],
)
def test_the_child_of_a_general_supervisor_has_no_unit(fields, group, host):
    (found,) = instances([process("--data-dir=/d", group=group)], [unit("/usr/sbin/cron", pid=3, **fields)], **host)
    assert (found.kind, found.binary, found.is_running) == ("none", "", True)


@pytest.mark.parametrize(
    ("client", "stop_command", "is_linked"),
    [
        ("docker run --name=etcd1 image", "", True),
        ("/usr/bin/podman start -a abcdefabcdef", "", True),
        ("sleep 1", "/usr/bin/docker stop etcd1", True),
        ("docker run --name other --link etcd1 image", "", False),
        ("docker exec etcd1 run", "", False),
    ],
)
def test_a_container_belongs_to_the_unit_that_controls_it(client, stop_command, is_linked):
    inside = process(container=Container("abcdefabcdef01", "etcd1", "etcd:3"), shares_network=False)
    owner = unit("/opt/run", pid=3, is_active=True, stop_command=stop_command)
    found = instances([inside], [owner], neighbors=[HostProcess(3, GROUP, tuple(client.split()))])
    assert [(one.name, one.image, one.binary) for one in found] == ([("etcd", "etcd:3", "")] if is_linked else [])


def test_a_process_belongs_to_the_running_unit_with_its_data_directory():
    running = process("--data-dir=/next")
    assert [(one.kind, one.binary) for one in instances([running], [unit(pid=3)])] == [("systemd", "/usr/bin/etcd")]
    assert [one.kind for one in instances([running], [unit()])] == ["systemd", "none"]


@pytest.mark.parametrize(
    ("running", "is_understood"),
    [
        (process("--config-file=/c.yml", data_dir="/d"), True),
        (process("--config-file=/c.yml", data_dir="/before"), False),
        (process("--config-file=/deleted.yml"), False),
        (process(problem="its process cannot be read"), False),
    ],
)
def test_a_running_process_is_not_understood_without_its_configuration(running, is_understood):
    (found,) = instances([running], [unit(pid=7)], {"/c.yml": {"data-dir": "/d"}})
    assert (bool(found.settings), not found.problem, found.is_running) == (is_understood, is_understood, True)


def test_a_process_of_another_user_cannot_pose_as_a_pod():
    for uid, kinds in ((99, ["static_pod"]), (1000, ["static_pod", "none"])):
        assert [one.kind for one in instances([process("--data-dir=/data", uid=uid)], **POD)] == kinds


def test_a_proxy_is_no_instance():
    assert instances([process("--proxy=on")]) == []


def test_a_static_pod_has_paths_on_the_host():
    (stopped,) = instances(**POD)
    assert stopped.settings == {"name": "cp1", "data-dir": "/data", "cert-file": "/etc/pki/etcd/server.crt"}
    (running,) = instances([process("--data-dir=/data")], **POD)
    assert (running.kind, running.image) == ("static_pod", "etcd:3")
    assert (running.is_running, stopped.is_running) == (True, False)


@pytest.mark.parametrize(
    ("document", "count"), [(None, 1), ("text", 1), ({"spec": {}}, 1), ({"spec": {"containers": [{"image": "x"}]}}, 0)]
)
def test_a_malformed_manifest_is_not_understood_and_another_has_no_etcd(document, count):
    found = instances(manifests=POD["manifests"], files={"/m/etcd.yaml": document})
    assert [bool(one.problem) for one in found] == [True] * count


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
    files = {one.config_file: {"name": "from-yaml"} for one in DISTRIBUTIONS.values()}
    running = process(f"--data-dir={DISTRIBUTIONS['RKE2'].data_dir}")
    (found,) = instances([running], files=files, embedded={"RKE2": True})
    assert (found.distribution, found.kind) == ("RKE2", "none")
    assert instances(files=files, embedded={"k3s": False})[0].settings["name"] == "from-yaml"


@pytest.mark.parametrize("one", DISTRIBUTIONS.values(), ids=DISTRIBUTIONS)
def test_the_unit_of_an_installed_distribution_is_not_a_second_member(one):
    host = {
        "units": [unit("/run.sh", name=name) for name in (one.unit, "other")],
        "files": {**OPAQUE, one.config_file: {"name": "from-yaml"}},
    }
    assert [found.name for found in instances(**host, embedded={one.name: True}) if found.problem] == ["other"]
    assert [found.name for found in instances(**host) if found.problem] == [one.unit, "other"]


def test_a_distribution_without_its_configuration_file_is_not_understood():
    (instance,) = instances(embedded={"k3s": True})
    assert (instance.distribution, instance.settings) == ("k3s", {})
    assert DISTRIBUTIONS["k3s"].config_file in instance.problem


def test_readable_environment_files_override_the_variables_of_the_unit():
    service = unit(environment={"A": "unit", "B": "unit"}, environment_files=("/denied", "/vars"))
    files = FakeFiles({"/denied": PermissionError, "/vars": "B=file\n"})
    assert readable_variables(service, files) == {"A": "unit", "B": "file"}


def test_urls_have_etcds_defaults_and_no_sockets_or_wildcards():
    urls = urls_of({"listen-client-urls": "unix://socket:0, https://0.0.0.0:2379/"})
    assert (urls["peer_urls"], urls["listen_client_urls"]) == (["http://localhost:2380"], ["https://0.0.0.0:2379"])
    assert reachable_urls(["http://[::]:1", "http://a:1"], "[fd::1]") == ["http://[fd::1]:1", "http://a:1"]


def test_a_key_has_the_name_that_openssl_or_cfssl_gives_it():
    assert key_paths("/ssl/admin-a.b.pem") == ("/ssl/admin-a.b.key", "/ssl/admin-a.b-key.pem")


@pytest.mark.parametrize("state", ["masked", "not-found"])
@pytest.mark.parametrize("marks", [{}, {"QUORUM_ETCD_UNIT": "1"}])
def test_a_unit_without_a_file_keeps_its_process_and_its_owner(state, marks):
    shown = f"Id=etcd.service\nLoadState={state}\nMainPID="
    assert parse_units(f"{shown}0", str) == []
    (found,) = instances([process(launch=Launch((), marks))], parse_units(f"{shown}7", str))
    assert (found.name, found.problem, found.unit.is_managed) == ("etcd", "", bool(marks))


def test_a_process_whose_configuration_file_names_another_directory_would_not_start_as_it_is():
    command = "--config-file=/etcd.yml"
    running = process(command, data_dir="/data")
    for data_dir, is_moved in (("/data", False), ("/new", True)):
        files = {"/etcd.yml": {"data-dir": data_dir}}
        (found,) = instances([running], [unit(f"/usr/bin/etcd {command}", pid=7)], files)
        assert (bool(found.problem), bool(found.start_problem)) == (is_moved, is_moved)


def test_the_files_that_set_force_new_cluster_are_named():
    drop_ins = {"/a.conf": "ExecStart=/usr/bin/etcd --force-new-cluster", "/b.conf": "# --force-new-cluster"}
    files = FakeFiles({"/on.env": "ETCD_FORCE_NEW_CLUSTER=true", "/other.env": "ETCD_NAME=a"})
    found = unit(path="/etcd.service", text="", drop_ins=drop_ins, environment_files=("/on.env", "/other.env"))
    assert forcing_files(found, files) == ["/a.conf", "/on.env"]
