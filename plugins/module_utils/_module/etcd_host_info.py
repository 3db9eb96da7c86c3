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

from .._core.config.environment import environment_of, settings_for
from .._core.config.sources import CONFIG_FILE, Settings, changed_settings, process_settings
from .._core.discovery.launch import Launch, settings_without_file
from .._core.discovery.supervisors import NONE, STATIC_POD, SYSTEMD
from .._core.discovery.units import hardening_of
from .._core.state.hosts import DATA
from .._core.state.model import hex_id
from .._core.tls.trust import TRUST_MARK, bundle_digest
from .._formats.pki.pem import certificates_only
from .._operations.cluster.exceptions import Refused
from .._operations.data.data_dir import has_wal, inspect_data_dir, is_in_use, set_aside, wal_directory
from .._operations.data.database_file import read_database
from .._operations.data.raft_votes import read_votes
from .._operations.discovery.host_files import read_text
from .._operations.discovery.schedule import backup_settings
from .._operations.host.disks import find_disks
from .._operations.host.etcd_process import running_launch
from .._operations.host.file_facts import CertificateSpec, certificate_due, checksum, expiring, is_usable, text_of
from .._operations.host.history import read_history
from .._operations.host.host_files import access_of
from .._operations.host.programs import Runner, binary_version
from .._operations.host.service import Service, can_sandbox, find_service
from .._operations.host.service_environment import marker_variables, outdated, read_environment_file
from .._operations.host.system_facts import has_group, has_user, packages_not_held
from .._operations.service.dependents import active_dependents, record_path, recorded_dependents
from .commands import runner_of
from .etcd_module import DEPRECATED, VERBATIM, UnloggedModule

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
    "authority": {"type": "str", **DEPRECATED},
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
    "mutually_exclusive": [("ca", "authority")],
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
    module.exit_json(**describe_host(module.params, runner_of(module)))


