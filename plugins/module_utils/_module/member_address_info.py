# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""member_address_info: from its parameters to its return values."""

from __future__ import annotations

import typing as t

from .._core.config.member_address import kept_address
from .._formats.x509 import NoCertificate, read_certificate
from .._operations.host.local_address import is_local
from .._operations.host.service import read_environment_file


def find_address(params: t.Mapping[str, t.Any]) -> str | None:
    """The address that the host's member keeps. Raises OSError and UnicodeError."""
    name = _first_alt_name(params["certificate"]) if params["certificate"] else ""
    return kept_address(params["urls"], read_environment_file(params["settings_file"]), name, is_local)


def _first_alt_name(path: str) -> str:
    try:
        with open(path, "rb") as file:
            return read_certificate(file.read()).first_alt_name
    except (FileNotFoundError, NoCertificate):
        return ""
