# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the README's Molecule commands in a fresh clone, and the guide to testing playbooks in another project.

Both install their own Python packages, so they need a package index.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
import yaml

from etcd_testbed import waiting
from etcd_testbed.backend import BackendAbsent
from etcd_testbed.docker import lab, ssh
from tests.integration.docs.molecule_shell import SECONDS, activate, containers_of, login, shell
from tests.integration.docs.readme import README, SCENARIO, commands, files
from tests.support.commands import printed_by

GUIDE = README.parent / "docs/guides/test-playbooks.md"
_, DEFAULT, NAMED = SCENARIO
FETCH_TASK = r"^(?:TASK \[Fetch|Fetching) (.*)"

pytestmark = pytest.mark.timeout(2 * SECONDS)


def contents(*directories):
    """The modification time of each file, except for the bytecode that Python and pytest cache."""
    return {
        path: path.stat().st_mtime_ns
        for directory in directories
        for path in directory.rglob("*")
        if path.is_file() and "__pycache__" not in path.parts
    }


def test_readme_scenarios_with_only_its_packages(engine, clone, readme_packages, tmp_path):
    assert "".join(f"    {line}\n" for line in SCENARIO) in README.read_text()
    # Like an unpacked archive, in a path with a space.
    checkout = clone.rename(tmp_path / "my checkout")
    shutil.rmtree(checkout / ".git")
    cache, packages = tmp_path / "cache", checkout / ".cache/packages"
    variables = {"QUORUM_ETCD_CACHE": str(cache), "ETCD_LAB_VERSION": "3.5.16"}
    freeze = [activate(readme_packages), "pip freeze --all"]
    untouched = (readme_packages, tmp_path / "ansible/collections", Path.home() / ".ansible/collections")
    before = shell(freeze, checkout), contents(*untouched)

    exit_code, output = shell([activate(readme_packages), DEFAULT], checkout, **variables, ETCD_TEST_ETCD="")
    assert exit_code == 0, output
    assert re.search(r"test_default\.py \.+ ", output), output
    announced = "\n".join(re.findall(FETCH_TASK, output, re.MULTILINE))
    assert str(packages) in announced
    # An etcd in PATH may be the wanted version.
    assert [path.name for path in cache.glob("etcd/3.*")] == re.findall(r"etcd (3\.5\.16)", announced)
    fetched = contents(cache / "etcd", packages)

    exit_code, output = shell([activate(readme_packages), NAMED], checkout, **variables, PIP_NO_INDEX="1")
    assert exit_code == 0, output
    assert re.search(r"test_dead_member\.py \.+ ", output), output
    assert re.findall(FETCH_TASK, output, re.MULTILINE) == []
    assert contents(cache / "etcd", packages) == fetched

    assert (shell(freeze, checkout), contents(*untouched)) == before
    assert containers_of(engine, checkout) == []


@pytest.fixture
def podman(tmp_path):
    """A Podman service without any image. Yields its address, and the command that reaches the same storage."""
    if not shutil.which("podman") or os.geteuid() != 0:
        raise BackendAbsent("this test needs root, and Debian's package podman")
    settings, storage = tmp_path / "containers.conf", tmp_path / "storage.conf"
    command = ["env", f"CONTAINERS_CONF={settings}", f"CONTAINERS_STORAGE_CONF={storage}", "podman"]
    # Sockets and Podman's runtime directory need a short path.
    with tempfile.TemporaryDirectory(prefix="podman-") as short:
        # Without CAP_SYS_RESOURCE, Podman cannot apply its default limits.
        limits = 'default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]'
        # The default, crun, does not run on a machine with hybrid cgroups.
        runtime = 'runtime = "runc"' if shutil.which("runc") else ""
        settings.write_text(f'[containers]\n{limits}\n[engine]\n{runtime}\ntmp_dir = "{short}/tmp"\n')
        storage.write_text(
            f'[storage]\ndriver = "overlay"\ngraphroot = "{tmp_path}/storage"\nrunroot = "{short}/run"\n'
        )
        socket = Path(short, "socket")
        with subprocess.Popen([*command, "system", "service", "--time=0", f"unix://{socket}"]) as service:
            try:
                waiting.until("Podman's socket", lambda: None if socket.exists() else "it does not exist")
                yield f"unix://{socket}", command
            finally:
                service.terminate()
        subprocess.run([*command, "rm", "--all", "--force", "--time=0"], check=True)
        subprocess.run([*command, "rmi", "--all", "--force"], check=True)


