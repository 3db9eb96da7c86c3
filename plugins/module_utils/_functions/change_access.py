# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guards for a module that changes a member's files: the playbook run's lease, and a lock on the change."""

from __future__ import annotations

import contextlib
import typing as t

from .._core.deploy.run_lease import check_still_held
from .._core.refusals.refusal import Refusal
from .._operations.cluster.exceptions import Refused
from .._operations.host.host_files import HostFileProblem
from .._operations.lease import lease_file
from .._operations.service.staged_files import Change, open_change

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

# A task holds the lock while it waits for the start and the health of a member, and again after a rollback.
_WAITS_PER_TASK = 4


@contextlib.contextmanager
def locked_change(module: AnsibleModule, record: str) -> t.Iterator[Change]:
    """Yields the change to a member's files that the file `record` tracks, while holding its lock.

    A file error fails the module.
    """
    try:
        with open_change(record, module.params["service"], _WAITS_PER_TASK * module.params["wait_timeout"]) as change:
            yield change
    except HostFileProblem as problem:
        module.fail_json(msg=f"{problem}.")
    except OSError as error:
        module.fail_json(msg=f"{error.filename or record}: {error.strerror}. Correct that, then run this again.")


def require_lease(module: AnsibleModule, unit: str) -> None:
    """Raises Refused unless this playbook run still holds the host's run lease for the unit.

    The run that started this task may have been killed while it waited, and another may have taken over.
    """
    try:
        refusal = lease_file.update_lease(
            lease_file.DIRECTORY, unit, lambda lease, _now: check_still_held(lease, module.params["run_id"]), check=True
        )
    except lease_file.LeaseProblem as problem:
        module.fail_json(msg=f"{problem}.")
    if isinstance(refusal, Refusal):
        raise Refused(refusal)
