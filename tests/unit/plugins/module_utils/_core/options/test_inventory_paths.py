# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The directories that belong to an inventory."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.inventory_paths import inventory_paths


@pytest.mark.parametrize(
    ("directory", "sources", "variables", "files"),
    [
        ("/srv/inv", ["/srv/inv/hosts.yml"], "/srv/inv", "/srv/inv"),
        ("/srv/inv", ["/srv/inv"], "/srv/inv", "/srv"),
        ("/srv/inv", ["n1,", "/srv/inv/"], "/srv/inv", "/srv"),
        ("/srv/inv/prod", ["/srv/inv/prod", "/srv/inv"], "/srv/inv", "/srv"),
        ("/srv/inv2", ["/srv/inv", "/srv/inv2/hosts.yml"], "/srv/inv2", "/srv/inv2"),
    ],
)
def test_only_existing_cas_are_inside_an_inventory_directory(directory, sources, variables, files):
    expected = {"variables": variables, "files": files, "ca": f"{files}/etcd-ca/orders"}
    assert inventory_paths(directory, sources, "orders", lambda _: False) == expected
    inside = f"{directory}/etcd-ca/orders"
    assert inventory_paths(directory, sources, "orders", inside.__eq__) == {**expected, "ca": inside}
