# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a scenario's configuration, as Molecule has resolved it, and finds what has no effect on the test bed."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

LOGIN_SCRIPT = "lab/login"
"""The script that opens a shell on a host, relative to Molecule's ephemeral directory."""
APPLIED_PLATFORM_SETTINGS = frozenset({"children", "groups", "name"})
OPTIONAL_STEPS = ("prepare", "side_effect", "cleanup")


def read(path: Path) -> dict[str, Any]:
    config: dict[str, Any] = yaml.safe_load(path.read_text())
    return config


def options_of(config: Mapping[str, Any]) -> dict[str, Any]:
    """Returns the options in `driver.testbed` and in `driver.options`."""
    driver = config["driver"]
    return {**(driver.get("options") or {}), **(driver.get("testbed") or {})}


def playbooks(config: Mapping[str, Any]) -> dict[str, str]:
    """Returns the playbook of each step. Newer versions of Molecule move them from `provisioner` to `ansible`."""
    return {**config.get("provisioner", {}).get("playbooks", {}), **config.get("ansible", {}).get("playbooks", {})}


def warnings_of_calling_scenario(variables: Mapping[str, str]) -> list[str]:
    """Returns the warnings for the scenario of the `molecule` command that runs this program."""
    file = Path(variables["MOLECULE_FILE"])
    return warnings(read(file), Path(variables.get("MOLECULE_SCENARIO_DIRECTORY", file.parent)))


def warnings(config: Mapping[str, Any], scenario_directory: Path) -> list[str]:
    """Returns one line for each platform with ignored settings, each playbook that never runs, and a wrong driver."""
    return [*_ignored_settings(config), *_omitted_playbooks(config, scenario_directory), *_wrong_driver(config)]


def _ignored_settings(config: Mapping[str, Any]) -> Iterator[str]:
    """Yields a warning for each platform with settings that the test bed does not apply."""
    for platform in config["platforms"]:
        if ignored := sorted(platform.keys() - APPLIED_PLATFORM_SETTINGS):
            yield (
                f"The test bed does not apply these settings of the platform {platform['name']}: "
                f"{', '.join(ignored)}. Remove them, or create the hosts with the playbooks of Molecule's Docker "
                "driver."
            )


def _omitted_playbooks(config: Mapping[str, Any], scenario_directory: Path) -> Iterator[str]:
    """Yields a warning for each playbook of an optional step that exists, but that `molecule test` does not run."""
    sequence = config.get("scenario", {}).get("test_sequence")
    if sequence is None:
        return
    for step in OPTIONAL_STEPS:
        default = f"{step}.yml"
        configured = playbooks(config).get(step) or default
        executed = _playbooks_that_run(sequence, step, configured)
        for playbook in dict.fromkeys([default, configured]):
            if not (scenario_directory / playbook).exists() or playbook in executed:
                continue
            fix = f"Add {step} to scenario.test_sequence."
            if playbook != configured:
                fix = f"The playbook of the step {step} is {configured}; import it there."
            yield f"molecule test does not run {playbook}. {fix}"


def _playbooks_that_run(sequence: list[str], step: str, configured: str) -> set[str]:
    """Returns the playbooks of a step. An entry such as `side_effect reboot.yml` replaces the configured one."""
    names: set[str] = set()
    for entry in sequence:
        name, *arguments = entry.split()
        if name == step:
            names.update(arguments or [configured])
    return names


def _wrong_driver(config: Mapping[str, Any]) -> Iterator[str]:
    """Yields a warning if the scenario selects Molecule's Docker driver."""
    if config["driver"].get("name") == "docker":
        yield (
            "The test bed creates these hosts, so later commands use Molecule's default driver, with which molecule "
            "login --host NAME opens a shell. To select that driver yourself, set driver.name to default, and rename "
            "driver.options to driver.testbed."
        )


def replace_docker_driver(state_file: Path) -> None:
    """Records `default` as the driver of the hosts, if Molecule has recorded `docker`.

    The Docker driver logs in to the container that has the platform's name, which is never one of the test bed's.
    """
    state = read(state_file)
    if state.get("driver") == "docker":
        state_file.write_text(yaml.safe_dump({**state, "driver": "default"}))
