# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment that etcd needs on a CPU architecture that it does not officially support.

Unless a variable names the architecture, etcd exits at startup, even for --version. See checkSupportArch in
server/etcdmain/etcd.go.
"""

from __future__ import annotations

import re

from ..state.versions import parse

UNSUPPORTED_ARCH = "ETCD_UNSUPPORTED_ARCH"
# Go's names, by a pattern for the output of `uname -m`. Other names are the same.
_GO_NAMES = {"x86_64": "amd64", "aarch64": "arm64", "armv.*": "arm", "i.86": "386", "loongarch64": "loong64"}
_ALWAYS_SUPPORTED = ("", "amd64", "ppc64le")
_SUPPORTED_SINCE_3_5 = ("arm64", "s390x")


def architecture_environment(machine: str, release: str = "") -> dict[str, str]:
    """Returns ETCD_UNSUPPORTED_ARCH if this etcd version needs it on `machine` (`uname -m`); otherwise no variable.

    Without a version, the variable is returned if any version would need it.
    """
    architecture = go_architecture(machine)
    version = parse(release)
    if architecture in _ALWAYS_SUPPORTED:
        return {}
    if architecture in _SUPPORTED_SINCE_3_5 and version and version[:2] >= (3, 5):
        return {}
    return {UNSUPPORTED_ARCH: architecture}


def go_architecture(machine: str) -> str:
    """Converts the output of `uname -m` to Go's name for the architecture."""
    for pattern, name in _GO_NAMES.items():
        if re.fullmatch(pattern, machine):
            return name
    return machine
