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
from .._core.config.client_processes import DeliveredConfig, address_of, client_processes
from .._operations.clients.certificate import handshake_problem, renewal_of, would_lose_trust
from .._operations.clients.delivery import Client, Delivery
from .._operations.clients.history import History
from .._operations.clients.processes import running_processes
from .._operations.host.host_files import HostFileProblem
from .._operations.host.programs import run_in_task
from .host_files import diff_of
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


def deliver_client_files(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Installs a client's files and reloads it, or with `request_reload` only schedules a reload. Raises EtcdError."""
    client = _client_of(params)
    try:
        client_state = {
            "installed": os.path.exists(f"{params['dest']}/{ENVIRONMENT_FILE}"),
            **_describe_certificate(params),
            **_describe_processes(params),
        }
        delivery = Delivery(client, run_in_task)
        if params.get("request_reload"):
            return {"changed": client_state["installed"] and delivery.request_reload(check_mode)}
        warning = "" if check_mode else _apply_delivery(delivery, params)
    except HostFileProblem as problem:
        raise EtcdError(PREFLIGHT_FAILED, problem.cause, next_step=f"{problem.next_step}.") from problem
    except OSError as error:
        message = f"cannot access {error.filename}: {error.strerror}"
        raise EtcdError(PREFLIGHT_FAILED, message, next_step="Check the path, and run the task with become.") from error

    renewal_reason = client_state["due"]
    would_renew = check_mode and renewal_reason and params["certificate"]["ca"]
    can_test_access = client_state["installed"] and not renewal_reason
    return {
        **client_state,
        "changed": bool(delivery.differences or delivery.needs_reload or would_renew),
        "access_problem": _access_problem(params) if can_test_access else "",
        "changed_paths": list(dict.fromkeys(difference.path for difference in delivery.differences)),
        "interrupted": delivery.was_interrupted,
        "reloaded": delivery.needs_reload and not warning,
        "diff": _delivery_diff(delivery, params["dest"], renewal_reason),
        "warnings": [warning] if warning else [],
    }


def _client_of(params: t.Mapping[str, t.Any]) -> Client:
    """Returns the client that the options describe. Raises EtcdError if a file name contains a directory."""
    for name in (*params["files"], *params["secrets"]):
        if "/" in name:
            raise EtcdError(PREFLIGHT_FAILED, f"{name} is not a file name", next_step="Put the directory in dest.")
    return Client(
        params["dest"],
        params["owner"],
        params["files"],
        params["secrets"],
        manifest=params["manifest"] or "",
        live_files=params["live_files"],
        reload_command=params["reload_command"],
        force_reload=params["force_reload"],
        health_command=params["health_command"],
        flags=params["flags"],
    )


def _delivery_diff(delivery: Delivery, dest: str, renewal_reason: str) -> list[Result]:
    """Returns the diffs of the client's files, followed by notes about a certificate renewal and a reload."""
    diffs = [diff_of(difference) for difference in delivery.differences]
    if renewal_reason:
        diffs.append({"prepared": f"{dest}/{CERTIFICATE_FILE} needs a new certificate: {renewal_reason}.\n"})
    if delivery.needs_reload:
        diffs.append({"prepared": "The client is reloaded.\n"})
    return diffs


def _access_problem(params: t.Mapping[str, t.Any]) -> str:
    """Returns why the client cannot read its key prefixes; empty if it can, or if the option `access` is unset."""
    access = params.get("access")
    if not access:
        return ""
    # Imported lazily, because only a restore needs the etcd client.
    from .._operations.clients.access import access_problem  # pylint: disable=import-outside-toplevel

    login = access["login"] or ""
    timeout = params["request_timeout"]
    return access_problem(params["dest"], access["endpoints"], login, access["prefixes"], timeout)


def _apply_delivery(delivery: Delivery, params: t.Mapping[str, t.Any]) -> str:
    """Installs the files, reloads the client and updates its history. Returns a warning or an empty string."""
    if params["processes"] is None:
        return delivery.apply(params["wait_timeout"])
    # The history is saved first, so that an interruption cannot lose what the running processes started with.
    History(params["dest"], params["processes"]["type"]).save()
    try:
        return delivery.apply(params["wait_timeout"])
    finally:
        History(params["dest"], params["processes"]["type"]).save()


def _describe_processes(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the client's installed endpoints and running processes; both empty without the option `processes`."""
    dest = params["dest"]
    options = params["processes"]
    if options is None:
        return {"endpoints": [], "processes": []}
    history = History(dest, options["type"])
    urls = list(options["endpoints"])
    for _written_at, endpoints in history.endpoints:
        urls += endpoints.split(",")
    addresses = set(map(address_of, urls))
    client = DeliveredConfig(
        options["type"], dest, params["reload_command"], addresses, history.endpoints, history.bundles
    )
    return {
        "endpoints": history.installed.split(",") if history.installed else [],
        "processes": client_processes(running_processes(addresses, options["seconds"]), client),
    }


def _describe_certificate(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the result fields that say whether the client's certificate needs renewal, and whether TLS works."""
    dest = params["dest"]
    options = params["certificate"]
    bundle = params["files"].get(CA_FILE)
    if options is None:
        return {"due": "", "can_wait": False, "loses_trust": False, "tls_problem": ""}
    urls = options["accepted_by"]
    renewal = renewal_of(dest, options["ca"], options["common_name"], options["renew_before_days"], time.time())
    return {
        "due": renewal.reason,
        "can_wait": renewal.can_wait,
        "loses_trust": bool(bundle) and would_lose_trust(dest, bundle),
        "tls_problem": handshake_problem(dest, urls, params["request_timeout"]) if urls else "",
    }
