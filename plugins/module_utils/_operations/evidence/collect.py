# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Collects a host's evidence for a diagnosis. The expensive parts are read only for a member that is down."""

from __future__ import annotations

import os
import time
import typing as t

from ..._core.diagnosis import exits
from ..._core.records.evidence import Evidence, KnownMember
from ..._core.service.etcd_log import complaints, exit_reason
from ..._core.state.model import hex_id
from ..discovery.host_files import read_text
from ..host.data_dir import has_wal, is_in_use, wal_directory
from ..host.offline import read_data_directory, read_database
from ..host.service import Runner, Service
from . import files, logs, ports

# A younger process may be the next attempt of a restart loop.
_SETTLED_SECONDS = 10.0
# etcd repeats its warning about the clocks every 30 s.
_RECENT_SECONDS = 45.0
_COMPLAINTS = 5
_LINE_LENGTH = 400


def collect_evidence(
    run: Runner, request: t.Mapping[str, t.Any], service: Service, data_dir: str, wal_dir: str, began: float
) -> Evidence:
    state, age = _process(service.pid)
    is_running = bool(state) or is_in_use(data_dir)
    is_settled = is_running and not (state and age < _SETTLED_SECONDS)
    recent = age if service.state == "activating" else _RECENT_SECONDS
    log = logs.unit_log(run, request["unit"], recent if is_settled else None)
    own = [] if is_running else logs.file_log(request["log_files"], request["manifest"])
    reason = "" if is_settled else exit_reason(own) or exit_reason(log)
    known, user = exits.exit_of(reason), service.shown("User")
    is_unexplained = known is exits.UNKNOWN and bool(reason or not is_running)
    may_be_damaged = is_unexplained or known is exits.OUTDATED
    reads_data = may_be_damaged and os.access(data_dir, os.R_OK) and has_wal(wal_directory(data_dir, wal_dir))
    # The role's unit corrects the owner when it starts, so the owner matters only after a failure.
    reads_owners = reason and (is_unexplained or known is exits.WRONG_OWNERSHIP)
    return {
        "pid": service.pid,
        "frozen": state == "T",
        "listening": is_running and not reason and ports.is_listening(request["listen_urls"]),
        "exit_reason": reason[:_LINE_LENGTH],
        "complaints": [line[:_LINE_LENGTH] for line in complaints(log)[-_COMPLAINTS:] if is_settled],
        "crashes": logs.crashes(run, request["unit"]),
        "damage": list(read_data_directory(data_dir, wal_dir).damaged) if reads_data else [],
        "inaccessible": files.inaccessible(user, data_dir, wal_dir) if reads_owners else [],
        "user": user,
        "members": _stored_members(data_dir),
        "missing_addresses": ports.missing_addresses(request["listen_urls"]),
        "ports": ports.probe_peers(request["probe_urls"], request["probe_files"], request["timeout"]),
        "certificates": files.certificate_files(request["certificates"], request["clients_beside"]),
        "began": began,
        "now": logs.time_text(time.time()),
        "ended": time.time(),
    }


def _process(pid: int) -> tuple[str, float]:
    """The state and the age in seconds, from proc_pid_stat(5). The state is empty if there is no such process."""
    fields = read_text(f"/proc/{pid}/stat").rpartition(")")[2].split()
    if not fields:
        return "", 0.0
    return fields[0], time.clock_gettime(time.CLOCK_BOOTTIME) - int(fields[19]) / os.sysconf("SC_CLK_TCK")


def _stored_members(data_dir: str) -> list[KnownMember]:
    database = read_database(data_dir)
    return [
        {"id": hex_id(one.member_id), "name": one.name, "peer_urls": list(one.peer_urls), "is_learner": one.is_learner}
        for one in (database.members if database else None) or ()
    ]
