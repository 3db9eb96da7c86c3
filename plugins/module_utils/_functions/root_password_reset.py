# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets the root password with a certificate that is not stored."""

from __future__ import annotations

import typing as t

from .._client.endpoint import Connection
from .._client.net.tls_loading import as_file
from .._core.deploy.authentication import diff_text
from .._operations.admin.authentication import reset_root_password
from .._operations.cluster.endpoint_pool import EndpointPool
from .results import Outcome


def reset(
    *,
    endpoints: t.Sequence[str],
    ca_cert: str,
    identity: str,
    cluster_id: str,
    root_password: str,
    request_timeout: float = 5.0,
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> Outcome:
    """Sets root's password, and verifies it with a login. Raises ApplyFailed, Refused, EtcdError, InvalidEndpoint.

    endpoints: the members' own client URLs.
    identity: a certificate with the common name root and its key, as PEM text.
    cluster_id: the hexadecimal ID of the cluster. Any other cluster is refused.
    """
    with as_file(identity) as path:
        # The gateway rejects a common name, and the default transport then uses gRPC.
        connection = Connection(
            tuple(endpoints), ca_cert=ca_cert, client_cert=path, client_key=path, request_timeout=request_timeout
        )
        with EndpointPool(connection) as pool:
            outcome = reset_root_password(pool, root_password, cluster_id, wait_timeout, check_mode)
    diff = {"before": diff_text(outcome.before), "after": diff_text(outcome.after)}
    return {"changed": bool(outcome.plan.steps), "diff": diff}
