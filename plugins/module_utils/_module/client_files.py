# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""client_files: installs a client's etcd files and reloads the client."""

from __future__ import annotations

import os
import time
import typing as t

from .._client.errors import PREFLIGHT_FAILED, EtcdError
from .._core.config.client_config import CA_FILE, CERTIFICATE_FILE, ENVIRONMENT_FILE, GENERIC, KUBE_APISERVER, PATRONI
from .._core.config.client_processes import Delivered, address_of, client_processes
from .._operations.clients.certificate import handshake_problem, renewal_of, would_lose_trust
from .._operations.clients.delivery import Client, Delivery
from .._operations.clients.history import History
from .._operations.clients.processes import running_processes
from .._operations.host.host_files import HostFileProblem
from .._operations.host.programs import Runner
from .etcd_host_files import diff_of
from .etcd_module import VERBATIM
from .results import Result

_STRINGS = {"type": "list", "elements": "str", "default": [], **VERBATIM}
OPTIONS: dict[str, t.Any] = {
    "dest": {"type": "path", "required": True},
    "owner": {"type": "str", "default": "root"},
    "files": {"type": "dict", "default": {}, **VERBATIM},
    "secrets": {"type": "dict", "default": {}, "no_log": True, **VERBATIM},
    "live_files": _STRINGS,
    "reload_command": _STRINGS,
    "force_reload": {"type": "bool", "default": False},
    "request_reload": {"type": "bool", "default": False},
    "health_command": _STRINGS,
    "manifest": {"type": "path"},
    "flags": {"type": "dict", "default": {}, **VERBATIM},
    "certificate": {
        "type": "dict",
        "options": {
            "ca": {"type": "str", "default": "", **VERBATIM},
            "common_name": {"type": "str", **VERBATIM},
            "renew_before_days": {"type": "float", "default": 30.0},
            "accepted_by": _STRINGS,
        },
    },
    "processes": {
        "type": "dict",
        "options": {
            "type": {"type": "str", "default": GENERIC, "choices": [GENERIC, KUBE_APISERVER, PATRONI]},
            "endpoints": _STRINGS,
            "seconds": {"type": "float", "default": 0.0},
        },
    },
    "access": {
        "type": "dict",
        "options": {"endpoints": _STRINGS, "prefixes": _STRINGS, "login": {"type": "str", "no_log": True, **VERBATIM}},
    },
    "request_timeout": {"type": "float", "default": 5.0},
    "wait_timeout": {"type": "float", "default": 120.0},
}


def deliver(params: t.Mapping[str, t.Any], run: Runner, check_mode: bool) -> Result:
    """Raises EtcdError."""
    dest, files, secrets = params["dest"], params["files"], params["secrets"]
    for name in (name for name in (*files, *secrets) if "/" in name):
        raise EtcdError(PREFLIGHT_FAILED, f"{name} is not a file name", next_step="Put the directory in dest.")
    reload = {
        name: params[name] for name in ("live_files", "reload_command", "force_reload", "health_command", "flags")
    }
    client = Client(dest, params["owner"], files, secrets, manifest=params["manifest"] or "", **reload)
    try:
        found = {"installed": os.path.exists(f"{dest}/{ENVIRONMENT_FILE}"), **_certificate(params)}
        found.update(_processes(params))
        delivery = Delivery(client, run)
        if params.get("request_reload"):
            return {"changed": found["installed"] and delivery.request_reload(check_mode)}
        warning = "" if check_mode else _apply(delivery, params)
    except HostFileProblem as problem:
        raise EtcdError(PREFLIGHT_FAILED, problem.cause, next_step=f"{problem.next_step}.") from problem
    except OSError as error:
        message = f"cannot access {error.filename}: {error.strerror}"
        raise EtcdError(PREFLIGHT_FAILED, message, next_step="Check the path, and run the task with become.") from error
    renews = [f"{dest}/{CERTIFICATE_FILE} needs a new certificate: {found['due']}."] if found["due"] else []
    is_renewed = check_mode and renews and params["certificate"]["ca"]
    notes = [*renews, *(["The client is reloaded."] if delivery.needs_reload else [])]
    return {
        **found,
        "changed": bool(delivery.differences or delivery.needs_reload or is_renewed),
        "access_problem": _access_problem(params) if found["installed"] and not found["due"] else "",
        "changed_paths": list(dict.fromkeys(one.path for one in delivery.differences)),
        "interrupted": delivery.was_interrupted,
        "reloaded": delivery.needs_reload and not warning,
        "diff": [*map(diff_of, delivery.differences), *({"prepared": note + "\n"} for note in notes)],
        "warnings": [warning] if warning else [],
    }


def _access_problem(params: t.Mapping[str, t.Any]) -> str:
    access = params.get("access")
    if not access:
        return ""
    # Imported lazily, because only a restore needs the etcd client.
    from .._operations.clients.access import access_problem  # pylint: disable=import-outside-toplevel

    login, timeout = access["login"] or "", params["request_timeout"]
    return access_problem(params["dest"], access["endpoints"], login, access["prefixes"], timeout)


def _apply(delivery: Delivery, params: t.Mapping[str, t.Any]) -> str:
    """The history is saved first, so that an interruption cannot lose what the running processes started with."""
    if params["processes"] is None:
        return delivery.apply(params["wait_timeout"])
    History(params["dest"], params["processes"]["type"]).save()
    try:
        return delivery.apply(params["wait_timeout"])
    finally:
        History(params["dest"], params["processes"]["type"]).save()


def _processes(params: t.Mapping[str, t.Any]) -> Result:
    dest, wanted = params["dest"], params["processes"]
    if wanted is None:
        return {"endpoints": [], "processes": []}
    history = History(dest, wanted["type"])
    urls = [*wanted["endpoints"], *(url for _written, text in history.endpoints for url in text.split(","))]
    addresses = set(map(address_of, urls))
    client = Delivered(wanted["type"], dest, params["reload_command"], addresses, history.endpoints, history.bundles)
    return {
        "endpoints": history.installed.split(",") if history.installed else [],
        "processes": client_processes(running_processes(addresses, wanted["seconds"]), client),
    }


def _certificate(params: t.Mapping[str, t.Any]) -> Result:
    dest, wanted, bundle = params["dest"], params["certificate"], params["files"].get(CA_FILE)
    if wanted is None:
        return {"due": "", "can_wait": False, "loses_trust": False, "tls_problem": ""}
    urls = wanted["accepted_by"]
    renewal = renewal_of(dest, wanted["ca"], wanted["common_name"], wanted["renew_before_days"], time.time())
    return {
        "due": renewal.reason,
        "can_wait": renewal.can_wait,
        "loses_trust": bool(bundle) and would_lose_trust(dest, bundle),
        "tls_problem": handshake_problem(dest, urls, params["request_timeout"]) if urls else "",
    }
