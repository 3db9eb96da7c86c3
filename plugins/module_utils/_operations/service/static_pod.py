# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and stops a static pod through the kubelet."""

from __future__ import annotations

import contextlib
import os
import signal
import stat
import time
import typing as t

from ..._client.errors import RESTART_FAILED, EtcdError
from ..._core.discovery.pods import parked_path
from ..discovery.processes import database_holder
from ..host.atomic import rename
from ..host.host_files import Access, File, ensure_files
from ..host.proc import pids_of
from ..host.service import Service

_POLL_SECONDS = 0.1
_NEXT_STEP = "Check the kubelet (journalctl --unit kubelet) and the pod's log in /var/log/pods, then run this again."


def _pid_of(program: str) -> int:
    return next(iter(pids_of(lambda command: os.path.basename(command[0]) == program)), 0)


def kubelet_runs() -> bool:
    return bool(_pid_of("kubelet"))


def _require_kubelet() -> None:
    if not kubelet_runs():
        raise EtcdError(RESTART_FAILED, "no kubelet is running, so the pod would not start again", next_step=_NEXT_STEP)


class StaticPod:
    """The pod of the etcd that uses `data_dir` or, without one, of an API server. Methods raise EtcdError, OSError."""

    def __init__(self, manifest: str, data_dir: str = "") -> None:
        self._manifest, self._parked, self._data_dir = manifest, parked_path(manifest), data_dir

    def find(self) -> Service:
        pid, is_enabled = self._pid(), os.path.exists(self._manifest)
        return Service(is_enabled or os.path.exists(self._parked), is_enabled, "active" if pid else "inactive", pid)

    def start(self, seconds: float) -> None:
        if not os.path.exists(self._manifest):
            rename(self._parked, self._manifest)
        self._wait(lambda: bool(self._pid()), "start", seconds)

    def stop(self, seconds: float, _disable: bool = False, *, kill: bool = False) -> None:
        """The pod stays stopped after a reboot. It is not killed, because the kubelet could start it again."""
        del kill
        if os.path.exists(self._manifest):
            rename(self._manifest, self._parked)
        if not kubelet_runs():
            self._terminate()
        self._wait(lambda: not self._pid(), "stop", seconds)

    def restart(self, seconds: float) -> None:
        """The kubelet replaces a process that exits, so an interrupted restart cannot leave the pod stopped."""
        _require_kubelet()
        old = self._terminate()
        self._wait(lambda: self._pid() not in (0, old), "restart", seconds)

    def replace(self, manifest: str, seconds: float) -> None:
        """Writes a new manifest, and waits until the kubelet has replaced the process."""
        _require_kubelet()
        directory, name = os.path.split(self._manifest)
        # The kubelet ignores only hidden files.
        old, hidden, found = self._pid(), f"{directory}/.{name}.new", os.stat(self._manifest)
        access = Access(str(found.st_uid), str(found.st_gid), stat.S_IMODE(found.st_mode))
        ensure_files([], [File(hidden, manifest.encode("utf-8"), access)])
        rename(hidden, self._manifest)
        self._wait(lambda: self._pid() not in (0, old), "restart", seconds)

    def _pid(self) -> int:
        return database_holder(self._data_dir) if self._data_dir else _pid_of("kube-apiserver")

    def _terminate(self) -> int:
        pid = self._pid()
        with contextlib.suppress(ProcessLookupError):
            if pid:
                os.kill(pid, signal.SIGTERM)
        return pid

    def _wait(self, is_done: t.Callable[[], bool], verb: str, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while not is_done():
            if time.monotonic() >= deadline:
                message = f"waited {seconds:.0f} s for the kubelet to {verb} the pod {self._manifest}"
                raise EtcdError(RESTART_FAILED, message, next_step=_NEXT_STEP)
            time.sleep(_POLL_SECONDS)
