# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The GitHub workflows match the site directory and the supported ansible-core versions."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from tools.lint.site import BUILT, PUBLISHED
from tools.matrix import CORES, PLAYBOOKS_ONLY

ROOT = Path(__file__).resolve().parents[2]


def workflow(name: str) -> Any:
    return yaml.safe_load((ROOT / ".github" / "workflows" / f"{name}.yml").read_text())


def test_docs_workflow_publishes_the_built_site():
    steps = workflow("docs")["jobs"]["site"]["steps"]
    (published,) = [step["with"]["path"] for step in steps if "upload-pages" in step.get("uses", "")]
    assert ROOT / published == BUILT / PUBLISHED


def test_each_ansible_core_is_tested_with_a_python_that_runs_it():
    pairs = workflow("test")["jobs"]["pairs"]["strategy"]["matrix"]["include"]
    assert {one["pair"].partition("-")[0] for one in pairs} == set(CORES) - set(PLAYBOOKS_ONLY)
    for one in pairs:
        core, _, python = one["pair"].partition("-")
        assert python == one["python"]
        assert python in CORES[core]


@pytest.mark.parametrize(
    ("name", "job"), [("test", "test"), ("test-all", "parts"), ("newest", "test"), ("devel", "role")]
)
def test_ci_has_a_python_for_the_newest_ansible_core(name, job):
    (version,) = re.findall(r"^VERSION=(.+)", (ROOT / ".ci" / "python").read_text(), re.MULTILINE)
    assert version in list(CORES.values())[-1]
    steps = workflow(name)["jobs"][job]["steps"]
    assert any(version in step.get("with", {}).get("python-version", "").split() for step in steps)


def test_everything_is_run_with_pythons_for_the_oldest_and_the_newest_ansible_core():
    steps = workflow("test-all")["jobs"]["parts"]["steps"]
    (installed,) = [step["with"]["python-version"].split() for step in steps if "setup-python" in step.get("uses", "")]
    cores = list(CORES.values())
    assert all(set(installed) & set(pythons) for pythons in (cores[0], cores[-1]))
