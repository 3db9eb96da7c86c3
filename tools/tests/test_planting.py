# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults are about code that is there, and what plants them can tell a test that fails from one that passes.

All of them are planted by `make mutation`; here only one of each kind.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import pytest

from tools.mutation import planting
from tools.mutation.faults import FAULTS, Fault
from tools.mutation.planting import NoVerdict, StaleFault, Verdict

ROOT = Path(__file__).resolve().parents[2]
SECONDS = 100.0
HARMLESS = Fault("plugins/module_utils/_core/state/quorum.py", "none", "class Quorum(", "class  Quorum(")
PROPERTY_OF_A_QUORUM = ("tests/unit/plugins/module_utils/_core/state/test_quorum.py",)


@pytest.mark.parametrize("fault", FAULTS, ids=lambda fault: fault.name)
def test_each_fault_applies(fault: Fault):
    source = (ROOT / fault.file).read_text(encoding="utf-8")
    compile(planting.mutate(fault, source), fault.file, "exec")
    assert planting.part_of(fault).stages


def test_fault_names_are_unique():
    assert len({fault.name for fault in FAULTS}) == len(FAULTS)


def test_stale_fault_is_reported():
    with pytest.raises(StaleFault, match=r"'none': .*quorum.py contains the original text 0 times.* update the fault"):
        planting.mutate(HARMLESS, "class Quota:")


@pytest.mark.parametrize(
    "name",
    ["half of the voters is a quorum", "no second look after the lock was taken", "a plan may cost the quorum"],
)
def test_injected_fault_is_caught(name: str):
    (fault,) = (fault for fault in FAULTS if fault.name == name)
    assert planting.run_fault(fault, SECONDS).caught_by.startswith("tests/unit/")


def test_without_a_fault_nothing_is_caught():
    with planting.checkout_with(HARMLESS) as checkout:
        assert planting.first_failure(checkout, PROPERTY_OF_A_QUORUM, SECONDS) == ""


def test_missing_tests_give_no_verdict(tmp_path: Path):
    with pytest.raises(NoVerdict, match="exited with code 4"):
        planting.first_failure(tmp_path, ("tests/nowhere.py",), SECONDS)


def test_a_test_that_fails_without_a_fault_has_caught_nothing(monkeypatch: pytest.MonkeyPatch):
    options = []

    def fail(_checkout: Path, tests: Sequence[str], _seconds: float) -> str:
        options.append(tests)
        return "it fails"

    monkeypatch.setattr(planting, "first_failure", fail)
    verdicts = [Verdict(HARMLESS, "tests/a.py::test_b", 1.0), Verdict(HARMLESS, "", 1.0)]
    assert planting.failures_without_a_fault(verdicts, SECONDS) == "it fails"
    assert options == [["tests/a.py::test_b"]]
