# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guards for a function that changes a member's files: the playbook run's lease, and a lock on the change."""

from __future__ import annotations

import contextlib
import typing as t

from .._core.deploy.run_lease import check_still_held
from .._core.refusals.file_errors import file_step
from .._core.refusals.refusal import Refusal
from .._operations.cluster.exceptions import Refused
from .._operations.host.host_files import HostFileProblem
from .._operations.lease import lease_file
from .._operations.service.staged_files import Change, open_change
from .results import Failed

# A call holds the lock while it waits for the start and the health of a member, and again after a rollback.
_WAITS_PER_CALL = 4


class ChangeAccess(t.TypedDict):
    """The change to a member's files that a function opens."""

    # The file that records the change while it is in progress.
    record: str
    service: str
    # The run that must still hold the host's lease; empty for none.
    run_id: str
    # Seconds to wait for each start of etcd.
    wait_timeout: float


@contextlib.contextmanager
def opened_change(access: ChangeAccess) -> t.Iterator[Change]:
    """Yields the locked change, if the run still holds the lease. Raises Failed, Refused."""
    with locked_change(access["record"], access["service"], access["wait_timeout"]) as change:
        if access["run_id"]:
            require_lease(access["service"], access["run_id"])
        yield change


@contextlib.contextmanager
def locked_change(record: str, service: str, wait_timeout: float) -> t.Iterator[Change]:
    """Yields the change to a member's files that the file `record` tracks, while holding its lock.

    Raises Failed for a file error, also for one in the block.
    """
    try:
        with open_change(record, service, _WAITS_PER_CALL * wait_timeout) as change:
            yield change
    except HostFileProblem as problem:
        raise Failed(f"{problem}.") from problem
    except OSError as error:
        raise Failed(f"{error.filename or record}: {error.strerror}. {file_step(error)}") from error


def require_lease(unit: str, run_id: str) -> None:
    """Raises Refused unless this playbook run still holds the host's run lease for the unit.

    The run that started this call may have been killed while it waited, and another may have taken over.
    """
    refusal = lease_file.update_lease(
        lease_file.DIRECTORY, unit, lambda lease, _now: check_still_held(lease, run_id), check=True
    )
    if isinstance(refusal, Refusal):
        raise Refused(refusal)
