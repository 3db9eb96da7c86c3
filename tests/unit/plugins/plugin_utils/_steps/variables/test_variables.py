# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every role variable reaches the functions, modules and files that table.py lists."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.variables import VARIABLES

from tests.unit.plugins.plugin_utils._steps.variables.table import REASONS, ROWS


def test_every_variable_has_either_a_row_or_a_reason():
    assert sorted([*ROWS, *REASONS]) == sorted(variable.name for variable in VARIABLES.values())


@pytest.mark.parametrize("name", ROWS)
def test_variable_reaches_its_receivers(name):
    value, *expectations = ROWS[name]
    assert expectations
    for receiver, path, expected in expectations:
        assert receiver.receive(path, {name: value}) == expected, f"{receiver.step}: {path}"
        assert receiver.receive(path, {}) != expected, f"{receiver.step}: {path} is the same without the variable"
