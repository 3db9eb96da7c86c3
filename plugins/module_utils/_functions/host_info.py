# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_host_info: reports the etcd service, data and files on a host."""

from __future__ import annotations

import contextlib
import os
import sys
import time
import typing as t

from .._core.config.environment import environment_of
from .._core.config.sources import CONFIG_FILE
from .._core.discovery.launch import Launch
from .._core.discovery.supervisors import NONE, STATIC_POD, SYSTEMD
from .._core.discovery.units import hardening_of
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
from .._operations.host.programs import Runner, binary_version, run_in_task
from .._operations.host.restart_loop import find_running_service, outlives_start, settled
from .._operations.host.service import Service, can_sandbox
from .._operations.host.service_environment import marker_variables, settings_needing_restart
from .._operations.host.system_facts import has_group, has_user, packages_not_held
from .._operations.service.dependents import active_dependents, record_path, recorded_dependents
from .etcd_module import VERBATIM, UnloggedModule
from .host_info_settings import (
    current_settings,
    first_start_data,
    prior_config,
    read_variables,
    setting_changes,
    settings_file_in_use,
)
from .host_info_storage import describe_data_dir, raft_files_data

Result = t.Dict[str, t.Any]

SUPERVISOR: dict[str, dict[str, t.Any]] = {
    "kind": {"type": "str", "required": True, "choices": [SYSTEMD, STATIC_POD, NONE]},
    "name": {"type": "str"},
}
# The state of an instance without a supervisor whose database is open.
_RUNNING = "running"

_CERTIFICATE: dict[str, dict[str, t.Any]] = {
    "path": {"type": "path", "required": True, **VERBATIM},
    "names": {"type": "list", "elements": "str", "default": []},
    "renew_before_days": {"type": "float", "default": 30.0},
    "key": {"type": "path", "no_log": False},
    "key_type": {"type": "str", "choices": ["ECDSA", "RSA"]},
    "ca": {"type": "str", **VERBATIM},
    "given": {"type": "str", **VERBATIM},
    "given_key": {"type": "str", "no_log": False},
}
_JOB = {
    "name": {"type": "str", "required": True},
    "timer": {"type": "path", "required": True},
    "directory": {"type": "path", "required": True},
}
_EVIDENCE = {
    "unit": {"type": "str", "default": ""},
    "manifest": {"type": "str", "default": ""},
    "log_files": {"type": "list", "elements": "str", "default": []},
    "listen_urls": {"type": "list", "elements": "str", "default": []},
    "probe_urls": {"type": "list", "elements": "str", "default": []},
    "probe_files": {"type": "dict", "default": {}},
    "timeout": {"type": "float", "default": 2.0},
    "certificates": {"type": "dict", "default": {}},
    "clients_beside": {"type": "str", "default": ""},
    "wal_span": {"type": "bool", "default": False},
}
CERTIFICATES: dict[str, t.Any] = {
    "type": "list",
    "elements": "dict",
    "default": [],
    "options": _CERTIFICATE,
}


