# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Speeds up repeated Ansible runs in tests with a shared cache (see sitecustomize.py)."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest import mock

CACHE_VARIABLE = "QUORUM_ETCD_KEPT_BY_ANSIBLE"
SUBDIRECTORIES = ("archives", "modules")
ROOT = Path(__file__).parents[2]
PYTHON_PATH = (Path(__file__).parent, ROOT / "tests/testbed/etcd_testbed/images/python")


@contextmanager
def shared_cache() -> Iterator[None]:
    """Shares one cache between all processes started in this block with `environment()`.

    The cache is deleted afterwards, because it does not detect source changes.
    """
    with tempfile.TemporaryDirectory(prefix="quorum-etcd-ansible-") as directory:
        for part in SUBDIRECTORIES:
            Path(directory, part).mkdir()
        with mock.patch.dict(os.environ, {CACHE_VARIABLE: directory}):
            yield


def environment() -> dict[str, str]:
    """The environment variables that load sitecustomize.py into Ansible."""
    return {
        "PYTHONPATH": os.pathsep.join(filter(None, (*map(str, PYTHON_PATH), os.environ.get("PYTHONPATH")))),
        # The collection's bytecode cache would otherwise be in each test's own ANSIBLE_HOME.
        "PYTHONPYCACHEPREFIX": str(ROOT / ".cache" / "bytecode"),
        # Ansible's default, without compression.
        "ANSIBLE_SSH_ARGS": "-o ControlMaster=auto -o ControlPersist=60s",
    }
