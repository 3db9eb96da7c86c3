# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The leases that this process holds, and what it has to undo on each host if the run fails.

They are files in Ansible's temporary directory for the process, because a task that fails registers no state, and
Ansible may continue on one host only.
"""

from __future__ import annotations

import json
import os
import time
import typing as t
from pathlib import Path
from urllib.parse import quote, unquote

from ansible import constants, context

from ..module_utils._core.deploy.run_lease import Holder
from ..module_utils._core.records.hosts import FlushPaths
from ..module_utils._operations.host.atomic import replace_file
from ..module_utils._operations.lease.controller import current_run
from ._compat import play_of


class Held(t.NamedTuple):
    """A lease that this run holds on one host, and what the run must clean up there when it releases the lease."""

    service: str
    directory: str
    ttl: float
    wait_timeout: float
    # The run that held the lease before.
    previous_run: str
    # The controller's uptime at the last renewal, in seconds.
    renewed_at: float | None
    # Whether the cleanup must start the units that have stopped with etcd's unit.
    has_unit: bool
    # The file that tracks a change to the member's files, which the cleanup must end.
    change_record: str = ""
    # The directory that the cleanup must delete.
    staging_dir: str = ""
    # A step on this host has failed the run.
    has_failed: bool = False
    # What to flush to disk when the lease is released.
    flush: FlushPaths | None = None
    # Whether a failure to flush fails the run.
    requires_flush: bool = True
    # The run's copy of the snapshot to restore, which the cleanup must delete until staging has begun.
    unused_snapshot: str = ""


def this_run(task: t.Any) -> Holder:
    """Returns the playbook run that the task belongs to, as the holder of a lease."""
    playbook = ", ".join(map(str, context.CLIARGS.get("args") or ())) or "a playbook"
    # The parent of a worker is the process that runs the playbook, from the first play to the last.
    return current_run(os.getppid(), playbook, str(play_of(task).get_name()), str(constants.DEFAULT_LOCAL_TMP))


def _directory() -> Path:
    return Path(constants.DEFAULT_LOCAL_TMP, "quorum-etcd-leases")


def _file(host: str) -> Path:
    return _directory() / f"{quote(host, safe='')}.json"


def hosts() -> list[str]:
    """Returns the hosts on which this run holds a lease."""
    return sorted(unquote(path.stem) for path in _directory().glob("*.json"))


def find(host: str) -> Held | None:
    """Returns the lease that this run holds on the host, if any."""
    if not _file(host).exists():
        return None
    return Held(*json.loads(_file(host).read_text()))


def store(host: str, held: Held) -> None:
    """Records on the controller that this run holds the lease on the host."""
    _directory().mkdir(exist_ok=True)
    replace_file(str(_file(host)), json.dumps(held), 0o600, f".{os.getpid()}.new")


def update(host: str, **fields: t.Any) -> None:
    """Changes fields in the record of the host's lease. Does nothing if the run holds no lease there."""
    held = find(host)
    if held:
        store(host, held._replace(**fields))


def forget(host: str) -> None:
    """Deletes the controller's record of the host's lease, without releasing the lease."""
    _file(host).unlink(missing_ok=True)


def uptime() -> float | None:
    """Returns the seconds since the controller has booted, including suspend, or None without such a clock."""
    clock = getattr(time, "CLOCK_BOOTTIME", None)
    return None if clock is None else time.clock_gettime(clock)