def describe_host(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Returns the state of the host."""
    began, service = time.time(), _service(params, run)
    if params["evidence"] and params["settings_file"]:
        params = {**params, "settings_file": _settings_in_use(params["settings_file"], service)}
    # The environment of another tool's process says nothing about the role's settings.
    pid = 0 if params["supervisor"] else service.pid
    launch = running_launch(pid) if pid else None
    # A unit that has started a container may have no process of its own.
    is_running = bool(service.pid) or (bool(params["supervisor"]) and is_in_use(params["data_dir"]))
    first_start = read_environment_file(params["first_start_file"]) if params["first_start_file"] else {}
    # The version that a restart would start, which may differ from the running one.
    release = binary_version(run, params["program"])
    bundles = [certificates_only(read_text(path)) for path in params["trust_files"]]
    marks = {TRUST_MARK: bundle_digest(bundles)} if bundles else {}
    wanted = {**environment_of(params["settings"], release), **params["environment"], **marks}
    return {
        "changed": False,
        "host": {
            "name": params["name"],
            "peer_urls": params["peer_urls"],
            "client_urls": params["client_urls"],
            "data_dir": _data_dir(params["data_dir"], params["wal_dir"] or "", is_running=is_running),
            "running": is_running,
            "outdated": outdated(pid, wanted) if pid else [],
            "changes": _changes(params, launch, release),
            "first_start": _first_start(first_start),
            "past": _prior_config(params, launch),
            "release": release or None,
            "raft_files": _raft_files(params) if params["raft_files"] else None,
        },
        "history": _history(params) if params["history_file"] else None,
        "service": {
            "known": service.is_known,
            "masked": service.is_masked,
            "enabled": service.is_enabled,
            "state": service.state,
            "need_daemon_reload": service.needs_reload,
            "unchanged_since_start": bool(pid) and _is_unchanged(params, service),
            "sandboxing": can_sandbox(),
            "marks": marker_variables(pid) if pid else {},
            **_dependents(params, run),
            **_hardening(params),
        },
        "disks": find_disks(params["data_dir"], params["wal_dir"] or ""),
        "trust": {"bundles": bundles, "mark": marks[TRUST_MARK]} if bundles else None,
        "system": {
            "user": bool(params["system_user"]) and has_user(params["system_user"]),
            "group": bool(params["system_group"]) and has_group(params["system_group"]),
            "not_held": packages_not_held(run, params["packages"]),
            "python": sys.executable,
        },
        "version": release or None,
        "time": time.time(),
        "set_aside": set_aside(params["data_dir"], params["wal_dir"] or ""),
        "files": {path: checksum(path) for path in params["files"]},
        "access": {
            **{path: access_of(path, follow=False) for path in params["files"]},
            **{path: access_of(path, follow=True) for path in params["directories"]},
        },
        "contents": {path: text_of(path) for path in params["read"]},
        "certificates": [_certificate(wanted) for wanted in params["certificates"]],
        "backups": _backup_job(run, params["backup_timer"], params["backup_dir"]) if params["backup_timer"] else None,
        "jobs": {job["name"]: _named_job(run, job["timer"], job["directory"]) for job in params["jobs"]},
        "expiring": [one for path in params["expiry_files"] for one in _expiring(params, path)],
        "evidence": _evidence(params, run, service, launch, release, began) if params["evidence"] else None,
    }


def _settings_in_use(path: str, service: Service) -> str:
    """The unit may read the file from another directory than that of the inventory."""
    files = (line.rpartition(" (")[0] for line in service.shown("EnvironmentFiles").splitlines())
    return next((one for one in files if os.path.basename(one) == os.path.basename(path)), path)


def _evidence(
    params: t.Mapping[str, t.Any], run: Runner, service: Service, launch: Launch | None, release: str, began: float
) -> Result:
    # Only a diagnosis needs it.
    from .._operations.evidence.collect import Subject, collect_evidence  # pylint: disable=import-outside-toplevel

    current = _current_settings(params, launch)
    settings = {} if CONFIG_FILE in current else current
    failing = "" if release else params["program"]
    subject = Subject(service, params["data_dir"], params["wal_dir"] or "", settings, params["peer_urls"], failing)
    return dict(collect_evidence(run, params["evidence"], subject, began))


def _unit_file(params: t.Mapping[str, t.Any]) -> str:
    return f"/etc/systemd/system/{params['service']}.service"


def _hardening(params: t.Mapping[str, t.Any]) -> Result:
    text = read_text(_unit_file(params))
    return {"hardening": hardening_of(text)} if text else {}


def _history(params: t.Mapping[str, t.Any]) -> Result:
    found = read_history(params["history_file"], _unit_file(params), params["data_dir"], params["wal_dir"] or "")
    database = read_database(params["data_dir"])
    votes = read_votes(params["data_dir"], params["wal_dir"] or "", database.lost_votes if database else ())
    return {
        **found,
        "revision": database.revision if database else None,
        "lost_votes": list(map(hex_id, votes.lost)),
        "snapshot_voters": None if votes.snapshot_voters is None else list(map(hex_id, votes.snapshot_voters)),
    }


def _service(params: t.Mapping[str, t.Any], run: Runner) -> Service:
    supervisor = params["supervisor"] or {"kind": SYSTEMD, "name": params["service"]}
    if supervisor["kind"] == NONE:
        return Service(state=_RUNNING if is_in_use(params["data_dir"]) else "inactive")
    if supervisor["kind"] == SYSTEMD:
        return find_service(run, supervisor["name"])
    # The role's own members do not need it.
    from .._operations.service.static_pod import StaticPod  # pylint: disable=import-outside-toplevel

    return StaticPod(supervisor["name"], params["data_dir"] or "").find()


def _is_unchanged(params: t.Mapping[str, t.Any], service: Service) -> bool:
    # Only a running member needs it.
    from .._operations.service import unchanged  # pylint: disable=import-outside-toplevel

    trial = unchanged.TrialInput(
        program=params["program"],
        user=params["system_user"],
        group=params["system_group"],
        settings_file=params["settings_file"],
        first_start_file=params["first_start_file"],
        certificates=[
            *(one["path"] for one in params["certificates"]),
            *filter(os.path.exists, params["expiry_files"]),
        ],
        keys=[one["key"] for one in params["certificates"] if one["key"]],
    )
    return unchanged.is_unchanged_since_start(service, trial)


def _dependents(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    supervisor = params["supervisor"] or {"kind": SYSTEMD, "name": params["service"]}
    if supervisor["kind"] != SYSTEMD:
        return {"dependents": [], "dependents_recorded": False}
    units = set(active_dependents(run, supervisor["name"]))
    # The task that starts them reports a damaged record.
    with contextlib.suppress(Refused):
        units.update(recorded_dependents(supervisor["name"]))
    return {"dependents": sorted(units), "dependents_recorded": os.path.exists(record_path(supervisor["name"]))}


def _file_settings(params: t.Mapping[str, t.Any]) -> Settings:
    variables = read_environment_file(params["settings_file"]) if params["settings_file"] else {}
    return process_settings((), variables)


def _current_settings(params: t.Mapping[str, t.Any], launch: Launch | None) -> Settings:
    """Those of the process, or else those with which it would start."""
    return process_settings(launch.arguments, launch.environment) if launch else _file_settings(params)


def _replaced_settings(params: t.Mapping[str, t.Any], launch: Launch | None) -> Settings:
    """What discovery has found for another tool's unit; empty once the role's unit has started the process."""
    is_own = launch is not None and "QUORUM_ETCD_UNIT" in launch.environment
    return {} if is_own else dict(params["replaced_settings"])


def _changes(params: t.Mapping[str, t.Any], launch: Launch | None, release: str) -> Result:
    old = _replaced_settings(params, launch) or _current_settings(params, launch)
    return changed_settings(old, settings_for(params["settings"], release)) if old and params["settings"] else {}


def _certificate(one: t.Mapping[str, t.Any]) -> Result:
    wanted = CertificateSpec(
        names=tuple(one["names"]),
        renew_before_days=one["renew_before_days"],
        key=one["key"] or "",
        key_type=one["key_type"] or "",
        ca=one["ca"] or one["authority"] or "",
        given=one["given"] or "",
        given_key=one["given_key"] or "",
    )
    now = time.time()
    due = certificate_due(one["path"], wanted, now)
    return {
        "path": one["path"],
        "due": due or None,
        "given": one["given"],
        "usable": is_usable(one["path"], wanted.key, now),
    }


def _expiring(params: t.Mapping[str, t.Any], path: str) -> list[Result]:
    return [
        {"path": path, "ca": one.is_ca, "common_name": one.common_name, "days": one.days}
        for one in expiring(params["name"], path, params["expires_within_days"], time.time())
    ]


def _backup_job(run: Runner, timer: str, directory: str) -> Result | None:
    found = _job(run, timer, directory)
    settings = backup_settings(timer)
    if found and settings:
        found["settings"] = settings
    return found


def _named_job(run: Runner, timer: str, directory: str) -> Result | None:
    found = _job(run, timer, directory)
    return found and {**found, "unit": os.path.basename(timer).rpartition(".")[0]}


def _job(run: Runner, timer: str, directory: str) -> Result | None:
    if not os.path.exists(timer):
        return None
    # Only hosts with a timer need it.
    from .._operations.host.job_status import find_schedule  # pylint: disable=import-outside-toplevel

    return find_schedule(run, timer, directory)


def _prior_config(params: t.Mapping[str, t.Any], launch: Launch | None) -> Result:
    """Evidence that the host was configured as a member before."""
    data_dir, wal_dir = _directories(_configured_settings(params, launch))
    process_data_dir, process_wal_dir = _directories(settings_without_file(launch) if launch else {})
    return {
        "files": [path for path in params["member_files"] if os.path.exists(path)],
        "data_dir": data_dir or None,
        "process_data_dir": process_data_dir or None,
        "holds_data": bool(data_dir) and not inspect_data_dir(data_dir).is_vacant,
        "wal_dir": wal_dir or None,
        "process_wal_dir": process_wal_dir or None,
        "holds_log": bool(wal_dir) and has_wal(wal_dir),
        "unfinished": bool(params["unfinished_file"]) and os.path.exists(params["unfinished_file"]),
    }


def _configured_settings(params: t.Mapping[str, t.Any], launch: Launch | None) -> Settings:
    """Another tool may have a file at the path of the role's, whose values its unit overrides or ignores."""
    in_file = _file_settings(params)
    replaced = _replaced_settings(params, launch)
    is_same_member = replaced.get("data-dir") == os.path.normpath(params["data_dir"])
    return replaced if in_file and is_same_member else in_file


def _directories(settings: Settings) -> tuple[str, str]:
    """The data directory and the WAL directory; empty if unknown."""
    data_dir = settings.get("data-dir", "")
    wal_dir = settings.get("wal-dir", "")
    if not (data_dir or wal_dir):
        return "", ""
    return data_dir and os.path.normpath(data_dir), wal_directory(data_dir, wal_dir)


def _data_dir(path: str, wal_dir: str, is_running: bool) -> Result:
    found = inspect_data_dir(path, wal_dir)
    # A running member reports its versions through the API, which is cheaper.
    content = None if is_running or found.state != DATA else read_database(path)
    return {
        "path": os.path.normpath(path),
        "wal_dir": wal_directory(path, wal_dir),
        "state": found.state,
        "member_id": hex_id(found.member_id) if found.member_id else None,
        "cluster_id": hex_id(found.cluster_id) if found.cluster_id else None,
        "storage_version": content.storage_version if content else None,
        "cluster_version": content.cluster_version if content else None,
        "reason": found.reason or None,
    }


def _raft_files(params: t.Mapping[str, t.Any]) -> Result:
    # Only an upgrade needs it.
    from .._operations.data.raft_files import examine_raft_files  # pylint: disable=import-outside-toplevel

    found = examine_raft_files(params["data_dir"], params["wal_dir"] or "")
    content = read_database(params["data_dir"])
    return {
        "snapshot_index": found.snapshot_index,
        "last_v2_request_index": found.last_v2_request_index,
        "last_v2_read_index": found.last_v2_read_index,
        "v2_keys": list(found.v2_keys),
        "last_index": found.last_index,
        "last_change_index": found.last_change_index,
        "stored_index": (content.consistent_index if content else None) or 0,
        "removed": [hex_id(number) for number in (content.removed if content else None) or ()],
        # Without the database the removed members are unknown, and an upgrade needs them.
        "reason": found.reason or (None if content else "the database cannot be read"),
    }


def _first_start(first_start: t.Mapping[str, str]) -> Result | None:
    if "ETCD_INITIAL_CLUSTER" not in first_start:
        return None
    return {
        "initial_cluster": first_start["ETCD_INITIAL_CLUSTER"],
        "state": first_start.get("ETCD_INITIAL_CLUSTER_STATE", ""),
    }
