# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of a Molecule scenario: what its playbooks get, and that nothing stays when it ends."""

from __future__ import annotations

import io
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import docker
import pytest
import testinfra
import yaml

from etcd_testbed import releases
from etcd_testbed.backend import BackendAbsent
from etcd_testbed.docker import backend, lab, ssh
from etcd_testbed.docker.engine import EngineFailed
from etcd_testbed.docker.lab import Scenario, WrongScenario
from etcd_testbed.docker.ownership import LAB
from etcd_testbed.images import recipe
from etcd_testbed.member import MemberExited
from tests.support.commands import printed_by


@pytest.fixture
def scenario(engine, tmp_path: Path) -> Iterator:
    """Writes a scenario's molecule.yml, and destroys its hosts at the end."""
    made: list[Scenario] = []

    def make(hosts: int, name: str = "tried", **options: object) -> Scenario:
        folder = tmp_path / name
        folder.mkdir()
        platforms = [{"name": f"etcd{number}"} for number in range(1, hosts + 1)]
        (folder / "molecule.yml").write_text(
            yaml.safe_dump({"driver": {"name": "docker", "options": options}, "platforms": platforms})
        )
        made.append(Scenario.from_environment(variables(folder, name)))
        return made[-1]

    yield make
    for each in made:
        lab.destroy(each)


def variables(folder: Path, name: str) -> dict[str, str]:
    """What Molecule sets for its playbooks."""
    return {
        "MOLECULE_FILE": str(folder / "molecule.yml"),
        "MOLECULE_SCENARIO_NAME": name,
        "MOLECULE_EPHEMERAL_DIRECTORY": str(folder),
    }


def containers_of(engine: docker.DockerClient, scenario: Scenario) -> list:
    return engine.containers.list(all=True, filters={"label": f"{LAB}={scenario.lab}"})


def networks_of(engine: docker.DockerClient, scenario: Scenario) -> list:
    return engine.networks.list(filters={"label": f"{LAB}={scenario.lab}"})


def hosts_in(inventory: Path) -> dict:
    return yaml.safe_load(inventory.read_text())["all"]["hosts"]


def on(engine: docker.DockerClient, host: dict, command: str, **variables: str) -> str:
    return printed_by(engine.containers.get(host["ansible_host"]), command, **variables)


def runs_etcd(engine: docker.DockerClient, host: dict) -> bool:
    answer: Any = engine.containers.get(host["ansible_host"]).exec_run(["pgrep", "-x", "etcd"])
    return answer.exit_code == 0


def test_members_run_and_the_other_platforms_are_idle_hosts(engine, scenario):
    made = scenario(4, cluster={"size": 3, "dead": 1})
    lab.create(made)
    hosts = hosts_in(made.inventory)
    assert list(hosts) == ["etcd1", "etcd2", "etcd3", "etcd4"]
    running = [name for name, host in hosts.items() if runs_etcd(engine, host)]
    assert len(running) == 2, running
    assert "etcd4" not in running
    assert len({host["etcd_address"] for host in hosts.values()}) == 4
    data = yaml.safe_load(made.inventory.read_text())["all"]["vars"]["etcd_data"]
    assert on(engine, hosts[running[0]], "etcdctl get --prefix before/ --keys-only").split() == sorted(data)
    listed = json.loads(on(engine, hosts[running[0]], "etcdctl member list -w json"))["members"]
    assert sorted(member["peerURLs"][0] for member in listed) == sorted(
        hosts[name]["etcd_peer_url"] for name in ("etcd1", "etcd2", "etcd3")
    )


