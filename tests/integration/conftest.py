# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shared by the tests on real clusters. `--quick` selects one case of each fast test."""

from __future__ import annotations

import syslog
from pathlib import Path

import pytest

from etcd_testbed.docker.engine import connect
from tests.integration.modules import driver
from tests.support.differences import default_release
from tests.support.documentation import errors_of_result

HERE = Path(__file__).parent
NOT_QUICK = (
    "ci_jobs",
    "demo",
    "docs",
    "every_playbook",
    "life_cycles",
    "playbooks",
    "power_loss",
    "real_clients",
    "recording",
    "robustness",
    "testbed",
    "testbed_docker",
)
"""Folders that `make quick` leaves out: what is not the collection itself, runs whole playbooks, or needs root."""


def pytest_configure() -> None:
    driver.RESULT_CHECKS.append(errors_of_result)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--quick",
        action="store_true",
        help="each promise of the collection once, on the newest etcd here, without long waits",
    )
    parser.addoption("--not-quick", action="store_true", help="exactly the tests that --quick leaves out")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    is_listed = collection_path.parent == HERE and collection_path.name in NOT_QUICK
    return True if config.getoption("--quick") and is_listed else None


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if not (config.getoption("--quick") or config.getoption("--not-quick")):
        return
    seen: set[str] = set()
    quick = {item for item in items if is_quick(item) and is_first_of_its_function(item, seen)}
    selected = quick if config.getoption("--quick") else set(items) - quick
    config.hook.pytest_deselected(items=[item for item in items if item not in selected])
    items[:] = [item for item in items if item in selected]


def is_quick(item: pytest.Item) -> bool:
    """Whether a test is one of `make quick`."""
    if HERE not in item.path.parents:
        return True
    if item.get_closest_marker("slow") or item.path.relative_to(HERE).parts[0] in NOT_QUICK:
        return False
    parameters = getattr(item, "callspec", None)
    return parameters is None or parameters.params.get("version", default_release()) in (None, default_release())


def is_first_of_its_function(item: pytest.Item, seen: set[str]) -> bool:
    """Whether this is the first case of its test: a promise is proven by one, and the others tell how far it goes."""
    function = item.nodeid.partition("[")[0]
    is_first = function not in seen
    seen.add(function)
    return is_first or HERE not in item.path.parents


@pytest.fixture
def log_of_the_host(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """What modules write to syslog. Ansible has each of them log its arguments."""
    logged: list[str] = []
    monkeypatch.setattr(syslog, "syslog", lambda _priority, message: logged.append(message))
    return logged


@pytest.fixture
def engine():
    """The Docker engine of this machine."""
    return connect()
