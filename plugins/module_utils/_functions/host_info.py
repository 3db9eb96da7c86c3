# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the etcd service, data and files on a host."""

from __future__ import annotations

import contextlib
import os
import sys
import time
import typing as t

from .._core.config.environment import environment_of
from .._core.config.sources import CONFIG_FILE
from .._core.discovery.supervisors import NONE, SYSTEMD
from .._core.discovery.units import hardening_of
from .._core.records.hosts import HostState
from .._core.state.model import hex_id
from .._core.tls.trust import TRUST_MARK, bundle_digest
from .._formats.pki.pem import certificates_only
from .._operations.cluster.exceptions import Refused
from .._operations.data.data_dir import is_in_use, set_aside_directories
from .._operations.data.database_file import read_database
from .._operations.data.raft_votes import read_votes
from .._operations.discovery.host_files import read_text
from .._operations.discovery.schedule import backup_settings
from .._operations.host.disks import find_and_test_disks
from .._operations.host.etcd_process import running_launch
from .._operations.host.file_facts import (
    CertificateSpec,
    checksum,
    expiring_in_file,
    is_usable_key_pair,
    read_text_if_exists,
    why_certificate_is_due,
)
from .._operations.host.history import read_history
from .._operations.host.host_files import access_of
from .._operations.host.packages import installed_packages
from .._operations.host.programs import binary_version, run_in_task
from .._operations.host.restart_loop import find_running_service, outlives_start, settled
from .._operations.host.service import Service, can_sandbox
from .._operations.host.service_environment import marker_variables, settings_needing_restart
from .._operations.host.system_facts import has_group, has_user
from .._operations.service.dependents import active_dependents, record_path, recorded_dependents
from .host_info_settings import SettingSources, first_start_data, prior_config, read_variables, settings_file_in_use
from .host_info_storage import describe_data_dir, raft_files_data
from .results import Outcome, Result

if t.TYPE_CHECKING:
    from .._core.records.discovery import SupervisorData
    from .._core.records.evidence import EvidenceData, EvidenceRequest
    from .._core.records.hosts import (
        CertificateData,
        ExpiringData,
        HostHistory,
        InspectedJob,
        Installed,
        RequiredCertificate,
        ServiceData,
        Timer,
        Trust,
    )

# The state of an instance without a supervisor whose database is open.
_RUNNING = "running"
_RENEW_BEFORE_DAYS = 30.0


class InspectionResult(HostState, Outcome):
    # None without `history_file`.
    history: HostHistory | None


class _Member(t.NamedTuple):
    """A member's URLs, paths and account, as the inventory has them."""

    name: str
    peer_urls: list[str]
    data_dir: str
    wal_dir: str
    program: str
    user: str
    group: str
    unit_file: str
    first_start_file: str


