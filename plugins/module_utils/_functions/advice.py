# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reviews the advice of a refused operation, with the cluster as that operation has last observed it."""

from __future__ import annotations

import contextlib
import typing as t

from .._operations.cluster.exceptions import ApplyFailed, Refused


@contextlib.contextmanager
def possible_advice(accept: t.Iterable[str] = (), own_action: str = "") -> t.Iterator[None]:
    """Applies `with_possible_advice` to the refusal with which the enclosed operation fails, if any."""
    try:
        yield
    except ApplyFailed as stop:
        if isinstance(stop.cause, Refused) and stop.cluster:
            # Imported lazily: it imports the planners of several modules.
            from .._core.health.advised_tasks import with_possible_advice  # pylint: disable=import-outside-toplevel

            stop.cause.refusal = with_possible_advice(stop.cluster, stop.cause.refusal, accept, own_action)
        raise
