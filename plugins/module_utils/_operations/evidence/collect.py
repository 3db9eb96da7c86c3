# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects a host's evidence for a diagnosis. The expensive parts are read only for a member that is down."""

from __future__ import annotations

import os
import time
import typing as t

from ..._core.diagnosis import exits
from ..._core.records.evidence import EvidenceData, KnownMember
from ..._core.state.features import configured_features
from ..._core.state.model import Member, hex_id
from ..._core.state.peer_urls import addresses
from ..._formats.bbolt.database_content import DatabaseContent
from ..data.data_dir import has_wal, is_in_use, wal_directory
from ..data.database_file import read_database
from ..data.offline import read_data_directory, to_members
from ..data.raft_files import read_span
from ..host.programs import Runner
from ..host.service import Service, find_service
from . import binary, files, latest_run, logs, ports, process

# A process can complete a write just after its last line.
_LAST_WRITE_SECONDS = 0.05
_COMPLAINTS = 5
_LINE_LENGTH = 400


class Subject(t.NamedTuple):
    """`settings` are those of the process, or else of its settings file. `peer_urls` are those of the inventory."""

    service: Service
    data_dir: str
    wal_dir: str
    settings: t.Mapping[str, str]
    peer_urls: list[str]
    # The role's binary, if it has failed to print its version.
    failing_program: str = ""

    def urls(self, flag: str) -> list[str]:
        return [url for url in self.settings.get(flag, "").split(",") if url]

    def uses(self, path: str) -> bool:
        """False for a TLS file in a directory that only the inventory names."""
        directories = {os.path.dirname(value) for flag, value in self.settings.items() if flag.endswith("-file")}
        return not self.settings or os.path.dirname(path) in directories


def collect_evidence(run: Runner, request: t.Mapping[str, t.Any], subject: Subject, began: float) -> EvidenceData:
    """Raises OSError if the member's files cannot be opened."""
    service, data_dir, wal_dir = subject.service, subject.data_dir, subject.wal_dir
    changed = files.last_change(data_dir, wal_dir)
    written = files.last_write(data_dir, wal_dir)
    if service.state == "activating" and request["unit"]:
        # The next attempt of a restart loop may have begun since, and its writes would look like replaced files.
        service = find_service(run, request["unit"])
    state, age = process.state_and_age(service.pid)
    is_running = bool(state) or is_in_use(data_dir)
    if is_running:
        latest = latest_run.of_running(run, request, service, age)
    else:
        latest = latest_run.of_stopped(run, request, service, written)
    reason = latest.failure.reason
    known, user = exits.exit_of(reason), service.shown("User")
    is_unexplained = known is exits.UNKNOWN and bool(reason or not is_running)
    reads_data = (is_unexplained or known in exits.OF_DATA) and has_wal(wal_directory(data_dir, wal_dir))
    # An earlier failure is no cause, but its damage may still be in the files.
    has_failed = bool(reason or latest.earlier_reason)
    directory = read_data_directory(data_dir, wal_dir, counts_keys=has_failed) if reads_data else None
    # The role's unit corrects the owner when it starts, so the owner matters only after a failure.
    reads_owners = reason and (is_unexplained or known is exits.WRONG_OWNERSHIP)
    listen_urls = subject.urls("listen-peer-urls") or request["listen_urls"]
    peer_urls, client_urls = subject.urls("initial-advertise-peer-urls"), subject.urls("advertise-client-urls")
    # Behind NAT, a member advertises an address that its host never had.
    replaced = [] if addresses(peer_urls) & addresses(subject.peer_urls) else peer_urls
    database = read_database(data_dir)
    members, may_be_promoted = _stored_members(database)
    own_urls = {*peer_urls, *subject.peer_urls}
    peers = [*request["probe_urls"], *(url for one in members for url in one.peer_urls if url not in own_urls)]
    certificates = {path: key for path, key in request["certificates"].items() if subject.uses(path)}
    probe_files = request["probe_files"] if all(map(subject.uses, request["probe_files"].values())) else {}
    probed = ports.probe_peers(list(dict.fromkeys(peers)), probe_files, request["timeout"])
    # Reading the WAL takes seconds. While every member works, the cluster's own list is used.
    all_work = latest.is_settled and not any(one["unreachable"] for one in probed)
    if directory or (may_be_promoted and not all_work):
        members = (directory or read_data_directory(data_dir, wal_dir)).members or members
    span = read_span(data_dir, wal_dir) if request.get("wal_span") or not is_running else None
    return {
        "pid": service.pid,
        "frozen": state == "T",
        "listening": is_running and not reason and ports.is_listening(listen_urls),
        "open_files": process.open_files(service.pid),
        "exit_reason": reason[:_LINE_LENGTH],
        "data_is_newer": bool(reason) and _is_newer(changed, written, latest.failure.time),
        "last_index": directory.last_index if directory else None,
        "wal_span": list(span) if span else None,
        "complaints": [line[:_LINE_LENGTH] for line in latest.complaints[-_COMPLAINTS:]],
        "crashes": logs.crashes(run, request["unit"]),
        "damage": list(directory.damaged) if directory else [],
        "inaccessible": files.inaccessible(user, data_dir, wal_dir) if reads_owners else [],
        "binary_fault": None if latest.is_settled else binary.binary_fault(service, subject.failing_program),
        "user": user,
        "members": list(map(_member_data, members)),
        "authentication": database.auth_enabled if database else None,
        "features": configured_features(subject.settings),
        "peer_urls": peer_urls,
        "client_urls": client_urls,
        "missing_addresses": ports.missing_addresses([*listen_urls, *replaced]),
        "unresolved": ports.unresolved_names([*peers, *own_urls, *client_urls], request["timeout"]),
        "ports": probed,
        "certificates": files.certificate_files(certificates, request["clients_beside"]),
        "began": began,
        "now": logs.time_text(time.time()),
        "ended": time.time(),
    }


def _is_newer(changed: float, written: float, failed: float) -> bool:
    """Returns whether the data has changed since a failure. Only a write can be that of the failing process."""
    allowance = _LAST_WRITE_SECONDS if changed == written else 0.0
    return changed > failed + allowance


def _stored_members(database: DatabaseContent | None) -> tuple[tuple[Member, ...], bool]:
    """The members in the database, and whether it may lack promotions, as it does before etcd 3.5.20."""
    members = to_members(database.members if database else None) or ()
    return members, not database or (database.storage_version is None and any(one.is_learner for one in members))


def _member_data(one: Member) -> KnownMember:
    return {
        "id": hex_id(one.member_id),
        "name": one.name,
        "peer_urls": list(one.peer_urls),
        "is_learner": one.is_learner,
    }
