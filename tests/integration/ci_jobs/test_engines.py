# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The README's scenarios and the guide's, in a job that shares neither files nor a network with the engine."""

from __future__ import annotations

import re
import shlex

import pytest

from tests.integration.docs.molecule_shell import SECONDS, activate, containers_of, shell
from tests.integration.docs.readme import README, commands, files
from tests.support.ci_job import ci_job
from tools.bare_machine import checkout

GUIDE = README.parent / "docs/guides/test-playbooks.md"

pytestmark = pytest.mark.timeout(2 * SECONDS)


def run_in(job, project, venv, command):
    """Runs a command in a directory of the job's workspace."""
    lines = [f"cd {shlex.quote(str(project))}", activate(venv), command]
    return shell(lines, job.workspace, job.prefix, **job.variables)


@pytest.mark.parametrize(
    ("route", "scenario"),
    [("socket", "dead_member"), ("port", "remove_follower"), ("tls", "remove_leader"), ("ssh", "default")],
)
def test_main_scenario(engine, clone, readme_packages, tmp_path, route, scenario):
    # The job has no package index.
    exit_code, output = shell(
        [activate(readme_packages), "python -m tools.scenarios.packages"], clone, PYTHONPATH="tests/testbed"
    )
    assert exit_code == 0, output
    with ci_job(engine, tmp_path / "job", route) as job:
        clone.rename(job.storage / "clone")
        exit_code, output = run_in(job, job.workspace / "clone", readme_packages, f"molecule test -s {scenario}")
    assert exit_code == 0, output
    assert re.search(rf"test_{scenario}\.py \.", output), output
    assert containers_of(engine, job.workspace) == []


@pytest.fixture(scope="module")
def installed(tmp_path_factory):
    """A directory in which the guide's installation has run, with the collection in `collections`."""
    folder = tmp_path_factory.mktemp("installed")
    checkout.store(folder / "origin.git")
    variables = {"REPOSITORY": (folder / "origin.git").as_uri(), "REF": "main", "ANSIBLE_HOME": str(folder)}
    exit_code, output = shell(commands(GUIDE)[: commands(GUIDE).index("molecule test")], folder, **variables)
    assert exit_code == 0, output
    return folder


@pytest.mark.parametrize("route", ["socket", "tls", "ssh"])
def test_guide_scenario(engine, installed, tmp_path, route):
    with ci_job(engine, tmp_path / "job", route) as job:
        for name, content in files(GUIDE).items():
            (job.storage / "project" / name).parent.mkdir(parents=True, exist_ok=True)
            (job.storage / "project" / name).write_text(content)
        job.variables["ANSIBLE_COLLECTIONS_PATH"] = str(installed / "collections")
        exit_code, output = run_in(job, job.workspace / "project", installed / ".venv", "molecule test")
    assert exit_code == 0, output
    assert "= 7 passed" in output
    assert containers_of(engine, job.workspace / "project") == []