def main() -> None:
    module = UnloggedModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "peer_urls": {"type": "list", "elements": "str", "required": True},
            "client_urls": {"type": "list", "elements": "str", "default": []},
            "data_dir": {"type": "path", "required": True},
            "wal_dir": {"type": "path"},
            "service": {"type": "str", "default": "etcd"},
            "supervisor": {"type": "dict", "options": SUPERVISOR},
            "replaced_settings": {"type": "dict", "default": {}},
            "program": {"type": "str", "default": "etcd"},
            "system_user": {"type": "str"},
            "system_group": {"type": "str"},
            "packages": {"type": "list", "elements": "str", "default": []},
            "first_start_file": {"type": "path"},
            "settings_file": {"type": "path"},
            "member_files": {"type": "list", "elements": "path", "default": [], **VERBATIM},
            "unfinished_file": {"type": "path"},
            "history_file": {"type": "path"},
            "environment": {"type": "dict", "default": {}},
            "settings": {"type": "dict", "default": {}},
            "files": {"type": "list", "elements": "path", "default": [], **VERBATIM},
            "directories": {"type": "list", "elements": "path", "default": [], **VERBATIM},
            "read": {"type": "list", "elements": "path", "default": [], **VERBATIM},
            "certificates": CERTIFICATES,
            "trust_files": {"type": "list", "elements": "path", "default": [], **VERBATIM},
            "raft_files": {"type": "bool", "default": False},
            "expiry_files": {"type": "list", "elements": "path", "default": [], **VERBATIM},
            "expires_within_days": {"type": "float", "default": 30.0},
            "backup_timer": {"type": "path"},
            "backup_dir": {"type": "path", "default": "/var/backups/etcd"},
            "evidence": {"type": "dict", "options": _EVIDENCE},
            "jobs": {"type": "list", "elements": "dict", "default": [], "options": _JOB},
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(**describe_host(module.params, run_in_task))
    except OSError:
        # Only a failure needs it.
        from .host_info_failure import disk_failure  # pylint: disable=import-outside-toplevel

        result = disk_failure(module.params)
        if not result:
            raise
        module.fail_json(**result)


