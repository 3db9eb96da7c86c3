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
from ..._core.discovery.pods import parked_path, set_aside_paths
from ..discovery.processes import database_holder
from ..host.atomic import rename
from ..host.host_files import Access, File, ensure_files
from ..host.proc import pids_matching
from ..host.service import Service

_POLL_SECONDS = 0.1
_NEXT_STEP = "Check the kubelet (journalctl --unit kubelet) and the pod's log in /var/log/pods, then run this again."


def _pid_of(program: str) -> int:
    """Returns the PID of a process that runs the named program, or 0 if there is none."""
    pids = pids_matching(lambda command: os.path.basename(command[0]) == program)
    return pids[0] if pids else 0


def kubelet_runs() -> bool:
    return bool(_pid_of("kubelet"))


def _require_kubelet() -> None:
    if not kubelet_runs():
        raise EtcdError(RESTART_FAILED, "no kubelet is running, so the pod would not start again", next_step=_NEXT_STEP)


class StaticPod:
    """A Kubernetes static pod: that of the etcd that uses `data_dir` or, if that is empty, of kube-apiserver.

    `copies` are the pod's other manifests. Methods raise EtcdError and OSError.
    """

    def __init__(self, manifest: str, data_dir: str = "", copies: t.Sequence[str] = ()) -> None:
        self._manifest = manifest
        self._parked = parked_path(manifest)
        self._data_dir = data_dir
        self._copies = copies

    def find(self) -> Service:
        """Returns the pod's state in the terms of a systemd unit. It is enabled while any manifest is in place."""
        pid = self._pid()
        visible_copies = [copy for copy in self._copies if not os.path.basename(copy).startswith(".")]
        is_enabled = any(map(os.path.exists, (self._manifest, *visible_copies)))
        is_known = is_enabled or os.path.exists(self._parked)
        state = "active" if pid else "inactive"
        return Service(is_known, is_enabled, state, pid)

    def start(self, seconds: float) -> None:
        """Moves the manifest back into place if necessary, and waits until the kubelet has started the process."""
        if not os.path.exists(self._manifest):
            rename(self._parked, self._manifest)
        self._wait(lambda: bool(self._pid()), "start", seconds)

    def stop(self, seconds: float, _disable: bool = False, *, kill: bool = False) -> None:
        """Moves the manifests aside, and waits until the process has ended. The pod stays stopped after a reboot.

        A start does not bring the copies back, because the kubelet could prefer an outdated one to the manifest.
        """
        # `kill` is ignored, because the kubelet could start a killed process again.
        del kill
        # The copies go first, so that an interruption never leaves the pod to one of them.
        for copy in filter(os.path.exists, self._copies):
            rename(copy, next(path for path in set_aside_paths(copy) if not os.path.lexists(path)))
        if os.path.exists(self._manifest):
            rename(self._manifest, self._parked)
        if not kubelet_runs():
            self._terminate()
        self._wait(lambda: not self._pid(), "stop", seconds)

    def restart(self, seconds: float) -> None:
        """Terminates the pod's process, and waits until the kubelet has started a new one."""
        _require_kubelet()
        # The kubelet replaces a process that exits, so an interrupted restart cannot leave the pod stopped.
        old_pid = self._terminate()
        self._wait(lambda: self._pid() not in (0, old_pid), "restart", seconds)

    def replace(self, manifest: str, seconds: float) -> None:
        """Writes a new manifest, and waits until the kubelet has replaced the process."""
        _require_kubelet()
        directory, name = os.path.split(self._manifest)
        old_pid = self._pid()
        # The kubelet ignores only hidden files.
        hidden_path = f"{directory}/.{name}.new"
        manifest_stat = os.stat(self._manifest)
        access = Access(str(manifest_stat.st_uid), str(manifest_stat.st_gid), stat.S_IMODE(manifest_stat.st_mode))
        ensure_files([], [File(hidden_path, manifest.encode("utf-8"), access)])
        rename(hidden_path, self._manifest)
        self._wait(lambda: self._pid() not in (0, old_pid), "restart", seconds)

    def _pid(self) -> int:
        """Returns the PID of the pod's etcd or API server, or 0 if it is not running."""
        if self._data_dir:
            return database_holder(self._data_dir)
        return _pid_of("kube-apiserver")

    def _terminate(self) -> int:
        """Sends SIGTERM to the pod's process, and returns its PID; 0 if it is not running."""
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
