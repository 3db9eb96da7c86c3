# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lock files satisfy their inputs, and give each Python its newest ansible-core."""

from __future__ import annotations

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from packaging.version import Version

from tools.environment import BUNDLE, REQUIREMENTS
from tools.matrix import CORES

pytestmark = pytest.mark.parametrize("python", ["3.11", "3.12", "3.13", "3.14"])


def specifiers(path, python):
    """An option, such as the URL of a registry, is a parse error."""
    parsed = [
        Requirement(line) for line in path.read_text().splitlines() if line and not line.startswith(("#", "-e ."))
    ]
    markers = {"python_version": python, "python_full_version": f"{python}.0"}
    return {
        canonicalize_name(one.name): one.specifier for one in parsed if not one.marker or one.marker.evaluate(markers)
    }


def pins(path, python):
    return {name: pin.version for name, (pin,) in specifiers(path, python).items() if pin.operator == "=="}


@pytest.mark.parametrize("lock", [REQUIREMENTS, BUNDLE], ids=lambda path: path.name)
def test_every_requirement_is_pinned(lock, python):
    pinned, wanted = pins(lock, python), specifiers(lock.with_suffix(".in"), python)
    assert [name for name in wanted if name not in pinned or pinned[name] not in wanted[name]] == [], "run `make lock`"


def test_python_gets_its_newest_ansible_core(python):
    supported = [core for core, pythons in CORES.items() if python in pythons]
    assert Version(pins(REQUIREMENTS, python)["ansible-core"]) >= Version(supported[-1])
