# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects a host's evidence for a diagnosis. The expensive parts are read only for a member that is down."""

from __future__ import annotations

import os
import time
import typing as t

from ..._core.diagnosis import exits
from ..._core.records.evidence import EvidenceData, KnownMember, Port
from ..._core.state.features import configured_features, gateway_certificate
from ..._core.state.model import Member, hex_id
from ..._core.state.peer_urls import addresses
from ..._formats.bbolt.database_content import DatabaseContent
from ..data.data_dir import has_wal, is_in_use, wal_directory
from ..data.database_file import read_database
from ..data.offline import read_data_directory, to_members
from ..data.raft_files import read_span
from ..host.proc import state_and_age
from ..host.programs import Runner
from ..host.service import Service, find_service
from . import binary, files, latest_run, logs, ports, process

# A process can complete a write just after its last line.
_LAST_WRITE_SECONDS = 0.05
_MAX_COMPLAINTS = 5
_LINE_LENGTH = 400


class Subject(t.NamedTuple):
    """The local member about which evidence is collected.

    `settings` are those of the process, or else of its settings file. `peer_urls` are those of the inventory.
    """

    service: Service
    data_dir: str
    wal_dir: str
    settings: t.Mapping[str, str]
    peer_urls: list[str]
    # The role's binary, if it has failed to print its version.
    failing_program: str = ""

    def urls(self, flag: str) -> list[str]:
        """Returns the URLs in one of etcd's comma-separated flags; empty if the flag is not set."""
        return [url for url in self.settings.get(flag, "").split(",") if url]

    def uses(self, path: str) -> bool:
        """Returns whether a TLS file is in a directory that etcd's settings name, and not only the inventory.

        Returns True if the settings are unknown.
        """
        directories = {os.path.dirname(value) for flag, value in self.settings.items() if flag.endswith("-file")}
        return not self.settings or os.path.dirname(path) in directories


