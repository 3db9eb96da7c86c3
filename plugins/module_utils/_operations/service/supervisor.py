# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""One interface to whatever runs a member."""

from __future__ import annotations

import typing as t

from ..host.service import Runner, Service, find_service
from .unit_control import restart_unit, systemctl


class Supervisor(t.Protocol):
    """Methods raise EtcdError and OSError, and wait at most `seconds`."""

    def find(self) -> Service: ...

    def start(self, seconds: float) -> None:
        """Does not wait until etcd is ready, which depends on the other members."""

    def stop(self, seconds: float, disable: bool = False, /) -> None: ...

    def restart(self, seconds: float) -> None: ...


class SystemdUnit:
    def __init__(self, run: Runner, name: str) -> None:
        self._run, self._name = run, name

    def find(self) -> Service:
        return find_service(self._run, self._name)

    def start(self, _seconds: float) -> None:
        # A unit that has reached its start limit would not start.
        self._run(["systemctl", "reset-failed", self._name])
        systemctl(self._run, "start", "--no-block", self._name)

    def stop(self, seconds: float, disable: bool = False) -> None:
        if disable:
            systemctl(self._run, "disable", self._name)
        systemctl(lambda command: self._run(["timeout", f"{max(seconds, 0.1):g}", *command]), "stop", self._name)

    def restart(self, seconds: float) -> None:
        restart_unit(self._run, self._name, seconds)


def supervisor_of(run: Runner, service: str, manifest: str | None, data_dir: str | None) -> Supervisor:
    if not manifest:
        return SystemdUnit(run, service)
    from .static_pod import StaticPod  # pylint: disable=import-outside-toplevel  # the role's members do not need it

    return StaticPod(manifest, data_dir or "")