def describe_host(
    *,
    name: str,
    peer_urls: t.Sequence[str],
    data_dir: str,
    client_urls: t.Sequence[str] = (),
    wal_dir: str = "",
    service: str = "etcd",
    supervisor: SupervisorData | None = None,
    replaced_settings: t.Mapping[str, str] | None = None,
    program: str = "etcd",
    system_user: str = "",
    system_group: str = "",
    packages: t.Sequence[str] = (),
    first_start_file: str = "",
    settings_file: str = "",
    member_files: t.Sequence[str] = (),
    unfinished_file: str = "",
    history_file: str = "",
    environment: t.Mapping[str, str] | None = None,
    settings: t.Mapping[str, t.Any] | None = None,
    files: t.Sequence[str] = (),
    directories: t.Sequence[str] = (),
    read: t.Sequence[str] = (),
    certificates: t.Sequence[RequiredCertificate] = (),
    trust_files: t.Sequence[str] = (),
    raft_files: bool = False,
    expiry_files: t.Sequence[str] = (),
    expires_within_days: float = _RENEW_BEFORE_DAYS,
    backup_timer: str = "",
    backup_dir: str = "/var/backups/etcd",
    evidence: EvidenceRequest | None = None,
    jobs: t.Sequence[InspectedJob] = (),
) -> InspectionResult:
    """Returns the state of the host's etcd service, data directory, files, certificates and scheduled jobs.

    The process is compared with the desired `settings` and `environment`, and with the CAs in `trust_files`, unless
    another tool runs it with `supervisor`. `files` get checksums. The contents of `read` are returned, so it must list
    no private key. The time for `raft_files` grows with the WAL.
    """
    began = time.time()
    unit_file = f"/etc/systemd/system/{service}.service"
    member = _Member(
        name, list(peer_urls), data_dir, wal_dir, program, system_user, system_group, unit_file, first_start_file
    )
    started_by = supervisor or {"kind": SYSTEMD, "name": service}
    with _blaming_broken_disks(member):
        etcd = _find_etcd_service(started_by, data_dir)
        if evidence and settings_file:
            settings_file = settings_file_in_use(settings_file, etcd)
        # The environment of another tool's process says nothing about the role's settings.
        managed_pid = 0 if supervisor else etcd.pid
        launch = running_launch(managed_pid) if managed_pid else None
        sources = SettingSources(launch, settings_file, replaced_settings or {})
        # A unit that has started a container may have no process of its own.
        is_running = bool(etcd.pid) or (bool(supervisor) and _has_running_etcd(data_dir, etcd))
        first_start = read_variables(first_start_file)
        # The version that a restart would start, which may differ from the running one.
        release = binary_version(run_in_task, program)
        trust = _trust_data(trust_files)
        desired_environment = {**environment_of(settings or {}, release), **(environment or {})}
        if trust:
            desired_environment[TRUST_MARK] = trust["mark"]
        return {
            "host": {
                "name": name,
                "peer_urls": member.peer_urls,
                "client_urls": list(client_urls),
                "data_dir": describe_data_dir(data_dir, wal_dir, is_running=is_running),
                "running": is_running,
                "outdated": settings_needing_restart(managed_pid, desired_environment) if managed_pid else [],
                "changes": sources.changes(settings or {}, release),
                "first_start": first_start_data(first_start),
                "past": prior_config(sources, data_dir, member_files, unfinished_file),
                "release": release or None,
                "raft_files": raft_files_data(data_dir, wal_dir) if raft_files else None,
            },
            "history": _history_data(member, history_file) if history_file else None,
            "service": _service_data(
                etcd,
                started_by,
                unit_file,
                managed_pid,
                bool(managed_pid) and _is_unchanged(etcd, member, settings_file, certificates, expiry_files),
            ),
            "trust": trust,
            "system": _system_data(member, packages),
            "version": release or None,
            "time": time.time(),
            "set_aside": set_aside_directories(data_dir, wal_dir),
            "files": {path: checksum(path) for path in files},
            "access": _access_data(files, directories),
            "contents": {path: read_text_if_exists(path) for path in read},
            "certificates": [_certificate_data(required) for required in certificates],
            "backups": _backup_job_status(backup_timer, backup_dir) if backup_timer else None,
            "jobs": {job["name"]: _job_status(job["timer"], job["directory"]) for job in jobs},
            "expiring": _expiring_certificates(name, expiry_files, expires_within_days),
            "evidence": _diagnostic_evidence(evidence, member, etcd, sources, release, began) if evidence else None,
            # Last, because a write that hangs can block later reads.
            "disks": find_and_test_disks(data_dir, wal_dir),
        }


@contextlib.contextmanager
def _blaming_broken_disks(member: _Member) -> t.Iterator[None]:
    """Replaces an OSError with a refusal if one of the member's disks is broken."""
    try:
        yield
    except OSError as error:
        # Only a failure needs them.
        from .._core.diagnosis.disks import disk_faults  # pylint: disable=import-outside-toplevel
        from .._core.refusals.start import refuse_failures  # pylint: disable=import-outside-toplevel

        faults = disk_faults(member.name, find_and_test_disks(member.data_dir, member.wal_dir))
        refusal = refuse_failures(faults, accept=(), effect="the member's files cannot be read")
        if refusal:
            raise Refused(refusal) from error
        raise


