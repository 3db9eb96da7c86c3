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
from ..module_utils._operations.host.atomic import replace_file
from ..module_utils._operations.lease.controller import current_run
from ._compat import play_of


class Held(t.NamedTuple):
    service: str
    directory: str
    ttl: float
    wait_timeout: float
    # The run that held the lease before.
    previous_run: str
    renewed_at: float | None
    has_unit: bool
    change_record: str = ""
    staging_dir: str = ""
    # A step on this host has failed the run.
    has_failed: bool = False
    # The option `flush` of the release.
    flush: dict[str, list[str]] | None = None
    # The run fails if that flush does.
    requires_flush: bool = True


def this_run(task: t.Any) -> Holder:
    """The run of a task, as the holder of a lease."""
    playbook = ", ".join(map(str, context.CLIARGS.get("args") or ())) or "a playbook"
    # The parent of a worker is the process that runs the playbook, from the first play to the last.
    return current_run(os.getppid(), playbook, str(play_of(task).get_name()), str(constants.DEFAULT_LOCAL_TMP))


def _directory() -> Path:
    return Path(constants.DEFAULT_LOCAL_TMP, "quorum-etcd-leases")


def _file(host: str) -> Path:
    return _directory() / f"{quote(host, safe='')}.json"


def hosts() -> list[str]:
    return sorted(unquote(path.stem) for path in _directory().glob("*.json"))


def find(host: str) -> Held | None:
    return Held(*json.loads(_file(host).read_text())) if _file(host).exists() else None


def store(host: str, held: Held) -> None:
    _directory().mkdir(exist_ok=True)
    replace_file(str(_file(host)), json.dumps(held), 0o600, f".{os.getpid()}.new")


def update(host: str, **fields: t.Any) -> None:
    """Does nothing in a run without a lease."""
    held = find(host)
    if held:
        store(host, held._replace(**fields))


def forget(host: str) -> None:
    _file(host).unlink(missing_ok=True)


def uptime() -> float | None:
    """Controller uptime, including suspend; None if unavailable."""
    clock = getattr(time, "CLOCK_BOOTTIME", None)
    return None if clock is None else time.clock_gettime(clock)
