# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The argument with which a function connects to a cluster."""

from __future__ import annotations

import typing as t

from .._client.auth.password_file import root_login
from .._client.endpoint import Connection
from .._client.net.addresses import InvalidEndpoint

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions


def connection_of(options: ConnectionOptions) -> Connection:
    """Returns the connection that the options describe. Raises EtcdError and InvalidEndpoint."""
    fields: dict[str, t.Any] = {name: value for name, value in options.items() if value is not None}
    fields["endpoints"] = tuple(url.strip() for url in options["endpoints"] if url.strip())
    if not fields["endpoints"]:
        raise InvalidEndpoint("endpoints is empty: list at least one client URL, such as http://127.0.0.1:2379")
    password_file = fields.pop("root_password_file", None)
    if not options.get("username"):
        fields.update(root_login(password_file) if password_file else {"username": None, "password": None})
    fields["lost_vote_ids"] = tuple(int(member_id, 16) for member_id in options.get("lost_vote_ids", ()))
    return Connection(**fields)
