# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts' `etcdctl` adds no variable for a setting that the caller gives, because etcdctl would exit."""

from __future__ import annotations

import pytest

from etcd_testbed.docker.etcdctl import is_given


@pytest.mark.parametrize(
    ("command", "environment", "expected"),
    [
        ("get a", {}, False),
        ("--key k.pem get a", {}, True),
        ("get a --key=k.pem", {}, True),
        ("get a", {"ETCDCTL_KEY": ""}, True),
        ("get a --keys-only", {}, False),
        ("put a -- --key", {}, False),
    ],
)
def test_a_setting_is_given_by_its_flag_or_its_variable(command, environment, expected):
    assert is_given("ETCDCTL_KEY", command.split(), environment) is expected
