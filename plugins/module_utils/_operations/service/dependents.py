# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The units that systemd stops together with etcd, and does not start with it.

They are recorded on disk before etcd is stopped, so that the next run starts them if this one is killed.
"""

from __future__ import annotations

import contextlib
import os

from ..._client.errors import RESTART_FAILED, EtcdError
from ..._core.refusals.file_errors import file_step
from ..._core.service.jobs import STATE_DIR
from ..discovery.schedule import is_role_file
from ..host.atomic import remove
from ..host.programs import Runner
from ..host.service import find_service
from ..host.stored_format import StoredFormat, field
from .dependencies import STOPS, follow_dependencies, show_units

DIRECTORY = STATE_DIR
_ACTIVE = ("active", "reloading")
_FORMAT = StoredFormat(
    "record of dependent units",
    version=1,
    if_newer="Finish the run with the collection version that started it.",
    if_unreadable="Start the units that depend on etcd, then delete the file.",
)


def record_path(service: str) -> str:
    """Returns the path of the file that lists the units to start again after the service was stopped."""
    return f"{DIRECTORY}/{service}.dependents.json"


def active_dependents(run: Runner, service: str) -> list[str]:
    """Returns the active units that systemd would stop with the service, directly or through another unit."""
    dependents = []
    for name, properties in sorted(follow_dependencies(run, [f"{service}.service"], STOPS).items()):
        if properties.get("ActiveState") not in _ACTIVE:
            continue
        if name.endswith(".timer") and is_role_file(properties["FragmentPath"]):
            # The role's timers start with their member.
            continue
        dependents.append(name)
    return dependents


def recorded_dependents(service: str) -> list[str]:
    """Returns the dependent units that were recorded on disk before the service was stopped. Raises Refused."""
    return _FORMAT.read(record_path(service), lambda fields: list(map(str, field(fields, "units", list)))) or []


def record_dependents(run: Runner, service: str) -> list[str]:
    """Records on disk the active units that would stop with the service, so that they can be started again.

    Returns them together with the units that were already recorded. Raises EtcdError, Refused.
    """
    units = sorted({*recorded_dependents(service), *active_dependents(run, service)})
    if units:
        try:
            os.makedirs(DIRECTORY, 0o755, exist_ok=True)
            _FORMAT.write(record_path(service), {"units": units}, 0o644)
        except OSError as error:
            message = f"cannot record the units that depend on {service} in {DIRECTORY}: {error.strerror}"
            raise EtcdError(RESTART_FAILED, message, next_step=file_step(error)) from error
    return units


def stopped_dependents(run: Runner, service: str) -> list[str]:
    """Returns the units that were recorded before the service was stopped, and are not active now. Raises Refused.

    A unit that was removed or masked since then does not count.
    """
    units = show_units(run, recorded_dependents(service)).items()
    return [name for name, unit in units if unit.get("LoadState") == "loaded" and unit["ActiveState"] not in _ACTIVE]


def start_dependents(run: Runner, service: str, seconds: float) -> list[str]:
    """Starts the units that were recorded before the etcd service was stopped, and returns those that needed it.

    While etcd is not active they stay as they are, because starting them would start it. Raises EtcdError, Refused.
    """
    units = recorded_dependents(service)
    if not os.path.exists(record_path(service)) or find_service(run, service).state not in _ACTIVE:
        return []
    stopped = stopped_dependents(run, service)
    # This also waits for the restarts that systemd has queued.
    loaded = [name for name, unit in show_units(run, units).items() if unit.get("LoadState") == "loaded"]
    if loaded:
        run(["systemctl", "reset-failed", "--", *loaded])
        run(["timeout", f"{max(seconds, 0.1):g}", "systemctl", "start", "--", *loaded])
    failed = stopped_dependents(run, service)
    if failed:
        raise EtcdError(
            RESTART_FAILED,
            f"{', '.join(failed)} stopped together with {service}, and did not become active within {seconds:.0f} s",
            next_step=f"Check journalctl --unit {failed[0]}, then run this again. To leave it stopped, delete "
            f"{record_path(service)}.",
        )
    with contextlib.suppress(OSError):
        remove(record_path(service))
    return stopped
