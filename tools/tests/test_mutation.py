# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No test tier runs `make mutation`, so this keeps its faults in step with the source."""

from __future__ import annotations

import pytest

from tools.environment import ROOT
from tools.mutation import planting
from tools.mutation.faults import FAULTS


@pytest.mark.parametrize("fault", FAULTS, ids=lambda fault: fault.name)
def test_each_fault_applies(fault):
    compile(planting.mutate(fault, (ROOT / fault.file).read_text(encoding="utf-8")), fault.file, "exec")
    assert planting.part_of(fault).stages
