# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the error to report when no endpoint is usable."""

from __future__ import annotations

import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.parallel import in_parallel
from ..._core.refusals import terms
from ..._core.refusals.advice import advise
from ..._core.state.model import PEER_PORT
from .endpoint_pool import SHORT_TIMEOUT_SECONDS, EndpointPool

# If all endpoints fail, the most informative error code is reported.
_ERROR_PRIORITY = (
    errors.AUTH_FAILED,
    errors.AUTH_REQUIRED,
    errors.PERMISSION_DENIED,
    errors.TRANSPORT_UNAVAILABLE,
    errors.TLS_ERROR,
    errors.NOT_ETCD,
    errors.SERVER_ERROR,
    errors.TIMEOUT,
    errors.CONNECTION_REFUSED,
)

# Client-side problems, which do not indicate whether the cluster has quorum.
CLIENT_ERRORS = (errors.AUTH_FAILED, errors.AUTH_REQUIRED, errors.PERMISSION_DENIED, errors.TRANSPORT_UNAVAILABLE)

_PROTOCOL_ERRORS = (errors.TRANSPORT_UNAVAILABLE, errors.NOT_ETCD, errors.TLS_ERROR)


def peer_port_errors(pool: EndpointPool, failures: dict[str, EtcdError]) -> dict[str, EtcdError]:
    """A peer port looks like a client port without the gateway, or like one that rejects the client certificate."""
    urls = [url for url, error in failures.items() if error.code in _PROTOCOL_ERRORS]
    found = in_parallel(urls, lambda url: pool.probe_peer_url(url, None, SHORT_TIMEOUT_SECONDS), SHORT_TIMEOUT_SECONDS)
    next_step = advise("Use the client port, by default 2379, in {}.", terms.option("endpoints"))
    return {
        url: EtcdError(errors.NOT_ETCD, f"{url} is a peer port, not a client port", url, next_step=next_step)
        for url, probe in found.items()
        if probe.listener == PEER_PORT
    }


def combined_error(failures: dict[str, EtcdError]) -> EtcdError:
    without_token = next((error for error in failures.values() if error.lacks_token), None)
    if without_token is not None and not any(error.code in CLIENT_ERRORS for error in failures.values()):
        return without_token
    learners = [url for url, error in failures.items() if error.code == errors.NOT_FOR_LEARNER]
    if learners:
        return only_learners_error(learners)
    ranked = sorted(
        failures.values(), key=lambda error: _ERROR_PRIORITY.index(error.code) if error.code in _ERROR_PRIORITY else 0
    )
    if len(ranked) == 1:
        return ranked[0]
    details = "; ".join(error.message for error in ranked)
    return EtcdError(
        ranked[0].code,
        f"none of the {len(ranked)} endpoints can be used: {details}",
        ranked[0].endpoint,
        ranked[0].server_message,
        next_step=ranked[0].next_step,
    )


def only_learners_error(endpoints: t.Iterable[str]) -> EtcdError:
    urls = ", ".join(sorted(endpoints))
    why = f"only learners respond at {urls}, and a learner cannot list the members"
    return EtcdError(
        errors.SERVER_ERROR,
        why,
        urls,
        next_step=advise("Add a voting member's client URL to {}.", terms.option("endpoints")),
    )