def test_readme_scenarios_on_podman(clone, readme_packages, podman, tmp_path):
    """The first runs with Docker's client, and the second with a `docker` like that of the package podman-docker."""
    address, command = podman
    wrapper = tmp_path / "programs/docker"
    wrapper.parent.mkdir()
    wrapper.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n')
    wrapper.chmod(0o755)
    for lines, tests in (([DEFAULT], "default"), ([f'PATH="{wrapper.parent}:$PATH"', NAMED], "dead_member")):
        exit_code, output = shell([activate(readme_packages), *lines], clone, DOCKER_HOST=address)
        assert exit_code == 0, output
        assert re.search(rf"test_{tests}\.py \.+ ", output), output
        assert subprocess.check_output([*command, "ps", "--all", "--quiet"]) == b""


@pytest.mark.parametrize("options", ["--workers 2 -s default -s add_to_single", "--shared-state -s dead_member"])
def test_a_way_to_run_several_scenarios_that_cannot_work_names_make(engine, clone, readme_packages, options):
    exit_code, output = shell([activate(readme_packages), f"{DEFAULT} {options}"], clone)
    assert (exit_code != 0, "make molecule" in output, "undefined" in output) == (True, True, False), output
    assert containers_of(engine, clone) == []


def test_several_scenarios_run_in_turn(engine, clone, readme_packages):
    exit_code, output = shell([activate(readme_packages), f"{DEFAULT} -s 'remove_last*' -s default"], clone)
    assert exit_code == 0, output
    assert len(re.findall(r"test_(?:remove_last_is_refused|default)\.py \.+ ", output)) == 2, output
    assert containers_of(engine, clone) == []


def failure_before_any_download(clone, venv, command=DEFAULT, **variables):
    """The output of `molecule test`, which must fail without a traceback."""
    cache = clone.parent / "cache"
    exit_code, output = shell([activate(venv), command], clone, QUORUM_ETCD_CACHE=str(cache), **variables)
    assert exit_code != 0, output
    assert "Traceback" not in output
    assert not cache.exists()
    assert not (clone / ".cache/packages").exists()
    return output


def test_missing_engine_is_reported_once(clone, readme_packages, tmp_path):
    output = failure_before_any_download(clone, readme_packages, DOCKER_HOST=f"unix://{tmp_path}/missing.sock")
    (error,) = re.findall(r"^(?:ERROR|CRITICAL|fatal).*Docker.*", output, re.MULTILINE)
    assert "daemon" in error


@pytest.mark.usefixtures("engine")
def test_missing_client_is_reported_once(clone, readme_packages, tmp_path):
    programs = tmp_path / "programs"
    programs.mkdir()
    for program in Path("/usr/bin").iterdir():
        if program.name != "docker":
            (programs / program.name).symlink_to(program)
    on_testbed = failure_before_any_download(clone, readme_packages, f"{DEFAULT} -s add_to_single", PATH=str(programs))
    # The Docker driver's destroy step comes first, and fetches its collections.
    exit_code, on_docker_driver = shell([activate(readme_packages), DEFAULT], clone, PATH=str(programs))
    assert exit_code != 0
    for output in (on_testbed, on_docker_driver):
        (error,) = re.findall(r"^fatal.*", output, re.MULTILINE)
        assert "PATH" in error


def test_login_in_a_fresh_clone(engine, clone, readme_packages):
    try:
        exit_code, output = shell([activate(readme_packages), login("default", "default-etcd2")], clone)
    finally:
        destroyed, destroy_output = shell([activate(readme_packages), "molecule destroy"], clone)
    assert exit_code == 0, output
    assert "shell on default-etcd2" in output
    assert destroyed == 0, destroy_output
    assert containers_of(engine, clone) == []


