# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scenarios in `molecule/` are listed, run their playbooks, and can run side by side."""

from __future__ import annotations

import re

import pytest
import yaml
from molecule.interpolation import Interpolator, TemplateWithDefaults
from molecule.util import merge_dicts

from etcd_testbed.docker import molecule_config
from etcd_testbed.docker.lab import WrongScenario
from etcd_testbed.images import recipe
from tests.integration.docs.readme import files
from tools.scenarios import docker_driver, needs, run
from tools.scenarios.catalogue import ROOT, SCENARIOS, load
from tools.scenarios.outcome import Outcome
from tools.scenarios.report import Report

MAIN = ("dead_member", "default", "remove_follower", "remove_leader")
BY_NAME = {scenario.name: scenario for scenario in load()}


def resolved(name, **variables):
    """The configuration of a scenario, merged with the base configuration."""
    interpolator = Interpolator(TemplateWithDefaults, {"MOLECULE_SCENARIO_NAME": name, **variables})
    paths = (ROOT / "extensions/molecule/config.yml", SCENARIOS / name / "molecule.yml")
    return merge_dicts(*(yaml.safe_load(interpolator.interpolate(path.read_text())) for path in paths))


def steps_of(config):
    return {entry.split()[0] for entry in config["scenario"]["test_sequence"]}


def test_index_lists_every_scenario_once():
    rows = re.findall(r"^\| \[`(\w+)`\]\((\w+)\)", (SCENARIOS / "README.md").read_text(), re.MULTILINE)
    directories = [file.parent for file in SCENARIOS.glob("*/molecule.yml")]
    assert sorted(rows) == sorted((directory.name, directory.name) for directory in directories)


@pytest.mark.parametrize("name", BY_NAME)
def test_sequence_has_the_optional_steps(name):
    assert steps_of(resolved(name)) >= set(molecule_config.OPTIONAL_STEPS)


def test_sequence_of_the_guide_has_the_optional_steps():
    config = yaml.safe_load(files(ROOT / "docs/guides/test-playbooks.md")["molecule/default/molecule.yml"])
    assert steps_of(config) >= set(molecule_config.OPTIONAL_STEPS)


@pytest.mark.parametrize("name", sorted(BY_NAME.keys() - set(MAIN)))
def test_testbed_ignores_nothing_of_a_scenario(name):
    assert molecule_config.warnings(resolved(name), SCENARIOS / name) == []


@pytest.mark.parametrize("name", MAIN)
def test_main_scenario_runs_on_the_docker_driver_with_unpatched_ansible(name, tmp_path):
    assert BY_NAME[name].uses_docker_driver
    assert resolved(name)["driver"]["name"] == "docker"
    environment = run.Runner()._environment(BY_NAME[name], tmp_path)
    assert str(run.WRAPPERS) not in environment["PATH"]
    assert environment[docker_driver.SUFFIX] == docker_driver.suffix_of(ROOT)


@pytest.mark.parametrize("name", MAIN)
def test_image_can_be_selected(name):
    assert {platform["image"] for platform in resolved(name)["platforms"]} == {recipe.PLAIN}
    assert {platform["image"] for platform in resolved(name, **{recipe.OVERRIDE: "own"})["platforms"]} == {"own"}


def test_container_names_differ_between_scenarios_and_checkouts(tmp_path):
    names = [
        platform["name"]
        for checkout in (ROOT, tmp_path)
        for name in MAIN
        for platform in resolved(name, **{docker_driver.SUFFIX: docker_driver.suffix_of(checkout)})["platforms"]
    ]
    assert len(set(names)) == len(names)


@pytest.mark.parametrize("name", MAIN)
def test_playbooks_and_tests_name_no_platform(name):
    paths = [*(SCENARIOS / name).glob("*.yml"), *(SCENARIOS / name).glob("tests/*.py")]
    assert [path.name for path in paths if re.search(r"etcd\d", path.read_text())] == ["molecule.yml"]


@pytest.mark.parametrize("section", ["options", "testbed"])
def test_docker_driver_refuses_options_of_the_testbed(section):
    config = resolved("default")
    needs.refuse_testbed_options(config)
    config["driver"][section] = {"version": "3.5"}
    with pytest.raises(WrongScenario, match="version"):
        needs.refuse_testbed_options(config)


def test_report_shows_the_warnings_of_a_scenario_that_passed(tmp_path, capsys):
    config = resolved("partition")
    config["platforms"][0]["volumes"] = ["/data:/data"]
    (tmp_path / "molecule.yml").write_text(yaml.safe_dump(config))
    (tmp_path / "log").touch()
    warnings = run._config_warnings(BY_NAME["partition"], tmp_path)
    Report().record(Outcome(BY_NAME["partition"], True, 1.0, tmp_path / "log", warnings=warnings))
    assert "etcd1: volumes" in capsys.readouterr().out
