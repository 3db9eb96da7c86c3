# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lock files satisfy their inputs, and have the newest ansible-core."""

from __future__ import annotations

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from packaging.version import Version

from tools.environment import BUNDLE, OLDEST, REQUIREMENTS
from tools.matrix import CORES

PYTHON = "{}.{}".format(*OLDEST)


def specifiers(path):
    """An option, such as the URL of a registry, is a parse error."""
    parsed = [
        Requirement(line) for line in path.read_text().splitlines() if line and not line.startswith(("#", "-e ."))
    ]
    markers = {"python_version": PYTHON, "python_full_version": f"{PYTHON}.0"}
    return {
        canonicalize_name(one.name): one.specifier for one in parsed if not one.marker or one.marker.evaluate(markers)
    }


def pins(path):
    return {name: pin.version for name, (pin,) in specifiers(path).items() if pin.operator == "=="}


@pytest.mark.parametrize("lock", [REQUIREMENTS, BUNDLE], ids=lambda path: path.name)
def test_every_requirement_is_pinned(lock):
    pinned, wanted = pins(lock), specifiers(lock.with_suffix(".in"))
    assert [name for name in wanted if name not in pinned or pinned[name] not in wanted[name]] == [], "run `make lock`"


def test_ansible_core_is_the_newest():
    supported = [core for core, pythons in CORES.items() if PYTHON in pythons]
    assert Version(pins(REQUIREMENTS)["ansible-core"]) >= Version(supported[-1])
