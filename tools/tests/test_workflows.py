# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The GitHub workflows match the site directory, the supported ansible-core versions and the documented durations."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from etcd_testbed.images import recipe
from tools.lint.site import BUILT, PUBLISHED
from tools.matrix import CORES, PLAYBOOKS_ONLY

ROOT = Path(__file__).resolve().parents[2]
WORKFLOWS = sorted(path.stem for path in ROOT.glob(".github/workflows/*.yml"))
CACHES = ".github/actions/caches"
HOSTED_JOBS = [("test", "test"), ("newest", "test"), ("test-all", "parts")]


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


@pytest.mark.parametrize("name", WORKFLOWS)
def test_every_job_has_a_timeout(name: str) -> None:
    assert all("timeout-minutes" in job or "uses" in job for job in workflow(name)["jobs"].values())


@pytest.mark.parametrize("name", ["test", "newest"])
def test_the_timeout_is_at_least_twice_the_documented_duration(name: str) -> None:
    page = (ROOT / "docs/development/testing.md").read_text()
    (minutes,) = re.findall(r"^\| `\.ci/run` \|.* (\d+) minutes \|$", page, re.MULTILINE)
    assert workflow(name)["jobs"]["test"]["timeout-minutes"] >= 2 * int(minutes)


def test_a_newer_run_cancels_only_the_tests_of_its_own_workflow_and_branch() -> None:
    settings = {name: workflow(name).get("concurrency", {}) for name in WORKFLOWS}
    groups = {name: one["group"] for name, one in settings.items() if one.get("cancel-in-progress")}
    assert set(WORKFLOWS) - groups.keys() == {"docs", "release"}
    assert all(group.startswith(f"{name}-$") and "github.ref" in group for name, group in groups.items())


@pytest.mark.parametrize(("name", "job"), HOSTED_JOBS)
def test_the_caches_are_restored_just_before_the_tests(name: str, job: str) -> None:
    *_, caches, tests = workflow(name)["jobs"][job]["steps"]
    assert (caches["uses"], tests["run"].split()[0]) == (f"./{CACHES}", ".ci/hosted")


def test_the_caches_are_in_the_directory_of_the_script_and_depend_on_existing_files() -> None:
    (directory,) = re.findall(r"HOSTED_CACHE:-(.+)}", (ROOT / ".ci/hosted").read_text())
    steps = yaml.safe_load((ROOT / CACHES / "action.yml").read_text())["runs"]["steps"]
    keys = {step["with"]["path"]: step["with"]["key"] for step in steps if "uses" in step}
    assert keys.keys() == {f"{directory}/{name}" for name in ("pip", "quorum-etcd/etcd", "images.tar")}
    for key in keys.values():
        patterns = re.findall(r"'(.+?)'", key)
        assert patterns
        assert all(any(ROOT.glob(pattern)) for pattern in patterns)


@pytest.mark.parametrize(
    ("is_cached", "exit_code", "expected"),
    [
        (False, 0, ["chown", "run", "images", "save", "chown"]),
        (True, 0, ["load", "chown", "run", "chown"]),
        (False, 2, ["chown", "run", "chown"]),
    ],
)
def test_hosted_loads_or_saves_the_images_and_returns_the_result(
    tmp_path: Path, is_cached: bool, exit_code: int, expected: list[str]
) -> None:
    scripts, cache, log = tmp_path / ".ci", tmp_path / "cache", tmp_path / "log"
    scripts.mkdir()
    cache.mkdir()
    if is_cached:
        (cache / "images.tar").touch()
    images = " ".join(recipe.Image(kind).name for kind in recipe.KINDS)
    fakes = {
        "sudo": 'exec env -i "PATH=$PATH" "$@"',
        "chown": "echo chown >>log",
        "docker": f'echo "$@" >>log; printf "%s\\n" {images} {recipe.REPOSITORY}:kubernetes-node-1',
        "run": f'echo run "$@" "$XDG_CACHE_HOME" "$QUORUM_ETCD_SEED" >>log; exit {exit_code}',
    }
    for name, script in fakes.items():
        (scripts / name).write_text(f"#!/bin/sh\n{script}\n")
        (scripts / name).chmod(0o755)
    environment = {"PATH": f"{scripts}:{os.environ['PATH']}", "HOSTED_CACHE": str(cache), "QUORUM_ETCD_SEED": "7"}

    done = subprocess.run([shutil.copy(ROOT / ".ci/hosted", scripts), "test-all"], env=environment, check=False)

    calls = log.read_text().splitlines()
    assert (done.returncode, [call.split()[0] for call in calls]) == (exit_code, expected)
    assert f"run test-all {cache} 7" in calls
    assert (f"save --output {cache}/images.tar {images}" in calls) == ("save" in expected)
