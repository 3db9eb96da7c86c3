# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd exits at startup, even for --version, on an architecture that it does not support, unless a variable names it.

See checkSupportArch in server/etcdmain/etcd.go.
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
    """The variable that this etcd version needs on the machine. Without a version, what any version would need."""
    name = next((name for pattern, name in _GO_NAMES.items() if re.fullmatch(pattern, machine)), machine)
    version = parse(release)
    is_supported = name in _ALWAYS_SUPPORTED or (name in _SUPPORTED_SINCE_3_5 and version and version[:2] >= (3, 5))
    return {} if is_supported else {UNSUPPORTED_ARCH: name}
