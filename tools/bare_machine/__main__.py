# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bare`: verifies that a clean clone works for an unprivileged user with only git, make and Python.

CI already covers the same as root. The collection's unit tests are omitted, because they do not depend on the machine.

The first command installs its dependencies from the package mirrors. The others run without a network, so any further
download fails.
"""

from __future__ import annotations

import io
import os
import re
import subprocess
import sys
import sysconfig
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from docker import DockerClient
from docker.models.containers import Container

from etcd_testbed.backend import BackendUnavailable
from etcd_testbed.docker.preflight import engine_for_labs
from etcd_testbed.images.build import base_image
from etcd_testbed.images.recipe import REPOSITORY, Image

from . import checkout, package_sources

USER = "tester"
HOME = f"/home/{USER}"
# Debian's Python is too old, so the container gets this machine's. Debian's package brings the libraries for it.
PYTHON_PREFIX = "/opt/host-python"
DOCKERFILE = f"""
ARG BASE
FROM $BASE
RUN apt-get update && apt-get install --yes --no-install-recommends git make python3-venv ca-certificates \\
 && rm -rf /var/lib/apt/lists/* && useradd --create-home {USER} && su {USER} -c "mkdir -p ~/.cache/pip ~/.config"
"""
COMMANDS = ("make demo", "make quick", "make molecule", "make images")
PYTEST_ADDOPTS = "--ignore-glob=tests/unit/plugins --ignore-glob=tests/unit/test_*.py"
COMMAND_TIMEOUT = 900
EXIT_TIMEOUT = 30
COLUMNS = 80


def _demo_problems(lines: list[str]) -> list[str]:
    problems = [f"a line of {len(line)} columns: {line}" for line in lines if len(line) > COLUMNS]
    lost = [line for line in lines if re.fullmatch(r"\s*0  acknowledged writes lost", line)]
    return problems if lost else [*problems, "the output does not report 0 lost writes"]


def _expect_missing_engine(prefix: str) -> Callable[[list[str]], list[str]]:
    def problems(lines: list[str]) -> list[str]:
        messages = [
            line for line in lines if line.startswith(f"{prefix}: ") and not line.startswith(f"{prefix}: skipped: ")
        ]
        return (
            []
            if len(messages) == 1 and "docker" in messages[0].lower()
            else [f"expected one line about the missing Docker engine, got: {messages}"]
        )

    return problems


EXPECTED: dict[str, Callable[[list[str]], list[str]]] = {
    "make demo": _demo_problems,
    "make molecule": _expect_missing_engine("molecule"),
    "make images": _expect_missing_engine("images"),
}


@contextmanager
def bare_machine(client: DockerClient) -> Iterator[Container]:
    """A container with a clone of the working tree. If this process is killed, it expires."""
    base = base_image(client, Image("node"), print, refresh=False)
    image, _log = client.images.build(
        fileobj=io.BytesIO(DOCKERFILE.encode()), buildargs={"BASE": base}, tag=f"{REPOSITORY}:bare", forcerm=True
    )
    container = client.containers.run(
        image,
        ["sleep", str((len(COMMANDS) + 1) * COMMAND_TIMEOUT)],
        detach=True,
        auto_remove=True,
        init=True,
        user=USER,
        environment={
            **package_sources.variables(),
            "USER": USER,
            "PYTEST_ADDOPTS": PYTEST_ADDOPTS,
            "PYTHON": f"{PYTHON_PREFIX}/bin/python{sysconfig.get_python_version()}",
        },
        volumes=[
            *package_sources.mounts(HOME),
            f"{REPOSITORY}-bare-pip:{HOME}/.cache/pip",
            f"{sys.base_prefix}:{PYTHON_PREFIX}:ro",
        ],
        shm_size="1g",
        sysctls={"net.ipv6.conf.all.disable_ipv6": "0"},
    )
    try:
        with tempfile.TemporaryDirectory() as origin:
            checkout.store(Path(origin))
            bundle = subprocess.check_output(["git", "-C", origin, "bundle", "create", "--quiet", "-", "HEAD", "main"])
        clone = "cd && cat >origin.bundle && git -c init.defaultBranch=main clone --quiet origin.bundle checkout"
        subprocess.run(["docker", "exec", "-i", str(container.id), "sh", "-c", clone], input=bundle, check=True)
        yield container
    finally:
        container.kill()


def _processes(container: Container) -> set[str]:
    return {" ".join(row) for row in container.top(ps_args="-o pid,args")["Processes"]}


def run(container: Container, command: str) -> bool:
    """Prints the result of a command, and returns whether it passed."""
    before, started = _processes(container), time.monotonic()
    exit_code, output = container.exec_run(f"timeout {COMMAND_TIMEOUT} {command}", workdir=f"{HOME}/checkout")
    assert isinstance(output, bytes)
    lines, ended = output.decode(errors="replace").splitlines(), time.monotonic()
    problems = [f"exit code {exit_code}"] if exit_code else EXPECTED.get(command, lambda _: [])(lines)
    while (left := _processes(container) - before) and time.monotonic() < ended + EXIT_TIMEOUT:
        time.sleep(1)
    problems += [f"leftover process: {process}" for process in left]
    print(f"{'FAILED' if problems else 'ok':6} {command:24} {ended - started:6.1f} s", flush=True)
    if problems:
        print("\n".join(f"  | {line}" for line in (*lines, *problems)), flush=True)
    return not problems


def main() -> int:
    try:
        client = engine_for_labs([]).client
    except BackendUnavailable as missing:
        print(f"bare: {missing}", file=sys.stderr)
        return 1 if os.environ.get("CI") else 0
    with bare_machine(client) as container:
        results = [run(container, COMMANDS[0])]
        client.networks.get("bridge").disconnect(container)
        results += [run(container, command) for command in COMMANDS[1:]]
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
