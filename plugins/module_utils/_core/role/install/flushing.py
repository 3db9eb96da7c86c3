# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that a run flushes to disk when it releases a host's lease.

The host functions flush their own writes. That leaves those of other programs, and those of a run that was killed
before its flush. Such a run has not released its lease, so the next one takes it even if nothing else is left to do.
"""

from __future__ import annotations

from ...records.hosts import FlushPaths
from ...refusals.failure import VERIFICATION_FAILED, Failure
from ...service.jobs import STATE_DIR
from ..run.pending import opens_firewall
from ..run.state import Run
from .files import inspected_files

_BINARIES = ("etcd", "etcdctl", "etcdutl")
# rpm flushes no file by default, and dpkg no directory. dpkg's holds are in its status file.
_PACKAGE_HOLDS = (
    "/var/lib/dpkg/status",
    "/etc/dnf/plugins/versionlock.list",
    "/etc/dnf/versionlock.toml",
    "/etc/zypp/locks",
)
_UNITS = "/etc/systemd/system"
_FIREWALLS = ("/etc/firewalld", "/etc/ufw")


def left_to_flush(run: Run) -> FlushPaths:
    """Returns the paths and directory trees to flush at the end of a run."""
    desired = run.desired
    directory = desired["binary"].rpartition("/")[0]
    paths = [*inspected_files(run), *(f"{directory}/{name}" for name in _BINARIES)]
    if desired["packages"]:
        paths += _PACKAGE_HOLDS
    # The unit deletes these when the member is ready.
    paths += [desired["first_start_file"], desired["unfinished_file"]]
    # This file is on the data disk, which only a restore flushes.
    if run.operation.restores:
        paths.append(desired["snapshot_copy"])
    paths.append(STATE_DIR)
    trees = [_UNITS]
    if opens_firewall(run):
        trees += _FIREWALLS
    return {"paths": paths, "trees": trees}


def requires_flush(run: Run) -> bool:
    """Returns whether the run fails if a host cannot flush its files to disk."""
    # The result of these operations is in etcd itself, and they must work even if a host's disk has failed.
    return not (run.operation.removes_member or run.operation.copies_keys)


def flush_failure(host: str, error: str) -> Failure:
    return Failure(
        VERIFICATION_FAILED,
        f"the changes on {host} may not survive a power loss, because they cannot be written to disk ({error})",
        "Check the kernel log, and repair the disk. Then reboot the host to discard its cache, and run this again.",
    )
