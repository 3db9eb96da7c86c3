# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A common interface to start and stop a member, whether it runs as a systemd unit or as a static pod."""

from __future__ import annotations

import contextlib
import os
import signal
import time
import typing as t

from ..._client.errors import RESTART_FAILED, EtcdError
from ..data.data_dir import is_in_use
from ..discovery.processes import database_holder
from ..host.programs import Runner
from ..host.service import Service, find_service
from .dependents import record_dependents
from .unit_control import change_links, restart_unit, systemctl

_POLL_SECONDS = 0.1


class Supervisor(t.Protocol):
    """The systemd unit or static pod that runs a member.

    Methods raise EtcdError and OSError, and wait at most `seconds`.
    """

    def find(self) -> Service:
        """Returns the current state of the unit or pod, including its PID."""

    def start(self, seconds: float) -> None:
        """Starts etcd without waiting until it is ready, which depends on the other members."""

    def stop(self, seconds: float, disable: bool = False, /, *, kill: bool = False) -> None:
        """Stops etcd, and waits until it has exited. With `disable`, it stays stopped after a reboot.

        With `kill`, etcd gets no time to finish its requests or to transfer leadership, where that is possible.
        """

    def restart(self, seconds: float) -> None: ...


class SystemdUnit:
    """The systemd unit that runs a member.

    With `data_dir`, a stop or restart verifies that the etcd process ends, since it need not be a child of the unit.
    """

    def __init__(self, run: Runner, name: str, data_dir: str = "") -> None:
        self._run = run
        self._name = name
        self._data_dir = data_dir

    def find(self) -> Service:
        return find_service(self._run, self._name)

    def start(self, _seconds: float) -> None:
        # A unit that has reached its start limit would not start.
        self._run(["systemctl", "reset-failed", self._name])
        systemctl(self._run, "start", "--no-block", self._name)

    def stop(self, seconds: float, disable: bool = False, *, kill: bool = False) -> None:
        """Records the dependent units, stops the unit, and waits until no process uses the data directory."""
        record_dependents(self._run, self._name)
        if disable:
            change_links(self._run, "disable", self._name)
        if kill:
            self._kill_when_stopping(time.monotonic() + seconds)
        systemctl(lambda command: self._run(["timeout", f"{max(seconds, 0.1):g}", *command]), "stop", self._name)
        deadline = time.monotonic() + seconds
        while self._data_dir and is_in_use(self._data_dir):
            if time.monotonic() >= deadline:
                raise self._still_running_error(f"{seconds:.0f} s after the unit was stopped")
            time.sleep(_POLL_SECONDS)

    def restart(self, seconds: float) -> None:
        """Records the dependent units, restarts the unit, and verifies that the etcd process was replaced."""
        old_pid = database_holder(self._data_dir) if self._data_dir else 0
        record_dependents(self._run, self._name)
        restart_unit(self._run, self._name, seconds)
        if old_pid and old_pid == database_holder(self._data_dir):
            raise self._still_running_error("after the unit was restarted")

    def _kill_when_stopping(self, deadline: float) -> None:
        """Begins to stop the unit, and sends SIGKILL to etcd as soon as systemd has sent SIGTERM.

        Waits until systemd has stopped the dependent units and run ExecStop, so that nothing restarts etcd.
        """
        pid = database_holder(self._data_dir)
        systemctl(self._run, "stop", "--no-block", self._name)
        while pid and (service := self.find()).pid == pid and time.monotonic() < deadline:
            if service.property_value("SubState") == "stop-sigterm":
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
                return
            time.sleep(_POLL_SECONDS)

    def _still_running_error(self, when: str) -> EtcdError:
        return EtcdError(
            RESTART_FAILED,
            f"the same etcd process still uses {self._data_dir} {when}",
            next_step=f"Correct ExecStop or KillMode of the unit {self._name}, so that it ends the process.",
        )


def supervisor_of(
    run: Runner, service: str, manifest: str | None, data_dir: str | None, manifest_copies: t.Sequence[str] = ()
) -> Supervisor:
    """Returns the member's static pod if `manifest` is set, and otherwise its systemd unit."""
    if not manifest:
        return SystemdUnit(run, service, data_dir or "")
    from .static_pod import StaticPod  # pylint: disable=import-outside-toplevel  # the role's members do not need it

    return StaticPod(manifest, data_dir or "", manifest_copies)