def _trust_data(ca_files: t.Sequence[str]) -> Trust | None:
    """Returns the certificates in the CA files and their digest, or None if no file is listed."""
    if not ca_files:
        return None
    bundles = [certificates_only(read_text(path)) for path in ca_files]
    return {"bundles": bundles, "mark": bundle_digest(bundles)}


def _service_data(
    service: Service, supervisor: SupervisorData, unit_file: str, managed_pid: int, is_unchanged: bool
) -> ServiceData:
    """Returns the state of etcd's service. `managed_pid` is 0 if etcd is stopped, or managed by another tool."""
    is_unit = supervisor["kind"] == SYSTEMD
    data: ServiceData = {
        "known": service.is_known,
        "masked": service.is_masked,
        "enabled": service.is_enabled,
        "state": service.state,
        "need_daemon_reload": service.needs_reload,
        "unchanged_since_start": is_unchanged,
        "sandboxing": can_sandbox(),
        "marks": marker_variables(managed_pid) if managed_pid else {},
        "dependents": _dependents(supervisor["name"]) if is_unit else [],
        "dependents_recorded": is_unit and os.path.exists(record_path(supervisor["name"])),
    }
    unit_text = read_text(unit_file)
    if unit_text:
        data["hardening"] = hardening_of(unit_text)
    return data


def _dependents(unit: str) -> list[str]:
    """Returns the units that stop with etcd: the active ones, and those recorded at a stop."""
    units = set(active_dependents(run_in_task, unit))
    # The step that starts them reports a damaged record.
    with contextlib.suppress(Refused):
        units.update(recorded_dependents(unit))
    return sorted(units)


def _system_data(member: _Member, packages: t.Sequence[str]) -> Installed:
    """Returns whether etcd's user and group exist, the packages that are not on hold, and the path of Python."""
    return {
        "user": bool(member.user) and has_user(member.user),
        "group": bool(member.group) and has_group(member.group),
        "not_held": installed_packages(packages, member.program)["not_held"],
        "python": sys.executable,
    }


def _access_data(files: t.Iterable[str], directories: t.Iterable[str]) -> dict[str, str | None]:
    """Returns the owner, group and mode of each path. Only links to directories are followed."""
    return {
        **{path: access_of(path, follow=False) for path in files},
        **{path: access_of(path, follow=True) for path in directories},
    }


def _diagnostic_evidence(
    request: EvidenceRequest, member: _Member, service: Service, sources: SettingSources, release: str, began: float
) -> EvidenceData:
    """Returns the host's evidence for a diagnosis. `release` is empty if the etcd binary reports no version."""
    # Only a diagnosis needs it.
    from .._operations.evidence.collect import Subject, collect_evidence  # pylint: disable=import-outside-toplevel

    current = sources.current()
    settings = {} if CONFIG_FILE in current else current
    failing_program = "" if release else member.program
    subject = Subject(service, member.data_dir, member.wal_dir, settings, member.peer_urls, failing_program)
    return collect_evidence(run_in_task, request, subject, began)


def _history_data(member: _Member, history_file: str) -> HostHistory:
    """Returns the role's record of this host's past runs, with the revision and voters from its data directory."""
    history = t.cast("HostHistory", read_history(history_file, member.unit_file, member.data_dir, member.wal_dir))
    database = read_database(member.data_dir)
    lost_in_database = database.lost_votes if database else ()
    votes = read_votes(member.data_dir, member.wal_dir, lost_in_database)
    snapshot_voters = None
    if votes.snapshot_voters is not None:
        snapshot_voters = list(map(hex_id, votes.snapshot_voters))
    return {
        **history,
        "revision": database.revision if database else None,
        "compacted_revision": database.compacted_revision if database else None,
        "lost_votes": list(map(hex_id, votes.lost)),
        "snapshot_voters": snapshot_voters,
    }


