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
    """Probes the failed endpoints, and returns a more specific error for each URL that is a peer port."""
    # A peer port looks like a client port without the gateway, or like one that rejects the client certificate.
    urls = [url for url, error in failures.items() if error.code in _PROTOCOL_ERRORS]
    probes = in_parallel(urls, lambda url: pool.probe_peer_url(url, None, SHORT_TIMEOUT_SECONDS), SHORT_TIMEOUT_SECONDS)
    next_step = advise("Use the client port, by default 2379, in {}.", terms.option("endpoints"))
    return {
        url: EtcdError(errors.NOT_ETCD, f"{url} is a peer port, not a client port", url, next_step=next_step)
        for url, probe in probes.items()
        if probe.listener == PEER_PORT
    }


def combined_error(failures: dict[str, EtcdError]) -> EtcdError:
    """Returns the one error to report when all endpoints have failed. `failures` has their errors by URL."""
    token_errors = [error for error in failures.values() if error.lacks_token]
    if token_errors and not any(error.code in CLIENT_ERRORS for error in failures.values()):
        return token_errors[0]
    learner_urls = [url for url, error in failures.items() if error.code == errors.NOT_FOR_LEARNER]
    if learner_urls:
        return only_learners_error(learner_urls)
    ranked = sorted(failures.values(), key=_error_rank)
    main_error = ranked[0]
    if len(ranked) == 1:
        return main_error
    details = "; ".join(error.message for error in ranked)
    return EtcdError(
        main_error.code,
        f"none of the {len(ranked)} endpoints can be used: {details}",
        main_error.endpoint,
        main_error.server_message,
        next_step=main_error.next_step,
    )


def _error_rank(error: EtcdError) -> int:
    """Returns a sort key that puts the most informative errors first. A code without a priority ranks highest."""
    if error.code in _ERROR_PRIORITY:
        return _ERROR_PRIORITY.index(error.code)
    return 0


def only_learners_error(endpoints: t.Iterable[str]) -> EtcdError:
    urls = ", ".join(sorted(endpoints))
    message = f"only learners respond at {urls}, and a learner cannot list the members"
    return EtcdError(
        errors.SERVER_ERROR,
        message,
        urls,
        next_step=advise("Add a voting member's client URL to {}.", terms.option("endpoints")),
    )
