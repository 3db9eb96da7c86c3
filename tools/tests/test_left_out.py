# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary of tests that were skipped for a missing prerequisite."""

from __future__ import annotations

from tests.left_out import WIDTH, lines_on

NO_ENGINE = "no Docker engine at the local socket; start it (systemctl start docker)"
NO_RELEASE = "no etcd 3.4.23 on this machine; fetch it"


def test_skipped_tests_are_grouped_by_reason():
    assert lines_on(
        [
            (NO_ENGINE, "tests/integration/testbed_docker/test_lab.py::test_a[3.4]"),
            (NO_ENGINE, "tests/integration/testbed_docker/test_lab.py::test_a[3.5]"),
            (NO_RELEASE, "tests/integration/role/test_upgrade.py::test_c"),
            (NO_ENGINE, "tests/integration/testbed_docker/test_images.py::test_b"),
        ]
    ) == [NO_ENGINE, "    test_a, test_b", NO_RELEASE, "    test_c"]


def test_long_lists_are_wrapped():
    lines = lines_on((NO_ENGINE, f"file.py::test_number_{number}") for number in range(100))
    assert max(map(len, lines[1:])) <= WIDTH
    assert sum(line.count("test_number_") for line in lines) == 100
