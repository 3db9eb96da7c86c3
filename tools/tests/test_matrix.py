# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Version selection in `make matrix`, and import discovery in the imports benchmark."""

from __future__ import annotations

from importlib.util import find_spec
from pathlib import Path

import pytest

from tools import matrix
from tools.benchmarks import imports


def available(monkeypatch: pytest.MonkeyPatch, *pythons: str) -> list[str]:
    monkeypatch.setattr(matrix, "installed", lambda: {python: Path("python" + python) for python in pythons})
    return [pair.name for pair in matrix.pairs()]


def test_oldest_and_newest_supported_python_are_selected(monkeypatch):
    assert available(monkeypatch, "3.8", "3.11", "3.12", "3.13")[:2] == ["2.18-3.11", "2.18-3.13"]
    assert available(monkeypatch, "3.8", "3.11", "3.12", "3.13")[-2:] == ["2.21-3.13", "2.22-3.13"]


def test_one_python_is_tried_once(monkeypatch):
    assert available(monkeypatch, "3.11") == ["2.18-3.11", "2.19-3.11"]
    assert available(monkeypatch, "3.8") == []


def test_newest_core_does_not_fall_back_to_an_older_one(monkeypatch):
    available(monkeypatch, "3.11", "3.12", "3.14")
    assert [matrix.boundary_pair(0).name, matrix.boundary_pair(-1).name] == ["2.18-3.11", "2.22-3.14"]
    available(monkeypatch, "3.11", "3.12")
    with pytest.raises(matrix.PythonMissing, match=r"ansible-core 2\.22 needs Python 3\.13 or 3\.14 or 3\.15"):
        matrix.boundary_pair(-1)


def test_unavailable_pair_is_an_error(monkeypatch, capsys):
    available(monkeypatch, "3.11")
    assert matrix.main(["2.19-3.14"]) == 2
    assert "not available: 2.19-3.14; use one of: 2.18-3.11, 2.19-3.11" in capsys.readouterr().err


@pytest.mark.parametrize("late", imports.late_imports(), ids=lambda late: f"{late.file.name}-{late.function}")
def test_measured_imports_exist(late):
    assert all(find_spec(name) for name in late.names)