def test_an_idle_host_starts_etcd_with_what_a_member_needs_and_no_more(engine, scenario):
    made = scenario(2, cluster={"size": 1, "tls": True})
    lab.create(made)
    first, second = hosts_in(made.inventory).values()
    connection = yaml.safe_load(made.inventory.read_text())["all"]["vars"]["etcd_connection"]
    asked = {
        "ETCDCTL_CACERT": connection["ca_cert"],
        "ETCDCTL_CERT": connection["client_cert"],
        "ETCDCTL_KEY": connection["client_key"],
        "ETCDCTL_ENDPOINTS": connection["endpoints"][0],
    }
    said = on(engine, first, f"etcdctl member add etcd2 --learner --peer-urls={second['etcd_peer_url']}", **asked)
    identity = {
        name: value.strip('"')
        for name, _, value in (line.partition("=") for line in said.splitlines() if line.startswith("ETCD_"))
    }
    assert on(engine, second, "etcd-start", **identity) == "started etcd\n"
    assert on(engine, second, "etcd-start", **identity) == "etcd runs already\n"
    on(
        engine,
        first,
        "for i in $(seq 100); do etcdctl member list | grep -q 'started, etcd2' && exit; sleep 0.1; done; exit 1",
        **asked,
    )
    on(engine, second, "etcd-stop KILL; ! pgrep -x etcd")
    assert on(engine, second, "etcd-start") == "started etcd\n"


def ansible(made: Scenario, *arguments: str) -> subprocess.CompletedProcess[str]:
    command = [str(Path(sys.executable).with_name("ansible")), "--inventory", str(made.inventory), *arguments]
    environment = {**os.environ, "ANSIBLE_PIPELINING": "true"}
    return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=120, check=False)


@pytest.mark.parametrize("kind", ["node", "systemd"])
def test_etcdctl_has_defaults_in_testinfra_but_not_in_the_code_under_test(scenario, kind):
    made = scenario(3, kind=kind, cluster={"size": 2, "tls": True, "auth": True})
    lab.create(made)
    first, second, idle = testinfra.get_hosts(
        [f"ansible://etcd{number}" for number in (1, 2, 3)], ansible_inventory=str(made.inventory)
    )

    def answering(host, options=""):
        return json.loads(host.check_output(f"etcdctl {options} get before/0 -w json"))["header"]["member_id"]

    assert answering(idle) == answering(first) != answering(second)
    # The certificate has the host's name. A flag replaces its default, and leaves the others.
    assert answering(first, "--endpoints https://etcd2:2379") == answering(second)
    assert first.run("etcdctl --user=root:wrong get before/0").failed

    read = "etcdctl --command-timeout=2s get before/0"
    assert ansible(made, "etcd1", "-m", "shell", "-a", read).returncode == 2
    if kind == "systemd":
        assert first.run("systemd-run --wait etcdctl version").succeeded
        assert first.run(f"systemd-run --wait {read}").failed

    variables = hosts_in(made.inventory)["etcd1"]
    assert first.file(f"{variables['etcd_data_dir']}/member/snap/db").exists
    for name in ("etcd_ca_file", "etcd_cert_file", "etcd_key_file"):
        assert idle.file(variables[name]).content == Path(variables[name]).read_bytes()


@pytest.mark.parametrize("kind", ["node", "systemd"])
def test_an_unreachable_host_is_unreachable_for_ansible(engine, scenario, kind):
    made = scenario(4, kind=kind, cluster={"size": 3, "tls": True, "auth": True, "unreachable": ["etcd1"]})
    lab.create(made)
    assert ansible(made, "etcd1", "-m", "ping").returncode == 4
    idle = testinfra.get_host("ansible://etcd4", ansible_inventory=str(made.inventory))
    assert idle.check_output("etcdctl put key value") == "OK"
    lab.destroy(made)
    assert (containers_of(engine, made), networks_of(engine, made)) == ([], [])


def test_there_is_no_data_if_the_unreachable_hosts_have_the_quorum(scenario):
    made = scenario(3, cluster={"size": 3, "tls": True, "auth": True, "unreachable": ["etcd2", "etcd3"]})
    lab.create(made)
    assert yaml.safe_load(made.inventory.read_text())["all"]["vars"]["etcd_data"] == {}


def test_the_members_live_on_when_the_program_that_made_them_has_ended(engine, scenario, tmp_path):
    made = scenario(1, cluster={"size": 1})
    environment = variables(tmp_path / "tried", "tried")
    subprocess.run(
        [sys.executable, "-m", "etcd_testbed.docker", "create"],
        env={**os.environ, **environment},
        check=True,
        timeout=60,
    )
    (host,) = hosts_in(made.inventory).values()
    on(engine, host, "etcdctl put key value")
    assert "ready to serve client requests" in engine.containers.get(host["ansible_host"]).logs().decode()


