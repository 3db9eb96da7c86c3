# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scenarios that a user adds to `molecule/` ignore none of their settings and playbooks."""

from __future__ import annotations

import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from etcd_testbed import waiting
from tests.integration.docs.molecule_shell import SECONDS, containers_of, login, shell
from tools.scenarios.docker_driver import suffix_of

ACTIVATE = f'PATH="{Path(sys.executable).parent}:$PATH"'
ON_TESTBED = "remove_last_is_refused"
TEST_OF_PLATFORM = """\
def test_platform(host):
    assert host.environment()["GREETING"] == "hello"
    assert host.file("/mnt/given/note").content_string == "mounted"
    assert host.run("python3 -c 'import archive_cache'").failed
    assert host.check_output("etcd --version").startswith("etcd Version: 3.5.16")
"""

pytestmark = pytest.mark.timeout(2 * SECONDS)


@pytest.fixture
def added(clone):
    """Copies a scenario to `molecule/added`, and destroys its hosts at the end."""
    directory = clone / "molecule/added"

    def copy(original):
        shutil.copytree(clone / "molecule" / original, directory)
        return directory, yaml.safe_load((directory / "molecule.yml").read_text())

    yield copy
    (directory / "cleanup.yml").unlink(missing_ok=True)
    exit_code, output = shell([ACTIVATE, "molecule destroy -s added"], clone)
    assert exit_code == 0, output


def write_playbook(path, task):
    path.write_text(yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]))


def record_steps(directory, *steps):
    for step in steps:
        write_playbook(directory / f"{step}.yml", {"ansible.builtin.shell": f"echo {step} >> {directory}/steps"})


def test_copy_of_default_with_other_platforms(engine, clone, added, tmp_path):
    directory, config = added("default")
    (tmp_path / "given").mkdir()
    (tmp_path / "given/note").write_text("mounted")
    network = f"added{suffix_of(clone)}"
    for platform, name in zip(config["platforms"], ("red", "green", "blue"), strict=True):
        platform["name"] = f"{name}{suffix_of(clone)}"
        platform["env"] = {"GREETING": "hello"}
        platform["volumes"] = [f"{tmp_path}/given:/mnt/given:ro"]
        platform["networks"] = [{"name": network}]
    (directory / "molecule.yml").write_text(yaml.safe_dump(config))
    (directory / "tests/test_platform.py").write_text(TEST_OF_PLATFORM)
    record_steps(directory, "side_effect", "cleanup")

    exit_code, output = shell([ACTIVATE, "molecule test -s added"], clone, ETCD_LAB_VERSION="3.5.16")

    assert exit_code == 0, output
    assert re.search(r"test_platform\.py \.", output), output
    assert (directory / "steps").read_text().split() == ["side_effect", "cleanup"]
    assert (containers_of(engine, clone), engine.networks.list(names=[network])) == ([], [])


@pytest.mark.parametrize(("original", "step"), [("default", "prepare"), (ON_TESTBED, "side_effect")])
def test_failing_playbook_fails_the_run(engine, clone, added, original, step):
    directory, _ = added(original)
    write_playbook(directory / f"{step}.yml", {"ansible.builtin.fail": {"msg": "on purpose"}})
    exit_code, output = shell([ACTIVATE, "molecule test -s added"], clone)
    assert exit_code != 0, output
    assert re.search(r"^fatal.*on purpose", output, re.MULTILINE), output
    assert containers_of(engine, clone) == []


@pytest.mark.parametrize(
    ("settings", "logged"),
    [
        ({"command": "ls /missing"}, "No such file"),
        ({"env": {"ETCD_HEARTBEAT_INTERVAL": "soon"}}, "soon"),
    ],
    ids=["container", "etcd"],
)
def test_a_failed_start_shows_the_log(engine, clone, added, settings, logged):
    directory, config = added("default")
    config["platforms"] = [config["platforms"][0] | settings]
    (directory / "molecule.yml").write_text(yaml.safe_dump(config))
    exit_code, output = shell([ACTIVATE, "molecule test -s added"], clone)
    assert exit_code != 0, output
    assert re.search(rf"^fatal.*{logged}", output, re.MULTILINE), output
    assert containers_of(engine, clone) == []


@pytest.mark.usefixtures("engine")
@pytest.mark.parametrize(
    "driver",
    [{"name": "default", "testbed": {"cluster": {"size": 1}}}, {"name": "docker", "options": {"cluster": {"size": 1}}}],
    ids=["default", "docker"],
)
def test_testbed_warns_about_platform_settings_and_opens_a_shell(clone, added, driver):
    directory, config = added(ON_TESTBED)
    config["driver"] = driver
    config["platforms"][0] |= {"image": "debian", "env": {"GREETING": "hello"}}
    (directory / "molecule.yml").write_text(yaml.safe_dump(config))
    record_steps(directory, "prepare")

    commands = ["molecule converge -s added", login("added", "etcd1"), "molecule verify -s added"]
    exit_code, output = shell([ACTIVATE, *commands], clone)

    assert exit_code == 0, output
    assert re.search(r"^\[WARNING\].*etcd1: env, image", output, re.MULTILINE), output
    assert "shell on etcd1" in output
    assert (directory / "steps").read_text().split() == ["prepare"]


def test_interrupted_run_leaves_no_container(engine, clone):
    command = f"{ACTIVATE} ANSIBLE_HOME={clone}/.ansible exec env -u PYTHONPATH python -m tools.scenarios dead_member"
    with subprocess.Popen(["sh", "-c", command], cwd=clone) as runner:
        try:
            waiting.until(
                "the scenario's containers",
                lambda: None if len(containers_of(engine, clone)) == 4 else "not all exist yet",
                SECONDS / 3,
            )
        finally:
            runner.send_signal(signal.SIGINT)
    assert runner.returncode == 1
    assert containers_of(engine, clone) == []
