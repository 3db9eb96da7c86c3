# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs a client's etcd files, and reloads the client."""

from __future__ import annotations

import contextlib
import os
import time
import typing as t
from types import MappingProxyType

from .._client.errors import PREFLIGHT_FAILED, EtcdError
from .._core.config.client_config import CA_FILE, CERTIFICATE_FILE, ENVIRONMENT_FILE
from .._core.config.client_processes import DeliveredConfig, address_of, client_processes
from .._core.records.clients import ClientState
from .._core.refusals.file_errors import ExposedSecret, file_step
from .._operations.clients.certificate import handshake_problem, renewal_of, would_lose_trust
from .._operations.clients.delivery import Client, Delivery
from .._operations.clients.history import History
from .._operations.clients.processes import running_processes
from .._operations.host.host_files import HostFileProblem
from .._operations.host.programs import run_in_task
from .host_files import diff_of
from .results import Outcome, Result

if t.TYPE_CHECKING:
    from .._core.records.clients import AccessTest, CertificateRequirements, ProcessData, ProcessSearch

_RENEW_BEFORE_DAYS = 30.0


class Delivered(ClientState, Outcome):
    """The result of `deliver`."""


def deliver(
    dest: str,
    owner: str = "root",
    files: t.Mapping[str, str] = MappingProxyType({}),
    secrets: t.Mapping[str, str] = MappingProxyType({}),
    live_files: t.Sequence[str] = (),
    reload_command: t.Sequence[str] = (),
    force_reload: bool = False,
    health_command: t.Sequence[str] = (),
    manifest: str = "",
    flags: t.Mapping[str, str] = MappingProxyType({}),
    certificate: CertificateRequirements | None = None,
    processes: ProcessSearch | None = None,
    access: AccessTest | None = None,
    request_timeout: float = 5.0,
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> Delivered:
    """Installs a client's files in `dest`, reloads the client, and waits until it is healthy. Raises EtcdError.

    `files` and `secrets` are texts by file name. If the static pod `manifest` exists, it gets the `flags`, and is
    restarted instead of running `reload_command`. The next call repeats a reload that has failed or was interrupted.
    `wait_timeout` applies to the reload, and again to the health command.
    """
    client = Client(
        dest, owner, files, secrets, live_files, reload_command, health_command, manifest, flags, force_reload
    )
    with _as_preflight_failure():
        state: ClientState = {
            "installed": _is_installed(dest),
            **_describe_certificate(client, certificate, request_timeout),
            **_describe_processes(client, processes),
        }
        delivery = Delivery(client, run_in_task)
        warning = "" if check_mode else _apply_delivery(delivery, dest, processes, wait_timeout)

    renewal_reason = state["due"]
    would_renew = check_mode and renewal_reason and certificate and certificate.get("ca")
    can_test_access = state["installed"] and not renewal_reason
    report: Delivered = {
        "changed": bool(delivery.differences or delivery.needs_reload or would_renew),
        "access_problem": _access_problem(dest, access, request_timeout) if access and can_test_access else "",
        "changed_paths": list(dict.fromkeys(difference.path for difference in delivery.differences)),
        "interrupted": delivery.was_interrupted,
        "diff": _delivery_diff(delivery, dest, renewal_reason),
        "warnings": [warning] if warning else [],
    }
    return t.cast(Delivered, {**state, **report})


def request_reload(
    dest: str, reload_command: t.Sequence[str] = (), manifest: str = "", check_mode: bool = False
) -> Outcome:
    """Marks an installed client, so that the next delivery of its files reloads it. Raises EtcdError."""
    client = Client(dest, reload_command=reload_command, manifest=manifest)
    with _as_preflight_failure():
        return {"changed": _is_installed(dest) and Delivery(client, run_in_task).request_reload(check_mode)}


def _is_installed(dest: str) -> bool:
    return os.path.exists(f"{dest}/{ENVIRONMENT_FILE}")


@contextlib.contextmanager
def _as_preflight_failure() -> t.Iterator[None]:
    """Converts a problem with the client's files to an EtcdError."""
    try:
        yield
    except HostFileProblem as problem:
        raise EtcdError(PREFLIGHT_FAILED, problem.cause, next_step=f"{problem.next_step}.") from problem
    except ExposedSecret as error:
        message = f"cannot write {error.filename}: {error.strerror}"
        raise EtcdError(PREFLIGHT_FAILED, message, next_step=file_step(error)) from error
    except OSError as error:
        message = f"cannot access {error.filename}: {error.strerror}"
        raise EtcdError(PREFLIGHT_FAILED, message, next_step="Check the path, and run the task with become.") from error


def _delivery_diff(delivery: Delivery, dest: str, renewal_reason: str) -> list[Result]:
    """Returns the diffs of the client's files, followed by notes about a certificate renewal and a reload."""
    diffs = [diff_of(difference) for difference in delivery.differences]
    if renewal_reason:
        diffs.append({"prepared": f"{dest}/{CERTIFICATE_FILE} needs a new certificate: {renewal_reason}.\n"})
    if delivery.needs_reload:
        diffs.append({"prepared": "The client is reloaded.\n"})
    return diffs


def _access_problem(dest: str, access: AccessTest, timeout: float) -> str:
    """Returns why the client cannot read its key prefixes; empty if it can."""
    # Imported lazily, because only a restore needs the etcd client.
    from .._operations.clients.access import access_problem  # pylint: disable=import-outside-toplevel

    return access_problem(dest, access["endpoints"], access["login"], access["prefixes"], timeout)


def _apply_delivery(delivery: Delivery, dest: str, search: ProcessSearch | None, seconds: float) -> str:
    """Installs the files, reloads the client and updates its history. Returns a warning or an empty string."""
    if search is None:
        return delivery.apply(seconds)
    # The history is saved first, so that an interruption cannot lose what the running processes started with.
    History(dest, search["type"]).save()
    try:
        return delivery.apply(seconds)
    finally:
        History(dest, search["type"]).save()


def _describe_processes(client: Client, search: ProcessSearch | None) -> ClientState:
    """Returns the client's installed endpoints and running processes; both empty without a `search`."""
    if search is None:
        return {"endpoints": [], "processes": []}
    history = History(client.directory, search["type"])
    urls = list(search["endpoints"])
    for _written_at, endpoints in history.endpoints:
        urls += endpoints.split(",")
    addresses = set(map(address_of, urls))
    config = DeliveredConfig(
        search["type"], client.directory, client.reload_command, addresses, history.endpoints, history.bundles
    )
    found = client_processes(running_processes(addresses, search["seconds"]), config)
    return {
        "endpoints": history.installed.split(",") if history.installed else [],
        "processes": t.cast("list[ProcessData]", found),
    }


def _describe_certificate(client: Client, required: CertificateRequirements | None, timeout: float) -> ClientState:
    """Returns whether the client's certificate needs renewal, and whether TLS works."""
    if required is None:
        return {"due": "", "can_wait": False, "loses_trust": False, "tls_problem": ""}
    dest = client.directory
    bundle = client.contents.get(CA_FILE, "")
    urls = required.get("accepted_by")
    days = required.get("renew_before_days", _RENEW_BEFORE_DAYS)
    renewal = renewal_of(dest, required.get("ca", ""), required.get("common_name"), days, time.time())
    return {
        "due": renewal.reason,
        "can_wait": renewal.can_wait,
        "loses_trust": bool(bundle) and would_lose_trust(dest, bundle),
        "tls_problem": handshake_problem(dest, urls, timeout) if urls else "",
    }
