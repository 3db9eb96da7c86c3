# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the host's etcd packages and their holds."""

from __future__ import annotations

import typing as t

from .._operations.host.packages import InstalledPackages, installed_packages
from .results import Outcome


class Packages(Outcome, InstalledPackages):
    """The result of `describe_packages`."""


def describe_packages(*, packages: list[str], program: str) -> Packages:
    """Returns the installed packages that the entries of etcd_cluster_packages and the etcd binary belong to."""
    return t.cast(Packages, installed_packages(packages, program, may_download=True))
