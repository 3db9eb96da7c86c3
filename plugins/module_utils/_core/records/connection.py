# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The connection to a cluster, as the role and the modules pass it to a function."""

from __future__ import annotations

import typing as t


class _Optional(t.TypedDict, total=False):
    transport: str
    ca_cert: str | None
    client_cert: str | None
    client_key: str | None
    validate_certs: bool
    username: str | None
    password: str | None
    previous_password: str | None
    root_password_file: str | None
    request_timeout: float
    # The members that have lost their vote according to the databases, which only the role can read.
    lost_vote_ids: list[str]


class ConnectionOptions(_Optional):
    """The connection options of the modules. Paths refer to files on the host that connects."""

    endpoints: list[str]
