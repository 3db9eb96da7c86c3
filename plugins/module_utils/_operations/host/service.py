# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries systemd for the state of a unit."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from .proc import read_status
from .programs import Runner

# systemctl fetches all properties anyway, so those that only one caller reads cost nothing.
_PROPERTIES = (
    "LoadState,ActiveState,SubState,UnitFileState,MainPID,NeedDaemonReload,Type,FragmentPath,DropInPaths,ExecStart,"
    "Environment,EnvironmentFiles,User,Group,SupplementaryGroups,ExecMainStartTimestamp,"
    "ExecMainStartTimestampMonotonic,ExecMainStatus,BindsTo,NRestarts"
)

# systemctl does not flush the links that it creates and deletes there.
UNIT_DIRECTORY = "/etc/systemd/system"

# Linux's CAP_SYS_ADMIN (include/uapi/linux/capability.h).
_SYS_ADMIN = 1 << 21


@dataclass(frozen=True)
class Service:
    """The state of a systemd unit. `pid` is 0 if it has no main process.

    `needs_reload` means that the unit file has changed since systemd loaded it.
    """

    is_known: bool = False
    is_enabled: bool = False
    state: str = "inactive"
    pid: int = 0
    needs_reload: bool = False
    properties: t.Sequence[str] = field(default=(), compare=False, repr=False)

    @property
    def is_masked(self) -> bool:
        """Whether the unit is masked, even before the reload that makes a mask take effect."""
        return self.property_value("LoadState") == "masked" or self.property_value("UnitFileState").startswith("masked")

    def property_value(self, name: str) -> str:
        """Returns a property as `systemctl show` prints it, with one line for each occurrence."""
        return "\n".join(line.partition("=")[2] for line in self.properties if line.startswith(f"{name}="))


def find_service(run: Runner, name: str) -> Service:
    """Queries systemd for the unit. Without systemd, the unit is reported as unknown."""
    code, output, _errors = run(["systemctl", "show", f"--property={_PROPERTIES}", name])
    if code:
        return Service()
    properties = dict(line.split("=", 1) for line in output.splitlines() if "=" in line)
    return Service(
        is_known=properties.get("LoadState") == "loaded",
        is_enabled=properties.get("UnitFileState") == "enabled",
        state=properties.get("ActiveState", "inactive"),
        pid=int(properties.get("MainPID") or 0),
        needs_reload=properties.get("NeedDaemonReload") == "yes",
        properties=tuple(output.splitlines()),
    )


def can_sandbox() -> bool:
    """Returns whether the init system can filter a non-root service's system calls.

    It cannot in an unprivileged container.
    """
    try:
        (effective,) = read_status(1).get("CapEff", ["0"])
    except OSError:
        return False
    return bool(int(effective, 16) & _SYS_ADMIN)
