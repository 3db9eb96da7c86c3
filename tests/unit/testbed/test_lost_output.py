# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""testinfra's results are complete although Docker loses the output of a command."""

from __future__ import annotations

import os

import pytest
import testinfra

from etcd_testbed.verification.fixtures import complete_docker_output

__all__ = ["complete_docker_output"]

# Called as `docker exec CONTAINER COMMAND...`. Its first call applies the redirections.
DOCKER = """#!/bin/sh
shift 2
[ -e "$0.calls" ] || exec {redirections}
echo >> "$0.calls"
exec "$@"
"""


@pytest.mark.parametrize(
    ("redirections", "calls"), [("", 1), (">/dev/null", 2), ("2>/dev/null", 2), (">/dev/null 2>&1", 2)]
)
def test_a_command_is_repeated_only_if_output_was_lost(tmp_path, monkeypatch, redirections, calls):
    docker = tmp_path / "docker"
    docker.write_text(DOCKER.format(redirections=redirections))
    docker.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")

    result = testinfra.get_host("docker://etcd1").run("echo %s; echo error >&2; exit 3 # comment", "100% of it")

    assert (result.rc, result.stdout, result.stderr) == (3, "100% of it\n", "error\n")
    assert len((tmp_path / "docker.calls").read_text()) == calls
