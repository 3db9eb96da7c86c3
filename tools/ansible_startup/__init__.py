# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How Ansible starts in tests that run it often: with what it has done before (sitecustomize.py)."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest import mock

KEPT = "QUORUM_ETCD_KEPT_BY_ANSIBLE"
PARTS = ("archives", "modules", "templates")
FOLDERS = (Path(__file__).parent, Path(__file__).parents[2] / "tests/testbed/etcd_testbed/images/python")


@contextmanager
def kept_by_ansible() -> Iterator[None]:
    """What starts in here with this `environment` shares what it keeps. It is kept no longer: nobody notices later that
    the sources are others.
    """
    with tempfile.TemporaryDirectory(prefix="quorum-etcd-ansible-") as folder:
        for part in PARTS:
            Path(folder, part).mkdir()
        with mock.patch.dict(os.environ, {KEPT: folder}):
            yield


def environment() -> dict[str, str]:
    """What Ansible has to start with."""
    return {"PYTHONPATH": os.pathsep.join(filter(None, (*map(str, FOLDERS), os.environ.get("PYTHONPATH"))))}
