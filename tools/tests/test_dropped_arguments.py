# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search for arguments whose loss no test notices."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from tools.environment import ROOT
from tools.mutation.arguments.__main__ import report
from tools.mutation.arguments.sites import Site
from tools.mutation.arguments.tracing import Argument
from tools.mutation.arguments.trials import NEVER_SET, NOT_CHECKED, NOT_REACHED, Trial

STEPS = """
from ansible_collections.quorum.etcd.plugins.plugin_utils._call import Call

def tool(**args):
    return {}

def _call(**args):
    return Call(tool, shared=1, **args)

def first(is_rare=False):
    args = {"checked": 1, "unset": None, "empty": "", **({"rare": 1} if is_rare else {})}
    return _call(**args)

def second():
    return _call(own=2)

def replaced():
    return second().with_args(late=3)

def module(step):
    return step.module("ansible.builtin.apt", {"name": "etcd", "state": "present"}, required=False)

def unused():
    return _call()
"""
TESTS = """
from unittest import mock
from ansible_collections.quorum.etcd.plugins.plugin_utils._step import Step
from steps import sample

def sent(call):
    return call.request(may_write=True)["args"]

def test_first():
    assert {"shared": 1, "checked": 1}.items() <= sent(sample.first()).items()

def test_others():
    assert sent(sample.second())["own"] == 2
    assert {"shared": 1, "own": 2}.items() <= sent(sample.replaced()).items()

def test_module():
    step = mock.MagicMock()
    step.module = lambda *args, **options: Step.module(step, *args, **options)
    sample.module(step)
    assert step._target().run.call_args.args[1]["name"] == "etcd"
"""


def search(directory, tests, *words):
    (directory / "steps").mkdir()
    (directory / "steps/sample.py").write_text(STEPS)
    (directory / "test_sample.py").write_text(tests)
    command = [sys.executable, "-m", "tools.mutation.arguments", "--steps=steps", "--tests=test_sample.py", *words]
    environment = {
        **os.environ,
        "PYTHONPATH": f"{ROOT}:{ROOT}/.cache/collections",
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
    }
    return subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, check=False)


def test_each_kind_of_gap_is_listed_for_its_own_call(tmp_path):
    done = search(tmp_path, TESTS)
    gaps = dict(line.split(": ")[1:] for line in done.stdout.splitlines() if line.startswith("sample.py:"))
    assert gaps == {
        "sample.first sample.tool rare": NEVER_SET,
        "sample.first sample.tool unset": NEVER_SET,
        "sample.first sample.tool empty": NEVER_SET,
        "sample.second sample.tool shared": NOT_CHECKED,
        "sample.replaced sample.tool late": NOT_CHECKED,
        "sample.module apt state": NOT_CHECKED,
        "sample.unused": NOT_REACHED,
    }
    assert done.returncode == 1


@pytest.mark.parametrize(
    ("more", "code"),
    [
        ("", 0),
        ("def test_broken(): assert False", 2),
        ("ONCE = [1]\ndef test_first(): assert sent(sample.first()) and ONCE.pop()", 2),
    ],
    ids=["sound", "always fails", "fails when repeated"],
)
def test_selected_argument_counts_as_noticed_only_by_sound_tests(tmp_path, more, code):
    assert search(tmp_path, TESTS + more, "checked").returncode == code


@pytest.mark.parametrize(
    ("gap", "is_complete", "code"), [(NEVER_SET, True, 0), (NOT_CHECKED, False, 1), ("", True, 1), ("", False, 0)]
)
def test_reason_is_accepted_only_for_an_argument_that_is_never_set(gap, is_complete, code):
    argument = Argument(Site("sample.py", 1, (1, 9), "sample.first", (), False), "tool", "unset")
    assert report([Trial(argument, gap)], {argument.label: "It is never set."}, is_complete) == code
