# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the examples of the README and the members guide on a real cluster. An untested command fails the test.

Each play runs with `--check --diff` first.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.integration.docs.member_site import NETWORK, ROOT, actions, changed, failures
from tests.integration.docs.readme import ELSEWHERE, MEMBERS_GUIDE, commands, files


def shell(command: str, clone: Path, collections: Path) -> str:
    """Runs a command in the clone, with a private collections directory."""
    environment = {
        **{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")},
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        "ANSIBLE_COLLECTIONS_PATH": str(collections),
        "ANSIBLE_HOME": str(clone.parent / "ansible"),
    }
    done = subprocess.run(
        ["sh", "-c", command], cwd=clone, env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, f"{command}\n{done.stdout}{done.stderr}"
    return done.stdout


def test_readme_installation(clone, tmp_path):
    install, build, install_archive, doc = (command for command in commands() if command not in ELSEWHERE)
    for name, command in {"checkout": install, "archive": f"{build} && {install_archive}"}.items():
        collections = tmp_path / name
        shell(command, clone, collections)
        assert (collections / "ansible_collections/quorum/etcd/MANIFEST.json").is_file()
        assert "learner" in shell(doc, clone, collections)


def test_readme_task(site):
    site.start_alone("n1")
    assert failures(site.play("join.yml", "--limit", "n2")) == []
    assert site.voters() == {"n1", "n2"}
    tasks = yaml.safe_load(files()["tasks.yml"].replace(NETWORK, site.network))

    assert failures(site.play_tasks(tasks)) == []
    assert site.voters() == {"n1"}


def test_members_guide(site):
    join, remove, remove_dead, join_replacement = commands(MEMBERS_GUIDE)
    site.start_alone("n1")
    joined = site.play_command(join)
    assert failures(joined) == []
    assert actions(site.preview) == actions(joined)
    assert site.voters() == {"n1", "n2", "n3"}
    again = site.play_command(join)
    assert failures(again) == []
    assert changed(again) == []
    assert failures(site.play("info.yml")) == []

    assert failures(site.play_command(remove)) == []
    assert site.voters() == {"n1", "n3"}

    # The replacement starts from three members, with n3 down.
    site.wipe("n2")
    assert failures(site.play("join.yml", "--limit", "n2")) == []
    site.kill("n3")
    (refused,) = (task.result for task in site.play_command(join_replacement) if task.outcome == "failed")
    documented = files(MEMBERS_GUIDE)["refusal"].replace(NETWORK, site.network)
    dead = next(member for member in refused["members"] if member["name"] == "n3")
    assert refused["refusal"] == yaml.safe_load(re.sub(r"0x\w+", f"0x{dead['id']}", documented))
    assert site.voters() == {"n1", "n2", "n3"}
    assert any("healthy" in str(message) or "Assertion" in str(message) for message in failures(site.play("info.yml")))

    assert failures(site.play_command(remove_dead)) == []
    assert site.voters() == {"n1", "n2"}
    assert failures(site.play_command(join_replacement)) == []
    assert site.voters() == {"n1", "n2", "n4"}


@pytest.mark.parametrize("learner", [True, False], ids=["interrupted join", "outage after etcdctl member add"])
def test_join_of_a_registered_member(site, learner):
    site.start_alone("n1")
    site.register("n2", learner)

    assert failures(site.play_command(commands(MEMBERS_GUIDE)[0])) == []

    assert site.voters() == {"n1", "n2", "n3"}
    assert not any(task.result.get("waits") for task in site.preview)


def test_examples_directory(site):
    site.start_alone("n1")
    site.install("example_remove.yml", (ROOT / "examples/remove.yml").read_text())
    (play,) = yaml.safe_load((ROOT / "examples/join.yml").read_text())
    play["vars"] = {
        "peer_url": "http://{{ ansible_host }}:2380",
        "start_etcd": site.starter.command("n2"),
    }
    site.install("example_join.yml", yaml.safe_dump([play]))

    joined = site.play("example_join.yml", "--limit", "n2")

    assert failures(joined) == []
    assert actions(site.preview) == actions(joined)
    assert site.voters() == {"n1", "n2"}
    assert failures(site.play("example_remove.yml", "-e", "member=n2")) == []
    assert site.voters() == {"n1"}


def test_replacement_in_one_play(site):
    site.start_alone("n1")
    assert failures(site.play("join.yml", "--limit", "n2,n3")) == []
    site.kill("n3")
    site.install("replace.yml", yaml.safe_dump([site.replacement_play()]))

    assert failures(site.play("replace.yml")) == []

    assert actions(site.preview) == [("n4", "remove")]
    assert site.voters() == {"n1", "n2", "n4"}


def test_authentication_guide(site):
    site.start_alone("n1")
    tasks = yaml.safe_load(files(ROOT / "docs/guides/authentication.md")["tasks.yml"])

    assert failures(site.play_tasks(tasks, vaulted_patroni_password="Correct-Horse-7")) == []

    assert site.gateway.call("/auth/user/get", {"name": "patroni"})["roles"] == ["patroni"]
