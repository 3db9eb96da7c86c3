# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings and conflicts of the role's deprecated names."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import deprecated_names, validation


@pytest.mark.parametrize(("old", "new"), deprecated_names.RENAMED.items())
@pytest.mark.parametrize(("value", "problems"), [(True, 0), ("true", 0), ("Yes", 0), (False, 1), ("false", 1)])
def test_a_deprecated_variable_warns_and_must_agree_with_its_replacement(old, new, value, problems):
    (warning,) = deprecated_names.deprecations({old: value, new: True})
    assert new in warning
    assert len(validation.problems({old: value, new: True})) == problems


@pytest.mark.parametrize(("entry_point", "warnings"), [("preview", 1), ("", 0)])
def test_only_a_deprecated_entry_point_warns(entry_point, warnings):
    options = {deprecated_names.ENTRY_POINT: entry_point, "etcd_cluster_rotate_ca": True}
    assert len(deprecated_names.deprecations(options)) == warnings