def test_hosts_with_an_init_system(engine, scenario):
    made = scenario(2, kind="systemd")
    lab.create(made)
    for container in containers_of(engine, made):
        host = {"ansible_host": container.name}
        assert on(engine, host, "systemctl is-system-running || systemctl --failed").strip() == "running"
        assert on(engine, host, "systemctl is-active etcd || true").strip() == "inactive"
        assert not container.attrs["HostConfig"]["Privileged"]


@pytest.mark.parametrize(("options", "version"), [({}, "3.4"), ({"version": "3.5.16"}, "3.5.16")])
def test_the_release_is_the_chosen_one_unless_the_scenario_is_about_another(scenario, tmp_path, options, version):
    scenario(1, **options)
    chosen = {releases.CHOICE_FOR_SCENARIOS: "3.4"}
    assert Scenario.from_environment({**variables(tmp_path / "tried", "tried"), **chosen}).version == version


def test_hosts_have_the_programs_of_their_release_or_no_etcd_at_all(engine, scenario):
    release = releases.find(releases.TESTED_MINORS[0])
    with_etcd = scenario(1, name="with", version=release.version)
    without = scenario(1, name="without", has_etcd=False)
    lab.create(with_etcd)
    lab.create(without)
    (host,) = hosts_in(with_etcd.inventory).values()
    assert f"etcd Version: {release.version}\n" in on(engine, host, "etcd --version")
    assert f"etcdctl version: {release.version}\n" in on(engine, host, "etcdctl version")
    (host,) = hosts_in(without.inventory).values()
    assert on(engine, host, "command -v etcd etcdctl || echo none") == "none\n"


def test_hosts_with_an_init_system_are_reached_over_ssh_until_they_are_gone(engine, scenario):
    if not ssh.is_here():
        raise BackendAbsent("ssh and ssh-keygen are not on PATH; install openssh-client")
    made = scenario(2, kind="systemd")
    lab.create(made)
    ping = [
        str(Path(sys.executable).with_name("ansible")),
        "--inventory",
        str(made.inventory),
        "all",
        "--module-name",
        "ping",
    ]

    reached = subprocess.run(ping, capture_output=True, text=True, check=False)
    open_connections = [*(made.files / ssh.SOCKETS).resolve().glob("*")]
    lab.destroy(made)

    assert reached.stdout.count("SUCCESS") == 2, reached
    assert len(open_connections) == 2
    assert not any(socket.exists() or socket.parent.exists() for socket in open_connections)


def test_hosts_are_reached_through_the_engine_where_there_is_no_ssh(engine, scenario, monkeypatch):
    monkeypatch.setattr(ssh, "is_here", lambda: False)
    made = scenario(1, kind="systemd")
    lab.create(made)
    [host] = hosts_in(made.inventory).values()
    assert host["ansible_connection"] == "community.docker.docker"
    assert on(engine, host, "systemctl is-system-running || systemctl --failed").strip() == "running"


@pytest.mark.parametrize("kind", ["node", "systemd"])
def test_hosts_mount_no_file_of_the_client(engine, kind):
    # A host with systemd covers this directory at boot.
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        made = Scenario("copies", Path(folder), ("etcd1",), {"size": 1, "tls": True}, kind, None)
        try:
            lab.create(made)
            (container,) = containers_of(engine, made)
        finally:
            lab.destroy(made)
    mounts = container.attrs["Mounts"]
    assert all(mount["Source"].startswith("/sys/fs/cgroup") for mount in mounts if mount["Type"] == "bind")
    (volume,) = (mount["Name"] for mount in mounts if mount["Destination"] == str(made.files))
    assert engine.volumes.list(filters={"name": volume}) == []


@pytest.mark.parametrize("kind", ["node", "systemd"])
def test_a_member_that_fails_to_start_shows_its_log(scenario, kind):
    made = scenario(1, kind=kind, cluster={"size": 1, "flags": {"heartbeat_interval": "soon"}})
    with pytest.raises(MemberExited, match="soon"):
        lab.create(made)


