# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real clusters in pytest: ``@pytest.mark.etcd(size=3, dead=1)`` and the fixture ``etcd_cluster``."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Generator, Iterator
from typing import IO

import pytest

from .backend import BackendAbsent, BackendUnavailable
from .cluster import Cluster
from .logs import shown_live
from .releases import ReleaseMissing

LINES_OF_LOG = 60
MARK = "etcd(size=3, dead=0, ...): configures the etcd_cluster fixture; takes the arguments of etcd_testbed.Cluster"
_CLUSTER = pytest.StashKey[Cluster]()
_TERMINAL = pytest.StashKey[IO[str]]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.getgroup("etcd", "real etcd clusters").addoption(
        "--etcd-logs",
        choices=("failed", "live"),
        default="failed",
        help="show the member logs of etcd_cluster after a failed test (default), or live",
    )


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", MARK)
    if config.getoption("--etcd-logs") == "live":
        # Duplicate stderr, which pytest captures during tests.
        config.stash[_TERMINAL] = os.fdopen(os.dup(2), "w", buffering=1)


def pytest_unconfigure(config: pytest.Config) -> None:
    if terminal := config.stash.get(_TERMINAL, None):
        terminal.close()


@pytest.fixture
def etcd_cluster(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """Provides a dedicated etcd cluster, in the state that the ``etcd`` mark specifies."""
    state: dict[str, object] = {}
    for mark in request.node.iter_markers("etcd"):
        if mark.args:
            raise pytest.UsageError(f"the etcd mark takes only keyword arguments, such as size=5, but got {mark.args}")
        state = {**mark.kwargs, **state}
    cluster = Cluster(**state)  # type: ignore[arg-type]
    with _logs_shown(cluster, request.config.stash.get(_TERMINAL, None)), cluster:
        request.node.stash[_CLUSTER] = cluster
        yield cluster


@contextlib.contextmanager
def _logs_shown(cluster: Cluster, terminal: IO[str] | None) -> Iterator[None]:
    """Prints the members' logs to the terminal, if one is given, until the context exits."""
    if terminal is None:
        yield
        return
    # End the line on which pytest printed the test name.
    print(file=terminal)
    with shown_live(
        lambda: {member.name: member.log for member in cluster.members}, lambda line: print(line, file=terminal)
    ):
        yield


@contextlib.contextmanager
def _skip_if_unavailable() -> Iterator[None]:
    """Skips the test, or fails it in CI, if an etcd release or the Docker engine is missing."""
    try:
        yield
    except (ReleaseMissing, BackendAbsent) as missing:
        if os.environ.get("CI"):
            pytest.fail(str(missing), pytrace=False)
        pytest.skip(str(missing))
    except BackendUnavailable as broken:
        pytest.fail(str(broken), pytrace=False)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item: pytest.Item) -> Generator[None, None, None]:
    with _skip_if_unavailable():
        yield


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, None, None]:
    with _skip_if_unavailable():
        yield


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    cluster = item.stash.get(_CLUSTER, None)
    if report.failed and report.when == "call" and cluster is not None:
        for name, tail in cluster.log_tails(LINES_OF_LOG).items():
            report.sections.append((f"log of {name}, etcd {cluster.version}", tail))
    return report