def collect_evidence(run: Runner, request: t.Mapping[str, t.Any], subject: Subject, began: float) -> EvidenceData:
    """Returns the facts for a diagnosis of the local member: its process, log, data, ports and certificates.

    `request` is the argument `evidence` of host_info, and `began` is when the inspection of the host started. Raises
    OSError if the member's files cannot be opened.
    """
    service = subject.service
    data_dir = subject.data_dir
    wal_dir = subject.wal_dir
    changed_at = files.last_change(data_dir, wal_dir)
    written_at = files.last_write(data_dir, wal_dir)
    if service.state == "activating" and request["unit"]:
        # The next attempt of a restart loop may have begun since, and its writes would look like replaced files.
        service = find_service(run, request["unit"])
    process_state, process_age = state_and_age(service.pid)
    is_running = bool(process_state) or is_in_use(data_dir)
    if is_running:
        last_run = latest_run.of_running(run, request, service, process_age)
    else:
        last_run = latest_run.of_stopped(run, request, service, written_at)

    reason = last_run.failure.reason
    exit_kind = exits.classify_exit(reason)
    user = service.property_value("User")
    is_unexplained = exit_kind is exits.UNKNOWN and bool(reason or not is_running)
    reads_data = (is_unexplained or exit_kind in exits.OF_DATA) and has_wal(wal_directory(data_dir, wal_dir))
    # An earlier failure is no cause, but its damage may still be in the files.
    has_failed = bool(reason or last_run.earlier_reason)
    directory = read_data_directory(data_dir, wal_dir, counts_keys=has_failed) if reads_data else None
    # The role's unit corrects the owner when it starts, so the owner matters only after a failure.
    reads_owners = reason and (is_unexplained or exit_kind is exits.WRONG_OWNERSHIP)

    listen_urls = subject.urls("listen-peer-urls") or request["listen_urls"]
    peer_urls = subject.urls("initial-advertise-peer-urls")
    client_urls = subject.urls("advertise-client-urls")
    replaced_urls = _replaced_peer_urls(peer_urls, subject.peer_urls)
    database = read_database(data_dir)
    members, may_lack_promotions = _stored_members(database)
    own_urls = {*peer_urls, *subject.peer_urls}
    peers = list(request["probe_urls"])
    for member in members:
        peers += [url for url in member.peer_urls if url not in own_urls]
    certificates = {path: key for path, key in request["certificates"].items() if subject.uses(path)}
    peer_ports = _probe_peers(peers, request, subject)

    # Reading the WAL takes seconds. While every member works, the cluster's own list is used.
    all_members_work = last_run.is_settled and not any(port["unreachable"] for port in peer_ports)
    if directory or (may_lack_promotions and not all_members_work):
        members = (directory or read_data_directory(data_dir, wal_dir)).members or members
    wal_span = read_span(data_dir, wal_dir) if request.get("wal_span") or not is_running else None
    if directory and directory.last_index is None:
        # The span ignores checksums, and no restore can replay this WAL.
        wal_span = None
    return {
        "pid": service.pid,
        "frozen": process_state == "T",
        "listening": is_running and not reason and ports.is_listening(listen_urls),
        "open_files": process.open_files(service.pid),
        "exit_reason": reason[:_LINE_LENGTH],
        "data_is_newer": bool(reason) and _has_changed_since_failure(changed_at, written_at, last_run.failure.time),
        "last_index": directory.last_index if directory else None,
        "wal_span": list(wal_span) if wal_span else None,
        "complaints": [line[:_LINE_LENGTH] for line in last_run.complaints[-_MAX_COMPLAINTS:]],
        "crashes": logs.crashes(run, request["unit"]),
        "damage": list(directory.damaged) if directory else [],
        "inaccessible": files.unwritable_directories(user, data_dir, wal_dir) if reads_owners else [],
        "binary_fault": None if last_run.is_settled else binary.binary_fault(service, subject.failing_program),
        "user": user,
        "members": list(map(_member_data, members)),
        "authentication": database.auth_enabled if database else None,
        "features": configured_features(subject.settings),
        "users": list(database.users) if database and database.users is not None else None,
        "gateway_certificate": gateway_certificate(subject.settings),
        "peer_urls": peer_urls,
        "client_urls": client_urls,
        "missing_addresses": ports.missing_addresses([*listen_urls, *replaced_urls]),
        "unresolved": ports.unresolved_names([*peers, *own_urls, *client_urls], request["timeout"]),
        "ports": peer_ports,
        "certificates": files.certificate_files(certificates, request["clients_beside"]),
        "began": began,
        "now": logs.time_text(time.time()),
        "ended": time.time(),
    }


def _replaced_peer_urls(advertised: list[str], in_inventory: list[str]) -> list[str]:
    """Returns a member's advertised peer URLs if the inventory now gives it only other addresses; otherwise empty."""
    if addresses(advertised) & addresses(in_inventory):
        # These need not be local: behind NAT, a member advertises an address that its host never had.
        return []
    return advertised


def _probe_peers(urls: t.Iterable[str], request: t.Mapping[str, t.Any], subject: Subject) -> list[Port]:
    """Connects to each peer URL once, with the requested TLS files only if the local member uses all of them."""
    tls_files = request["probe_files"]
    if not all(map(subject.uses, tls_files.values())):
        tls_files = {}
    return ports.probe_peers(list(dict.fromkeys(urls)), tls_files, request["timeout"])


def _has_changed_since_failure(changed_at: float, written_at: float, failed_at: float) -> bool:
    """Returns whether the data has changed since etcd failed, given the data's latest ctime and mtime."""
    # If the last change was a write, it may be that of the failing process itself.
    allowance = _LAST_WRITE_SECONDS if changed_at == written_at else 0.0
    return changed_at > failed_at + allowance


def _stored_members(database: DatabaseContent | None) -> tuple[tuple[Member, ...], bool]:
    """Returns the members in a database, and whether it may lack learner promotions, as it does before etcd 3.5.20."""
    if not database:
        return (), True
    members = to_members(database.members) or ()
    return members, database.storage_version is None and any(member.is_learner for member in members)


def _member_data(member: Member) -> KnownMember:
    return {
        "id": hex_id(member.member_id),
        "name": member.name,
        "peer_urls": list(member.peer_urls),
        "is_learner": member.is_learner,
    }
