# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs playbooks from the built artifact on another ansible-core."""

from __future__ import annotations

import os
import re
from contextlib import contextmanager
from pathlib import Path
from unittest import mock

import pytest

from tests.support.ansible_playbook import PROGRAM, PlaybookBroken, run
from tools.matrix import PythonMissing, pair_for, prepare
from tools.release import build_artifact, install


def required_pair(core, which=0):
    """Without a Python for this ansible-core the test is skipped, and on CI it fails."""
    try:
        return pair_for(core, which)
    except PythonMissing as absent:
        (pytest.fail if os.environ.get("CI") else pytest.skip)(str(absent))


@contextmanager
def artifact_on(pair, folder):
    with artifact_with(prepare(pair), folder):
        yield


def distribution_python():
    """The Python of the distribution's ansible-core package. Without it the test is skipped, and on CI it fails."""
    if not Path("/usr/bin/ansible-playbook").exists():
        (pytest.fail if os.environ.get("CI") else pytest.skip)("Install the distribution's package ansible-core.")
    return Path("/usr/bin/python3")


@contextmanager
def artifact_with(python, folder):
    variables = install(build_artifact(folder / "artifact"), python, folder / "collections")
    with mock.patch.dict(os.environ, {**variables, PROGRAM: str(python.with_name("ansible-playbook"))}):
        yield


def assert_refused_once(code, arguments, folder):
    """The default callback shows the refusal in exactly one error block."""
    with pytest.raises(PlaybookBroken) as failure:
        run(arguments, folder, {"ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default"})
    output = str(failure.value)
    assert code in output
    # Before 2.19, ansible-core has no [ERROR] block.
    blocks = re.findall(r"^\[ERROR\]", output, re.MULTILINE) or re.findall(r"^fatal: ", output, re.MULTILINE)
    assert len(blocks) == 1, output
