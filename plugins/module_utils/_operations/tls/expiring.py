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
    from ..._core.tls.expiry import ExpiringCertificate


def expiring_certificates(connection: Connection, cluster: Cluster, within_days: float) -> list[ExpiringCertificate]:
    """Returns the certificates that expire within `within_days`, among the connection's and those that members serve.

    A `within_days` of 0 disables the check.
    """
    urls = []
    for member in cluster.members:
        if cluster.status_of(member.member_id):
            urls += [(member.label, url) for url in member.client_urls if url.startswith("https:")]
    if not within_days or not (urls or connection.ca_cert):
        return []
    # Imported lazily: most tasks use no TLS or do not check expiry.
    from ..host.file_facts import expiring_in_file  # pylint: disable=import-outside-toplevel
    from .served_certificate import expiring_at  # pylint: disable=import-outside-toplevel

    now = time.time()
    client_cert = connection.client_cert or ""
    client_key = connection.client_key or ""
    certificates = []
    for path in (connection.ca_cert, client_cert):
        if path:
            certificates += expiring_in_file("this host", path, within_days, now)
    for name, url in urls:
        certificates += expiring_at(name, url, within_days, now, client_cert, client_key, connection.request_timeout)
    return certificates
