# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs Molecule's commands as a user would."""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
from pathlib import Path

from etcd_testbed.docker.ownership import FOLDER
from tests.integration.docs.readme import README
from tools.scenarios.docker_driver import SUFFIX, suffix_of

SECONDS = 1500


def shell(lines, directory, prefix=(), **variables):
    """Runs the lines in one shell that knows nothing of this test run. Returns its exit code and output.

    `prefix` is a command that runs the shell.
    """
    environment = {
        name: value
        for name, value in os.environ.items()
        if not name.startswith(("ANSIBLE_", "MAKE", "MOLECULE_", "PYTEST", "PYTHON", "VIRTUAL_ENV"))
    }
    path = [entry for entry in os.get_exec_path() if not Path(entry).is_relative_to(README.parent)]
    environment |= {
        "PATH": os.pathsep.join([f"{sys.base_prefix}/bin", *path]),
        "ANSIBLE_HOME": str(directory.parent / "ansible"),
        # Plain output, without wrapped lines.
        "MOLECULE_COMMAND_BORDERS": "false",
        "NO_COLOR": "1",
        SUFFIX: suffix_of(directory),
        **variables,
    }
    done = subprocess.run(
        [*prefix, "sh", "-ec", "\n".join(lines)],
        cwd=directory,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=SECONDS,
        check=False,
    )
    return done.returncode, done.stdout


def activate(venv):
    return f". {shlex.quote(str(venv / 'bin/activate'))}"


def containers_of(engine, project):
    """The containers that the test bed or the Docker driver created for the project."""
    of_testbed = engine.containers.list(
        all=True, ignore_removed=True, filters={"label": f"{FOLDER}={project.resolve()}"}
    )
    return of_testbed + engine.containers.list(all=True, ignore_removed=True, filters={"name": suffix_of(project)})


def login(scenario, host):
    """A command that runs `molecule login` on a terminal, and prints `shell on <hostname>` in that shell."""
    on_terminal = shlex.quote("import pty, sys; pty.spawn(sys.argv[1:])")
    typed = shlex.quote("echo shell on $(hostname); exit")
    return f"echo {typed} | python3 -c {on_terminal} molecule login -s {scenario} --host {host}"