def test_guide_in_another_project(engine, clone, tmp_path):
    if not ssh.is_here():
        raise BackendAbsent("ssh and ssh-keygen are not on PATH; install openssh-client")
    project = tmp_path / "project"
    for name, content in files(GUIDE).items():
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        (project / name).write_text(content)

    exit_code, output = shell(commands(GUIDE), project, REPOSITORY=clone.as_uri(), REF="main")
    assert exit_code == 0, output
    assert re.search(r"= 7 passed", output), output
    assert containers_of(engine, project) == []

    try:
        _, output = shell([". .venv/bin/activate", login("default", "etcd4")], project)
    finally:
        shell([". .venv/bin/activate", "molecule destroy"], project)
    assert "shell on etcd4" in output

    # The guide's tests detect a playbook that leaves the new member a learner.
    (play,) = yaml.safe_load((project / "replace.yml").read_text())
    promotion = [task["name"] for task in play["tasks"]].index("Promote the new member")
    play["tasks"][promotion:] = [{"ansible.builtin.wait_for": {"port": 2379}}]
    (project / "replace.yml").write_text(yaml.safe_dump([play]))
    exit_code, output = shell([". .venv/bin/activate", commands(GUIDE)[-1]], project)
    assert exit_code != 0, output
    assert re.search(r"^FAILED \S+test_etcd4_votes_in_place_of_etcd3", output, re.MULTILINE), output
    assert containers_of(engine, project) == []


# The hosts on which etcd runs, those on which it serves a linearizable read, and the numbers of voters and learners.
STATES = {
    "{size: 3}": ("123", "123", 3, 0),
    "{size: 3, dead: 1}": ("12", "12", 3, 0),
    "{size: 3, dead: 2}": ("1", "", None, None),
    "{size: 3, unreachable: [etcd3]}": ("12", "12", 3, 0),
    "{size: 3, learners: 1}": ("1234", "123", 3, 1),
    "{size: 3, unstarted: 1}": ("123", "123", 4, 0),
    "{size: 3, partitioned: [[etcd3]]}": ("123", "12", 3, 0),
    "{size: 3, tls: true, auth: true}": ("123", "123", 3, 0),
}


@pytest.mark.parametrize("state", re.findall(r"^\| `(\{.*\})` \|", GUIDE.read_text(), re.MULTILINE))
def test_guide_states(engine, tmp_path, state):
    running, serving, voters, learners = STATES[state]
    names = ("etcd1", "etcd2", "etcd3", "etcd4")
    scenario = lab.Scenario("guide", tmp_path, names, yaml.safe_load(state), "systemd", None, project=str(tmp_path))
    try:
        lab.create(scenario)
        inventory = yaml.safe_load(scenario.inventory.read_text())["all"]
        containers = {each.attrs["Config"]["Hostname"]: each for each in containers_of(engine, tmp_path)}
        up = [name for name in names if containers[name].status == "running"]
        assert up == [name for name in names if name not in scenario.unreachable]

        def run(name, command):
            endpoint = {"ETCDCTL_ENDPOINTS": inventory["hosts"][name]["etcd_client_url"]}
            return printed_by(containers[name], command, **inventory["vars"]["etcdctl_environment"] | endpoint)

        def succeeds_on(command):
            return "".join(name[-1] for name in up if run(name, f"{command} >/dev/null 2>&1; echo $?") == "0\n")

        assert len(succeeds_on("systemctl cat etcd")) == len(up)
        assert succeeds_on("pgrep -x etcd") == running
        waiting.until(
            f"only the hosts {serving} to serve reads",
            lambda: None if (seen := succeeds_on("etcdctl --command-timeout=2s get health")) == serving else seen,
        )
        if serving:
            members = json.loads(run("etcd1", "etcdctl member list -w json"))["members"]
            is_learner = [member.get("isLearner", False) for member in members]
            assert (is_learner.count(False), is_learner.count(True)) == (voters, learners)
            # Plain etcdctl asks a running member itself, and on any other host finds one that serves.
            for name in up:
                if name[-1] in serving or name[-1] not in running:
                    value = printed_by(containers[name], "etcdctl get before/0 --print-value-only")
                    assert value == inventory["vars"]["etcd_data"]["before/0"] + "\n"
                else:
                    printed_by(containers[name], "! etcdctl --command-timeout=2s get before/0")
        else:
            assert inventory["vars"]["etcd_data"] == {}
    finally:
        lab.destroy(scenario)
