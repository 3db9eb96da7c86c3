# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cluster names with composed and decomposed accents."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import Overrides

COMPOSED, DECOMPOSED = "caf\u00e9", "cafe\u0301"


@pytest.mark.parametrize(
    ("name", "forget", "expected"),
    [(COMPOSED, DECOMPOSED, True), (DECOMPOSED, COMPOSED, True), (DECOMPOSED, "cafe", False), ("", "", False)],
)
def test_either_form_confirms_the_loss_of_the_data(name: str, forget: str, expected: bool) -> None:
    assert Overrides(cluster_name=name, forget=forget).confirms_loss is expected