@pytest.mark.parametrize("has_route", [True, False])
@pytest.mark.parametrize(("kind", "cluster"), [("node", {"size": 1}), ("node", {}), ("systemd", {"size": 1})])
def test_a_container_that_fails_to_start_shows_its_log(engine, scenario, monkeypatch, kind, cluster, has_route):
    recipe_text = f'FROM {recipe.image_name("plain")}\nCMD ["sh", "-c", "echo cannot boot; exit 3"]'
    image, _ = engine.images.build(fileobj=io.BytesIO(recipe_text.encode()), rm=True)
    monkeypatch.setenv(recipe.OVERRIDE, image.id)
    monkeypatch.setattr(backend, "is_local_network", lambda _network: has_route)
    made = scenario(1, kind=kind, cluster=cluster)
    try:
        with pytest.raises((EngineFailed, MemberExited), match="cannot boot"):
            lab.create(made)
    finally:
        engine.images.remove(image.id)
    assert (containers_of(engine, made), networks_of(engine, made)) == ([], [])


def test_a_writer_sends_nothing_to_addresses_of_another_network(engine, scenario, monkeypatch):
    monkeypatch.setattr(backend, "is_local_network", lambda _network: False)
    made = scenario(1, cluster={"size": 1}, writer=True)
    with pytest.raises(WrongScenario, match="writer"):
        lab.create(made)
    assert (containers_of(engine, made), networks_of(engine, made)) == ([], [])


def test_destroying_leaves_nothing_of_this_scenario_and_all_of_the_others(engine, scenario):
    one, other = scenario(1, "one"), scenario(1, "other")
    lab.create(one)
    lab.create(other)
    lab.destroy(one)
    assert (containers_of(engine, one), networks_of(engine, one)) == ([], [])
    assert not one.files.exists()
    assert not one.inventory.exists()
    assert (len(containers_of(engine, other)), len(networks_of(engine, other))) == (1, 1)


@pytest.mark.parametrize("config", ["{driver: {options: {clutser: 1}}, platforms: []}", "[not a configuration"])
def test_destroy_needs_no_valid_configuration(engine, scenario, config):
    made = scenario(1)
    lab.create(made)
    (made.directory / "molecule.yml").write_text(config)
    environment = {**os.environ, **variables(made.directory, "tried")}
    subprocess.run([sys.executable, "-m", "etcd_testbed.docker", "destroy"], env=environment, check=True, timeout=60)
    assert (containers_of(engine, made), networks_of(engine, made)) == ([], [])


def test_what_a_run_that_was_killed_left_goes_when_the_scenario_runs_again(engine, scenario):
    made = scenario(1)
    lab.create(made)
    made.inventory.unlink()
    earlier = containers_of(engine, made)
    lab.create(made)
    now = containers_of(engine, made)
    assert len(now) == 1
    assert now[0].id != earlier[0].id


def test_a_lab_that_cannot_be_made_leaves_nothing(engine, scenario):
    made = scenario(2, cluster={"size": 3})
    with pytest.raises(WrongScenario, match="3 members, and only 2 hosts"):
        lab.create(made)
    assert (containers_of(engine, made), networks_of(engine, made)) == ([], [])


@pytest.mark.parametrize(
    ("hosts", "options", "line"),
    [
        (
            1,
            {"clutser": {}},
            "driver.options.clutser is unknown; use one of: capabilities, cluster, has_etcd, kind, releases",
        ),
        (1, {"cluster": {"sise": 1}}, "driver.options.cluster.sise is unknown; use one of: auth, dead"),
        (3, {"cluster": {"unreachable": 1}}, "driver.options.cluster.unreachable must be a list"),
        (3, {"cluster": {"unreachable": ["etcd4"]}}, "hosts: etcd1, etcd2, etcd3"),
        (32, {}, "at most 31"),
        (1, {"has_etcd": False, "cluster": {"size": 1}}, "remove driver.options.cluster"),
    ],
)
def test_a_scenario_that_asks_for_what_cannot_be(scenario, hosts, options, line):
    with pytest.raises(WrongScenario, match=line):
        scenario(hosts, **options)


def test_without_molecule_the_commands_say_who_calls_them(monkeypatch):
    with pytest.raises(WrongScenario, match="MOLECULE_FILE is not set"):
        Scenario.from_environment({})
