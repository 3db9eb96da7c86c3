# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds expiring certificates among those needed to connect to a cluster."""

from __future__ import annotations

import time
import typing as t

if t.TYPE_CHECKING:
    from ..._client.endpoint import Connection
    from ..._core.state.model import Cluster
    from ..._core.tls.expiry import Expiring


def expiring_certificates(connection: Connection, cluster: Cluster, within_days: float) -> list[Expiring]:
    """Checks the connection's own certificates and those that the members serve. `within_days` 0 disables the check."""
    urls = [
        (member.label, url)
        for member in cluster.members
        if cluster.status_of(member.member_id)
        for url in member.client_urls
        if url.startswith("https:")
    ]
    if not within_days or not (urls or connection.ca_cert):
        return []
    # Imported lazily: most tasks use no TLS or do not check expiry.
    from ..host.file_facts import expiring  # pylint: disable=import-outside-toplevel
    from .served_certificate import expiring_at  # pylint: disable=import-outside-toplevel

    now = time.time()
    identity = (connection.client_cert or "", connection.client_key or "", connection.request_timeout)
    files = [path for path in (connection.ca_cert, connection.client_cert) if path]
    return [
        *(one for path in files for one in expiring("this host", path, within_days, now)),
        *(one for name, url in urls for one in expiring_at(name, url, within_days, now, *identity)),
    ]
