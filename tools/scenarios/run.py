# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a scenario in a Molecule process, and manages its hosts."""

from __future__ import annotations

import contextlib
import os
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import TextIO

from etcd_testbed import waiting
from etcd_testbed.docker import lab, molecule_config

from .. import ansible_startup, ansible_warnings
from . import docker_driver
from .catalogue import ON_REQUEST, ROOT, SCENARIOS, Chain, Scenario
from .outcome import Outcome

LOGS = ROOT / "tests" / "output" / "molecule"
WRAPPERS = Path(__file__).parent / "bin"
TIMEOUT = 1800
"""Three times the longest scenario under parallel load, so that a hung scenario times out before the CI job."""
ON_REQUEST_TIMEOUT = 4 * TIMEOUT
KILL_TIMEOUT = 10
FULL_SEQUENCE_SCENARIO = "default"
"""This scenario runs Molecule's full sequence, so that the destroy steps are tested too."""
NICENESS = 10
"""Molecule and Ansible run at a lower priority than etcd and the writers, whose timing is measured."""


class Runner:
    """Runs scenarios, and kills their processes on `stop()`."""

    def __init__(self, ansible_playbook: str | None = None) -> None:
        self._ansible_playbook = ansible_playbook or shutil.which("ansible-playbook") or "ansible-playbook"
        self._running: set[Path] = set()
        self._lock = threading.RLock()
        self._stopped = False

    def run_chain(self, chain: Chain, record: Callable[[Outcome], None]) -> None:
        """Runs the scenarios in order on the same hosts. After a failure, the next one gets new hosts."""
        directory = ephemeral_directory(chain[0])
        adopted = ""
        try:
            for scenario in chain:
                if self._stopped:
                    return
                outcome = self.run(scenario, directory, adopted)
                record(outcome)
                adopted = scenario.name if outcome.passed else ""
        finally:
            remove_hosts(directory)

    def run(self, scenario: Scenario, directory: Path, adopted: str = "") -> Outcome:
        """Runs one scenario and writes its output to a log file."""
        started = time.monotonic()
        prepare(directory, adopts=bool(adopted))
        log = LOGS / f"{scenario.name}.log"
        if log.exists():
            log.replace(LOGS / f"{scenario.name}.before.log")
        _ansible_log(scenario).unlink(missing_ok=True)
        with log.open("w") as output:
            passed = self._molecule(scenario, directory, output) == 0
            warnings = ansible_warnings.take(_ansible_log(scenario))
            output.writelines(f"failed: {warning}\n" for warning in warnings if passed)
        seconds = time.monotonic() - started
        return Outcome(scenario, passed and not warnings, seconds, log, adopted, _config_warnings(scenario, directory))

    def stop(self) -> None:
        """Kills the running scenarios and starts no more."""
        with self._lock:
            self._stopped = True
            for directory in self._running:
                _kill_scenario(directory)

    def _molecule(self, scenario: Scenario, directory: Path, output: TextIO) -> int:
        hosts = [] if scenario.name == FULL_SEQUENCE_SCENARIO else ["--destroy", "never"]
        timeout = ON_REQUEST_TIMEOUT if scenario.name in ON_REQUEST else TIMEOUT
        command = [
            "nice",
            "-n",
            str(NICENESS),
            "molecule",
            "test",
            "--no-command-borders",
            *hosts,
            "--scenario-name",
            scenario.name,
        ]
        with self._lock:
            if self._stopped:
                return 1
            # Use a new session, so that Ctrl-C reaches only the runner, which then cleans up.
            process = subprocess.Popen(
                command,
                cwd=ROOT,
                env=self._environment(scenario, directory),
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )
            self._running.add(directory)
        try:
            return process.wait(timeout)
        except subprocess.TimeoutExpired:
            output.write(f"timed out after {timeout} s\n")
            _kill_scenario(directory)
            return process.wait()
        finally:
            with self._lock:
                self._running.discard(directory)

    def _environment(self, scenario: Scenario, directory: Path) -> dict[str, str]:
        patches = {
            "PATH": f"{WRAPPERS}{os.pathsep}{os.environ['PATH']}",
            **ansible_startup.environment(),
            "QUORUM_ETCD_ANSIBLE_PLAYBOOK": self._ansible_playbook,
        }
        return {
            **os.environ,
            **({} if scenario.stock else patches),
            **ansible_warnings.logging_to(_ansible_log(scenario)),
            "MOLECULE_EPHEMERAL_DIRECTORY": str(directory),
            "MOLECULE_PROJECT_DIRECTORY": str(ROOT),
            docker_driver.SUFFIX: docker_driver.suffix_of(ROOT),
            "NO_COLOR": "1",
        }


def _config_warnings(scenario: Scenario, directory: Path) -> tuple[str, ...]:
    """The test bed's warnings. Its create step prints them only to the log, and does not run on reused hosts."""
    resolved = directory / "molecule.yml"
    if scenario.uses_docker_driver or not resolved.exists():
        return ()
    return tuple(molecule_config.warnings(molecule_config.read(resolved), SCENARIOS / scenario.name))


def _ansible_log(scenario: Scenario) -> Path:
    return LOGS / f"{scenario.name}.ansible.log"


def ephemeral_directory(scenario: Scenario) -> Path:
    """Molecule's ephemeral directory for the chain that starts with this scenario."""
    home = os.environ.get("ANSIBLE_HOME") or ROOT / ".ansible"
    return Path(home).absolute() / "tmp" / "scenarios" / scenario.name


def prepare(directory: Path, *, adopts: bool) -> None:
    """Removes the leftovers of earlier runs or, when reusing hosts, resets Molecule's state to `created`."""
    if adopts:
        (directory / "state.yml").write_text("created: true\n")
        return
    remove_hosts(directory)
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)


def remove_hosts(directory: Path) -> None:
    """Removes the hosts of the scenario that last used this ephemeral directory, whatever created them."""
    lab.remove(directory)
    docker_driver.remove(directory)


def _kill_scenario(directory: Path) -> None:
    """Kills all processes that use this ephemeral directory.

    Each Ansible worker has its own session, so they are identified by their environment.
    """
    waiting.until(
        "Ansible to exit",
        lambda: (
            "processes are still running" if _kill_all(f"MOLECULE_EPHEMERAL_DIRECTORY={directory}\0".encode()) else None
        ),
        KILL_TIMEOUT,
    )


def _kill_all(mark: bytes) -> int:
    """Kills all processes whose environment contains `mark`, and returns their number."""
    killed = 0
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if mark in (process / "environ").read_bytes():
                os.kill(int(process.name), signal.SIGKILL)
                killed += 1
    return killed
