# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import testinfra
from testinfra.backend.base import CommandResult
from testinfra.backend.docker import DockerBackend
from testinfra.host import Host

from .. import writing
from .node import Node

END = "<end of output>"


@pytest.fixture(autouse=True)
def complete_docker_output(monkeypatch: pytest.MonkeyPatch) -> None:
    """Makes testinfra repeat a command once if Docker lost its output, so commands must be safe to repeat.

    A busy engine can drop the output of a short command and still report its exit code (moby issue 27289).
    """
    run = DockerBackend.run

    def run_with_end_mark(backend: DockerBackend, command: str, *arguments: str, **options: Any) -> CommandResult:
        command = backend.quote(command, *arguments)
        marked = f"({command}\n); code=$?; printf '{END}'; printf '{END}' >&2; exit $code"
        end = END.encode()
        result = run(backend, marked, **options)
        if not (result.stdout_bytes.endswith(end) and result.stderr_bytes.endswith(end)):
            result = run(backend, marked, **options)
        stdout, stderr = result.stdout_bytes.removesuffix(end), result.stderr_bytes.removesuffix(end)
        return backend.result(result.rc, backend.encode(command), stdout, stderr)

    monkeypatch.setattr(DockerBackend, "run", run_with_end_mark)


@pytest.fixture
def node(host: Host) -> Node:
    """Returns the host under test."""
    return Node(host)


@pytest.fixture(scope="session")
def inventory_nodes(request: pytest.FixtureRequest) -> Callable[..., list[Node]]:
    """Resolves testinfra host specs, such as `ansible://former`, in this run's inventory."""

    def find(*specs: str) -> list[Node]:
        inventory = request.config.getoption("--ansible-inventory")
        return [Node(host) for host in testinfra.get_hosts(list(specs), ansible_inventory=inventory)]

    return find


@pytest.fixture(scope="session")
def nodes(request: pytest.FixtureRequest, inventory_nodes: Callable[..., list[Node]]) -> list[Node]:
    """Returns the expected members, from --hosts."""
    return inventory_nodes(*request.config.getoption("--hosts").split(","))


@pytest.fixture(scope="session")
def writer() -> dict[str, Any]:
    """Stops the scenario's writer and returns its report."""
    return writing.stop(Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"]) / "lab")
