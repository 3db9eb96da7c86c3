# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What all tests here share. Clusters come from the test bed's own plugin: the mark ``etcd`` and the fixture
``etcd_cluster``.
"""

from __future__ import annotations

import gc
import os
import re
import signal
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

import hypothesis
import pytest

from tools import ansible_warnings

MARKS = (
    "differs(DIFFERENCE, ...): what etcd answers depends on its release; rows of tests.support.differences",
    "expensive: an integration test that needs tens of seconds of CPU time; only `make test-all` runs it",
    "follows(CODE, ..., foreign=False): causes these refusals or errors, does what they say, and succeeds",
    "option(NAME, ...): takes these module options to their effect; see test_option_coverage.py",
    "sampled(PARAMETER): `make integration` runs each case with only some values of this parameter",
    "several_releases: starts etcd releases that its marks and parameters do not name",
    "slow: takes seconds, for a wait, a program or many cases; runs in `make test PART=rest`, not in `make quick`",
)
SET_OF_STRINGS = re.compile(r"\{'[^']*', '")


def pytest_configure(config: pytest.Config) -> None:
    # Collecting the tests creates millions of long-lived objects.
    gc.set_threshold(50_000)
    for mark in MARKS:
        config.addinivalue_line("markers", mark)
    hypothesis.settings.register_profile(
        "collection",
        max_examples=int(os.environ.get("CORE_EXAMPLES", "50")),
        # Every run uses the same examples, unless --hypothesis-seed selects others.
        derandomize=config.getoption("--hypothesis-seed") is None,
        database=None,
        print_blob=True,
        # Both depend on the speed of the machine.
        deadline=None,
        suppress_health_check=[hypothesis.HealthCheck.too_slow],
    )
    hypothesis.settings.load_profile("collection")
    # A script that starts the tests in the background has them ignore it, and what they start inherits that.
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_itemcollected(item: pytest.Item) -> None:
    """Rejects an ID that contains a set. Its order differs between processes, and pytest-xdist then runs no test."""
    if SET_OF_STRINGS.search(item.name):
        raise pytest.UsageError(f"{item.nodeid}: the ID contains a set; use a list instead")


def pytest_collection_finish() -> None:
    """Excludes the collected tests from garbage collection, which would scan them again and again."""
    gc.freeze()


@pytest.fixture(scope="session", autouse=True)
def ansible_log(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """The log file of every Ansible process that this pytest process starts."""
    log = tmp_path_factory.mktemp("ansible-log") / "ansible.log"
    with mock.patch.dict(os.environ, ansible_warnings.logging_to(log)):
        yield log


@pytest.fixture(autouse=True)
def _fail_on_ansible_warnings(ansible_log: Path) -> Iterator[None]:
    yield
    if warnings := ansible_warnings.take(ansible_log):
        pytest.fail("\n".join(warnings), pytrace=False)


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_auto_num_workers() -> int:
    """Most of what the tests on real clusters take is waiting."""
    return 3 * (os.cpu_count() or 1)
