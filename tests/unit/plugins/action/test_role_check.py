# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The deprecated action role_check keeps the choices with which it was released."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.action.role_check import ARGUMENTS


def test_the_names_of_the_checks_are_the_released_ones():
    assert ARGUMENTS["name"]["choices"] == [
        "adoptable_group",
        "client_preflight",
        "monitoring_targets",
        "plan_scope",
        "reachable_hosts",
        "tls_options",
    ]
