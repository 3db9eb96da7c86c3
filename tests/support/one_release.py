# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pytest plugin that deselects the tests that need an etcd release other than ETCD_TEST_RELEASE."""

from __future__ import annotations

import os

import pytest

from tests.support.differences import CHOICE


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    release = os.environ[CHOICE]
    config.hook.pytest_deselected(items=[item for item in items if not runs_on(item, release)])
    items[:] = [item for item in items if runs_on(item, release)]


def runs_on(item: pytest.Item, release: str) -> bool:
    """Returns whether the marks and parameters of a test name no other release."""
    if item.get_closest_marker("several_releases"):
        return False
    named = [mark.kwargs.get("version") for mark in item.iter_markers("etcd")]
    if callspec := getattr(item, "callspec", None):
        named += [callspec.params.get(name) for name in ("version", "release")]
    return all(version is None or release == version or release.startswith(f"{version}.") for version in named)
