# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operation failures. A separate module, so that reporting one does not require importing the operations."""

from __future__ import annotations

import typing as t

from ..._core.refusals.refused import Refused as Refused  # noqa: PLC0414  # pylint: disable=useless-import-alias

if t.TYPE_CHECKING:
    from ..._client.errors import EtcdError
    from ..._core.state.model import Cluster
    from ..._core.state.steps import Step


class Wait(t.NamedTuple):
    """A period spent waiting for a refusal to clear: the refusal's code, its latest message and the duration."""

    code: str
    message: str
    seconds: float


class DefragResult(t.NamedTuple):
    """A member's database size in bytes before and after defragmentation, and the duration."""

    member_id: int
    name: str
    before: int
    after: int
    seconds: float


class ApplyFailed(Exception):
    """A change to the cluster failed or was refused before it was complete. The steps in `done` are not rolled back."""

    def __init__(
        self,
        cause: Refused | EtcdError,
        done: tuple[Step, ...],
        waits: tuple[Wait, ...],
        cluster: Cluster | None,
        freed: tuple[DefragResult, ...] = (),
    ) -> None:
        super().__init__(str(cause))
        self.cause = cause
        self.done = done
        self.waits = waits
        self.cluster = cluster
        self.freed = freed
