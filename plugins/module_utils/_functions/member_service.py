# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controls the systemd unit or static pod of a member or a Kubernetes API server, without querying the cluster.

A `manifest` selects a static pod instead of the unit `service`. `data_dir` identifies the pod's etcd process; without
it, the pod is an API server. `manifest_copies` are the pod's other manifests. Member and cluster IDs are hexadecimal.
"""

from __future__ import annotations

import contextlib
import typing as t

from .._client.errors import RESTART_FAILED, EtcdError
from .._core.refusals.file_errors import file_step
from .._core.refusals.refusal import PATH_UNUSABLE, Refusal
from .._operations.cluster.exceptions import Refused
from .._operations.data.rejoin import Rejoin
from .._operations.host.atomic import flush, replace_file
from .._operations.host.programs import run_in_task
from .._operations.host.restart_loop import settled
from .._operations.host.service import Service, find_service
from .._operations.restore.paths import resolve_layout
from .._operations.restore.swap import require_stopped, staged_database, swap
from .._operations.service import dependents
from .._operations.service.supervisor import supervisor_of
from .._operations.service.unit_control import change_links, systemctl
from .results import Outcome

if t.TYPE_CHECKING:
    from .._core.records.desired import FileData


class ActivationResult(Outcome):
    # The new paths of the old data.
    kept: list[str]


def start(
    *,
    service: str = "etcd",
    manifest: str = "",
    data_dir: str = "",
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> Outcome:
    """Starts the unit or static pod. Raises EtcdError.

    It does not wait until a member is ready, because that depends on the other members.
    """
    name = manifest or service
    supervisor = supervisor_of(run_in_task, service, manifest, data_dir)
    found = settled(supervisor.find)
    changed = not found.pid or (bool(manifest) and not found.is_enabled)
    if changed and not check_mode:
        with _controlling(name):
            supervisor.start(wait_timeout)
    return _transition(name, found, "started", changed)


def stop(
    *,
    service: str = "etcd",
    manifest: str = "",
    manifest_copies: t.Sequence[str] = (),
    data_dir: str = "",
    kill: bool = False,
    disable: bool = False,
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> Outcome:
    """Stops the unit or static pod, if it exists, and waits until no process uses `data_dir`. Raises EtcdError.

    `kill` does not wait for etcd's open requests and a leadership transfer. `disable` also keeps a unit from starting
    at boot; a stopped pod never does. The active units that systemd stops with the unit are recorded.
    """
    name = manifest or service
    supervisor = supervisor_of(run_in_task, service, manifest, data_dir, manifest_copies)
    found = supervisor.find()
    must_disable = found.is_enabled and (disable or bool(manifest))
    changed = found.is_known and (_is_active(found) or must_disable)
    if changed and not check_mode:
        with _controlling(name):
            supervisor.stop(wait_timeout, must_disable, kill=kill)
    return _transition(name, found, "disabled" if disable else "stopped", changed)


def _is_active(found: Service) -> bool:
    # A unit between two attempts has no process, and neither has a pod.
    return found.state not in ("inactive", "failed")


def _transition(name: str, found: Service, state: str, changed: bool) -> Outcome:
    """Returns the result for a unit or pod that has been taken to `state`."""
    before = state
    if changed:
        before = "started" if _is_active(found) else "stopped"
    return {"changed": changed, "diff": {"before": f"{name}: {before}\n", "after": f"{name}: {state}\n"}}


@contextlib.contextmanager
def _controlling(name: str) -> t.Iterator[None]:
    """Converts a file error to an EtcdError about the unit or manifest `name`."""
    try:
        yield
    except OSError as error:
        message = f"cannot control {name}: {error.strerror}"
        raise EtcdError(RESTART_FAILED, message, next_step="Check the path, and run the task with become.") from error


def enable(*, service: str = "etcd", check_mode: bool = False) -> Outcome:
    """Makes the unit start at boot, and reloads systemd if needed. It starts nothing. Raises EtcdError."""
    found = find_service(run_in_task, service)
    # systemd does not report that a reload is needed if the unit file was missing at the last load.
    needs_reload = found.needs_reload or not found.is_known
    if needs_reload and not check_mode:
        systemctl(run_in_task, "daemon-reload")
    if not found.is_enabled and not check_mode:
        change_links(run_in_task, "enable", service)
    before = "enabled" if found.is_enabled else "disabled"
    if needs_reload:
        before += ", needs daemon-reload"
    diff = {"before": f"{service}: {before}\n", "after": f"{service}: enabled\n"}
    return {"changed": needs_reload or not found.is_enabled, "diff": diff}


def fence(*, data_dir: str, wal_dir: str = "", user: str = "root", check_mode: bool = False) -> Outcome:
    """Keeps an etcd that has no WAL from starting, so that it cannot bootstrap a cluster. It stops nothing.

    `user` owns new files, unless `data_dir` exists and belongs to another user than root. Raises Refused.
    """
    data = Rejoin(data_dir, wal_dir, user)
    try:
        needs_fence = data.can_bootstrap
        if not check_mode:
            if needs_fence:
                data.fence()
            else:
                # A run may have been killed right after its last rename.
                flush(data.wal)
    except OSError as error:
        raise _path_refusal(error, data.data_dir) from error
    after = f"{data.data_dir}: fenced\n" if needs_fence else ""
    return {"changed": needs_fence, "diff": {"before": "", "after": after}}


def join(
    *,
    data_dir: str,
    member_id: str,
    cluster_id: str,
    service: str = "etcd",
    manifest: str = "",
    wal_dir: str = "",
    user: str = "root",
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> Outcome:
    """Starts etcd as the member `member_id`, whatever its initial cluster settings are. Raises EtcdError, Refused.

    If the data is not that member's, first stops etcd and deletes the data. The member must be registered, and must
    never have started.
    """
    data = Rejoin(data_dir, wal_dir, user)
    identity = int(member_id, 16), int(cluster_id, 16)
    try:
        replaces_data = not data.belongs_to(*identity)
        if not check_mode:
            if replaces_data:
                stop(service=service, manifest=manifest, data_dir=data_dir, wait_timeout=wait_timeout)
                data.join(*identity)
            else:
                # A run may have been killed right after its last rename.
                flush(data.wal)
    except OSError as error:
        raise _path_refusal(error, data.data_dir) from error
    started = start(
        service=service, manifest=manifest, data_dir=data_dir, wait_timeout=wait_timeout, check_mode=check_mode
    )
    after = f"{data.data_dir}: joined\n" if replaces_data else ""
    return {"changed": replaces_data or started["changed"], "diff": {"before": "", "after": after}}


def activate_restored(
    *,
    data_dir: str,
    member_id: str,
    cluster_id: str,
    wal_dir: str = "",
    marker: FileData | None = None,
    check_mode: bool = False,
) -> ActivationResult:
    """Writes the file `marker`, and moves the staged data of a restore into place, unless it is there already.

    Raises Refused if the staged data is missing, etcd is running, or a path is unusable.
    """
    layout = resolve_layout(data_dir, wal_dir)
    identity = int(member_id, 16), int(cluster_id, 16)
    try:
        if Rejoin(layout.data_dir, layout.wal_dir).belongs_to(*identity):
            if not check_mode:
                # A run may have been killed right after its last rename.
                flush(*layout.replaced)
            return {"changed": False, "kept": []}
        if not staged_database(layout, identity):
            message = f"the staged data of cluster {cluster_id} is missing in {layout.data_dir}"
            raise Refused(Refusal(PATH_UNUSABLE, message, "Run this again to stage it."))
        if not check_mode:
            require_stopped(layout)
        if marker and not check_mode:
            replace_file(marker["path"], marker["content"], 0o644)
        kept = swap(layout, check_mode)
    except OSError as error:
        raise _path_refusal(error, layout.data_dir) from error
    diff = {"before": "", "after": f"{layout.data_dir}: cluster {cluster_id}\n"}
    return {"changed": True, "kept": list(kept), "diff": diff}


def _path_refusal(error: OSError, data_dir: str) -> Refused:
    message = f"cannot prepare {error.filename or data_dir}: {error.strerror}"
    return Refused(Refusal(PATH_UNUSABLE, message, file_step(error)))


def record_dependents(*, service: str = "etcd", check_mode: bool = False) -> Outcome:
    """Records the active units that systemd stops together with etcd, for example before a reboot."""
    return {"changed": not check_mode and bool(dependents.record_dependents(run_in_task, service))}


def start_dependents(*, service: str = "etcd", wait_timeout: float = 120.0, check_mode: bool = False) -> Outcome:
    """Starts the recorded units again, if the unit `service` is active. Raises EtcdError."""
    if check_mode:
        units = dependents.stopped_dependents(run_in_task, service)
    else:
        units = dependents.start_dependents(run_in_task, service, wait_timeout)
    before = "".join(f"{unit}: stopped\n" for unit in units)
    after = "".join(f"{unit}: started\n" for unit in units)
    return {"changed": bool(units), "diff": {"before": before, "after": after}}
