# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every option of a module that changes data has a unit test that takes it to its effect.

The tests are in a file named `test_<module>.py`, anywhere below this directory, and usually in `module_utils/_module`.
A test function names the options whose values make a difference to it, and the file explains the remaining ones:

    UNTESTED_OPTIONS = {"staging_size": "Only the action plugin reads it."}

    @pytest.mark.option("learner")
    def test_voter_is_added_without_learner(cluster): ...

`check_mode` counts as an option. The connection options are tested for all modules in `test_connection_options.py`.
`run_main` in `tests/integration/modules/driver.py` runs a module with its real argument spec and defaults.
"""

from __future__ import annotations

import importlib
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION

from tests.support.documentation import ROOT, argument_spec

MODULES = {path.stem for path in (ROOT / "plugins" / "modules").glob("[!_]*.py")}
CHANGE_NO_DATA = {
    "etcd_alarm_info",
    "etcd_certificate_check",
    "etcd_cluster_info",
    "etcd_data_dir_info",
    "given_certificate_check",
    "host_functions",  # It only runs the functions that it is given, which have their own tests.
    "role_options",
    "role_step",  # It only calls functions and other modules. The step tests assert their arguments.
    "show",
}


def stated_options(subject: str) -> tuple[set[str], set[str]]:
    """Returns the options that have a test in the files `test_<subject>.py`, and those that have a reason instead."""
    tested = set()
    explained = set()
    for path in Path(__file__).parent.rglob(f"test_{subject}.py"):
        names = vars(importlib.import_module(".".join(path.relative_to(ROOT).with_suffix("").parts)))
        tests = [test for name, test in names.items() if name.startswith("test_")]
        marks = [mark for test in tests for mark in getattr(test, "pytestmark", ())]
        tested.update(option for mark in marks if mark.name == "option" for option in mark.args)
        explained.update(option for option, reason in names.get("UNTESTED_OPTIONS", {}).items() if reason)
    return tested, explained


@pytest.mark.parametrize("module", sorted(MODULES - CHANGE_NO_DATA))
def test_every_option_has_a_test_or_a_reason(module):
    options = {*argument_spec(module)["argument_spec"], "check_mode"}
    tested, explained = stated_options(module)
    shared = set(CONNECTION) if options.issuperset(CONNECTION) else set()

    missing = options - shared - tested - explained
    assert not missing, (
        f"In test_{module}.py, mark a test of each option with @pytest.mark.option(NAME), "
        "or give the reason why it has none in UNTESTED_OPTIONS."
    )
    assert not (tested | explained) - options, "The module has no such options."
    assert not tested & explained, "These options have a test, and need no reason."


def test_every_connection_option_has_a_test():
    assert stated_options("connection_options") == (set(CONNECTION), set())


def test_only_existing_modules_are_exempt():
    assert CHANGE_NO_DATA <= MODULES
