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
    """Returns this ansible-core paired with its oldest (0) or newest (-1) installed Python.

    If there is no such Python, skips the test, or fails it on CI.
    """
    try:
        return pair_for(core, which)
    except PythonMissing as error:
        (pytest.fail if os.environ.get("CI") else pytest.skip)(str(error))


@contextmanager
def artifact_on(pair, folder):
    """Makes the block's playbooks run from the built collection, on this pair of ansible-core and Python."""
    with artifact_with(prepare(pair), folder):
        yield


def distribution_python():
    """Returns the Python of the distribution's ansible-core. If it is missing, skips the test, or fails it on CI."""
    if not Path("/usr/bin/ansible-playbook").exists():
        (pytest.fail if os.environ.get("CI") else pytest.skip)("Install the distribution's package ansible-core.")
    return Path("/usr/bin/python3")


@contextmanager
def artifact_with(python, folder):
    """Builds and installs the collection, and makes the block run it with the ansible-playbook next to `python`."""
    variables = install(build_artifact(folder / "artifact"), python, folder / "collections")
    with mock.patch.dict(os.environ, {**variables, PROGRAM: str(python.with_name("ansible-playbook"))}):
        yield


def assert_refused_once(code, arguments, folder):
    """Runs a playbook, and asserts that the default callback shows the refusal in exactly one error block."""
    with pytest.raises(PlaybookBroken) as failure:
        run(arguments, folder, {"ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default"})
    output = str(failure.value)
    assert code in output
    # Before 2.19, ansible-core has no [ERROR] block.
    blocks = re.findall(r"^\[ERROR\]", output, re.MULTILINE) or re.findall(r"^fatal: ", output, re.MULTILINE)
    assert len(blocks) == 1, output