def _find_etcd_service(supervisor: SupervisorData, data_dir: str) -> Service:
    """Returns the state of etcd's systemd unit or static pod, or of a process that has neither."""
    if supervisor["kind"] == NONE:
        return Service(state=_RUNNING if is_in_use(data_dir) else "inactive")
    if supervisor["kind"] == SYSTEMD:
        return find_running_service(run_in_task, supervisor["name"])
    # The role's own members do not need it.
    from .._operations.service.static_pod import StaticPod  # pylint: disable=import-outside-toplevel

    return settled(StaticPod(supervisor["name"], data_dir).find)


def _has_running_etcd(data_dir: str, service: Service) -> bool:
    """Returns whether a process has the database open, other than an attempt of a restart loop."""
    if not is_in_use(data_dir):
        return False
    # The role's own members do not need it.
    from .._operations.discovery.processes import database_holder  # pylint: disable=import-outside-toplevel

    pid = database_holder(data_dir)
    # An embedded etcd has no process of its own.
    return outlives_start(pid, service) if pid else is_in_use(data_dir)


def _is_unchanged(
    service: Service,
    member: _Member,
    settings_file: str,
    certificates: t.Sequence[RequiredCertificate],
    expiry_files: t.Sequence[str],
) -> bool:
    """Returns whether etcd's binary, settings and TLS files are known to be unchanged since it started."""
    # Only a running member needs it.
    from .._operations.service import unchanged  # pylint: disable=import-outside-toplevel

    trial = unchanged.TrialInput(
        program=member.program,
        user=member.user or None,
        group=member.group or None,
        settings_file=settings_file or None,
        first_start_file=member.first_start_file or None,
        certificates=[*(certificate["path"] for certificate in certificates), *filter(os.path.exists, expiry_files)],
        keys=[certificate["key"] for certificate in certificates if certificate.get("key")],
    )
    return unchanged.is_unchanged_since_start(service, trial)


def _certificate_data(required: RequiredCertificate) -> CertificateData:
    """Returns why a certificate needs renewal, if it does, and whether it is still usable."""
    spec = CertificateSpec(**required)
    now = time.time()
    return {
        "path": spec.path,
        "due": why_certificate_is_due(spec, now) or None,
        "given": required.get("given"),
        "usable": is_usable_key_pair(spec.path, spec.key, now),
    }


def _expiring_certificates(name: str, paths: t.Iterable[str], within_days: float) -> list[ExpiringData]:
    """Returns an entry for each certificate in the member's files that expires within that many days."""
    return [
        {"path": path, "ca": certificate.is_ca, "common_name": certificate.common_name, "days": certificate.days}
        for path in paths
        for certificate in expiring_in_file(name, path, within_days, time.time())
    ]


def _backup_job_status(timer: str, directory: str) -> Timer | None:
    """Returns the status and settings of the scheduled backup, or None if its timer file does not exist."""
    settings = backup_settings(timer)
    status = _job_status(timer, directory, settings["owner"] if settings else ())
    if status and settings:
        status["settings"] = settings
    return t.cast("Timer | None", status)


def _job_status(timer: str, directory: str, owner: t.Sequence[str] = ()) -> Result | None:
    """Returns the state of a timer, its unit and the result of its last run, or None if its file does not exist."""
    if not os.path.exists(timer):
        return None
    # Only hosts with a timer need it.
    from .._operations.host.job_status import find_schedule  # pylint: disable=import-outside-toplevel

    unit = os.path.basename(timer).rpartition(".")[0]
    return {**find_schedule(run_in_task, timer, directory, owner=owner), "unit": unit}