def describe_host(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Returns the state of the host's etcd service, data directory, files, certificates and scheduled jobs."""
    began = time.time()
    service = _find_etcd_service(params, run)
    if params["evidence"] and params["settings_file"]:
        params = {**params, "settings_file": settings_file_in_use(params["settings_file"], service)}
    # The environment of another tool's process says nothing about the role's settings.
    managed_pid = 0 if params["supervisor"] else service.pid
    launch = running_launch(managed_pid) if managed_pid else None
    # A unit that has started a container may have no process of its own.
    is_running = bool(service.pid) or (bool(params["supervisor"]) and _has_running_etcd(params["data_dir"], service))
    first_start = read_variables(params["first_start_file"])
    # The version that a restart would start, which may differ from the running one.
    release = binary_version(run, params["program"])
    trust = _trust_data(params["trust_files"])
    desired_environment = {**environment_of(params["settings"], release), **params["environment"]}
    if trust:
        desired_environment[TRUST_MARK] = trust["mark"]
    wal_dir = params["wal_dir"] or ""
    return {
        "changed": False,
        "host": {
            "name": params["name"],
            "peer_urls": params["peer_urls"],
            "client_urls": params["client_urls"],
            "data_dir": describe_data_dir(params["data_dir"], wal_dir, is_running=is_running),
            "running": is_running,
            "outdated": settings_needing_restart(managed_pid, desired_environment) if managed_pid else [],
            "changes": setting_changes(params, launch, release),
            "first_start": first_start_data(first_start),
            "past": prior_config(params, launch),
            "release": release or None,
            "raft_files": raft_files_data(params) if params["raft_files"] else None,
        },
        "history": _history_data(params) if params["history_file"] else None,
        "service": _service_data(params, run, service, managed_pid),
        "trust": trust,
        "system": _system_data(params, run),
        "version": release or None,
        "time": time.time(),
        "set_aside": set_aside_directories(params["data_dir"], wal_dir),
        **_files_data(params),
        **_jobs_data(params, run),
        "expiring": _expiring_certificates(params),
        "evidence": _diagnostic_evidence(params, run, service, launch, release, began) if params["evidence"] else None,
        # Last, because a write that hangs can block later reads.
        "disks": find_and_test_disks(params["data_dir"], wal_dir),
    }


def _trust_data(ca_files: t.Sequence[str]) -> Result | None:
    """Returns the certificates in the CA files and their digest, or None if no file is listed."""
    if not ca_files:
        return None
    bundles = [certificates_only(read_text(path)) for path in ca_files]
    return {"bundles": bundles, "mark": bundle_digest(bundles)}


def _service_data(params: t.Mapping[str, t.Any], run: Runner, service: Service, managed_pid: int) -> Result:
    """Returns the state of etcd's service. `managed_pid` is 0 if etcd is stopped, or managed by another tool."""
    return {
        "known": service.is_known,
        "masked": service.is_masked,
        "enabled": service.is_enabled,
        "state": service.state,
        "need_daemon_reload": service.needs_reload,
        "unchanged_since_start": bool(managed_pid) and _is_unchanged_since_start(params, service),
        "sandboxing": can_sandbox(),
        "marks": marker_variables(managed_pid) if managed_pid else {},
        **_dependents_data(params, run),
        **_hardening_data(params),
    }


def _system_data(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Returns whether etcd's user and group exist, the packages that are not on hold, and the path of Python."""
    return {
        "user": bool(params["system_user"]) and has_user(params["system_user"]),
        "group": bool(params["system_group"]) and has_group(params["system_group"]),
        "not_held": packages_not_held(run, params["packages"]),
        "python": sys.executable,
    }


def _files_data(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the checksums, permissions, contents and certificate states of the requested paths."""
    return {
        "files": {path: checksum(path) for path in params["files"]},
        "access": {
            **{path: access_of(path, follow=False) for path in params["files"]},
            **{path: access_of(path, follow=True) for path in params["directories"]},
        },
        "contents": {path: read_text_if_exists(path) for path in params["read"]},
        "certificates": [_certificate_data(options) for options in params["certificates"]],
    }


def _jobs_data(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Returns the status of the scheduled backup and of the other scheduled jobs."""
    backups = None
    if params["backup_timer"]:
        backups = _backup_job_status(run, params["backup_timer"], params["backup_dir"])
    jobs = {job["name"]: _job_status_with_unit(run, job["timer"], job["directory"]) for job in params["jobs"]}
    return {"backups": backups, "jobs": jobs}


def _diagnostic_evidence(
    params: t.Mapping[str, t.Any], run: Runner, service: Service, launch: Launch | None, release: str, began: float
) -> Result:
    """Returns the host's evidence for a diagnosis. `release` is empty if the etcd binary reports no version."""
    # Only a diagnosis needs it.
    from .._operations.evidence.collect import Subject, collect_evidence  # pylint: disable=import-outside-toplevel

    current = current_settings(params, launch)
    settings = {} if CONFIG_FILE in current else current
    failing_program = "" if release else params["program"]
    subject = Subject(
        service, params["data_dir"], params["wal_dir"] or "", settings, params["peer_urls"], failing_program
    )
    return dict(collect_evidence(run, params["evidence"], subject, began))


def _unit_file(params: t.Mapping[str, t.Any]) -> str:
    return f"/etc/systemd/system/{params['service']}.service"


def _hardening_data(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the field `hardening`: the directives with which the unit restricts etcd. Empty without a unit file."""
    unit_text = read_text(_unit_file(params))
    if not unit_text:
        return {}
    return {"hardening": hardening_of(unit_text)}


def _history_data(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the role's record of this host's past runs, with the revision and voters from its data directory."""
    history = read_history(params["history_file"], _unit_file(params), params["data_dir"], params["wal_dir"] or "")
    database = read_database(params["data_dir"])
    lost_in_database = database.lost_votes if database else ()
    votes = read_votes(params["data_dir"], params["wal_dir"] or "", lost_in_database)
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


def _find_etcd_service(params: t.Mapping[str, t.Any], run: Runner) -> Service:
    """Returns the state of etcd's systemd unit or static pod, or of a process that has neither."""
    supervisor = params["supervisor"] or {"kind": SYSTEMD, "name": params["service"]}
    if supervisor["kind"] == NONE:
        return Service(state=_RUNNING if is_in_use(params["data_dir"]) else "inactive")
    if supervisor["kind"] == SYSTEMD:
        return find_running_service(run, supervisor["name"])
    # The role's own members do not need it.
    from .._operations.service.static_pod import StaticPod  # pylint: disable=import-outside-toplevel

    return settled(StaticPod(supervisor["name"], params["data_dir"] or "").find)


def _has_running_etcd(data_dir: str, service: Service) -> bool:
    """Returns whether a process has the database open, other than an attempt of a restart loop."""
    if not is_in_use(data_dir):
        return False
    # The role's own members do not need it.
    from .._operations.discovery.processes import database_holder  # pylint: disable=import-outside-toplevel

    pid = database_holder(data_dir)
    # An embedded etcd has no process of its own.
    return outlives_start(pid, service) if pid else is_in_use(data_dir)


def _is_unchanged_since_start(params: t.Mapping[str, t.Any], service: Service) -> bool:
    """Returns whether etcd's binary, settings and TLS files are known to be unchanged since it started."""
    # Only a running member needs it.
    from .._operations.service import unchanged  # pylint: disable=import-outside-toplevel

    trial = unchanged.TrialInput(
        program=params["program"],
        user=params["system_user"],
        group=params["system_group"],
        settings_file=params["settings_file"],
        first_start_file=params["first_start_file"],
        certificates=[
            *(certificate["path"] for certificate in params["certificates"]),
            *filter(os.path.exists, params["expiry_files"]),
        ],
        keys=[certificate["key"] for certificate in params["certificates"] if certificate["key"]],
    )
    return unchanged.is_unchanged_since_start(service, trial)


def _dependents_data(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Returns the result fields for the units that stop with etcd: the active ones, and those recorded at a stop."""
    supervisor = params["supervisor"] or {"kind": SYSTEMD, "name": params["service"]}
    if supervisor["kind"] != SYSTEMD:
        return {"dependents": [], "dependents_recorded": False}
    units = set(active_dependents(run, supervisor["name"]))
    # The task that starts them reports a damaged record.
    with contextlib.suppress(Refused):
        units.update(recorded_dependents(supervisor["name"]))
    return {"dependents": sorted(units), "dependents_recorded": os.path.exists(record_path(supervisor["name"]))}


def _certificate_data(options: t.Mapping[str, t.Any]) -> Result:
    """Returns why a certificate needs renewal, if it does, and whether it is still usable."""
    spec = CertificateSpec(
        names=tuple(options["names"]),
        renew_before_days=options["renew_before_days"],
        key=options["key"] or "",
        key_type=options["key_type"] or "",
        ca=options["ca"] or "",
        given=options["given"] or "",
        given_key=options["given_key"] or "",
    )
    now = time.time()
    renewal_reason = why_certificate_is_due(options["path"], spec, now)
    return {
        "path": options["path"],
        "due": renewal_reason or None,
        "given": options["given"],
        "usable": is_usable_key_pair(options["path"], spec.key, now),
    }


def _expiring_certificates(params: t.Mapping[str, t.Any]) -> list[Result]:
    """Returns an entry for each certificate in `expiry_files` that expires within `expires_within_days`."""
    entries = []
    for path in params["expiry_files"]:
        certificates = expiring_in_file(params["name"], path, params["expires_within_days"], time.time())
        entries += [
            {"path": path, "ca": certificate.is_ca, "common_name": certificate.common_name, "days": certificate.days}
            for certificate in certificates
        ]
    return entries


def _backup_job_status(run: Runner, timer: str, directory: str) -> Result | None:
    """Returns the status and settings of the scheduled backup, or None if its timer file does not exist."""
    settings = backup_settings(timer)
    status = _job_status(run, timer, directory, settings["owner"] if settings else ())
    if status and settings:
        status["settings"] = settings
    return status


def _job_status_with_unit(run: Runner, timer: str, directory: str) -> Result | None:
    """Returns the status and unit name of a scheduled job, or None if its timer file does not exist."""
    status = _job_status(run, timer, directory)
    if not status:
        return None
    return {**status, "unit": os.path.basename(timer).rpartition(".")[0]}


def _job_status(run: Runner, timer: str, directory: str, owner: t.Sequence[str] = ()) -> Result | None:
    """Returns the state of a systemd timer and the result of its last run, or None if its file does not exist."""
    if not os.path.exists(timer):
        return None
    # Only hosts with a timer need it.
    from .._operations.host.job_status import find_schedule  # pylint: disable=import-outside-toplevel

    return find_schedule(run, timer, directory, owner=owner)
