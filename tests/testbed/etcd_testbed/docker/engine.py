# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The connection to the Docker engine, with one-line error messages."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator

import docker
import docker.errors
import requests.exceptions

from ..backend import BackendAbsent, BackendUnavailable
from .tunnel import tunnel_of_this_process

ANSWER_SECONDS = 5.0
"""Timeout of the version request on an idle machine."""
MAX_LOAD_FACTOR = 10
CALL_SECONDS = 60
"""Timeout of an API call, sized for a busy machine."""
OLDEST_API = (1, 41)
OLDEST_ENGINE = "20.10"
CONNECTIONS = 64

NOT_ANSWERING = (
    "the Docker engine at {address} does not respond; check `docker info`, restart the engine, or set DOCKER_HOST"
)


class EngineFailed(BackendUnavailable):
    """An engine call failed or timed out. The one-line message gives the operation and the error."""


def patience(seconds: float) -> float:
    """Scales a timeout for an idle machine by the load average per CPU."""
    load_per_cpu = os.getloadavg()[0] / (os.cpu_count() or 1)
    return seconds * min(max(1.0, load_per_cpu), MAX_LOAD_FACTOR)


def connect() -> docker.DockerClient:
    """Connects to the engine from DOCKER_HOST or the Docker context, or to the local one.

    Raises BackendUnavailable if the engine is unusable, within five seconds on an idle machine. Raises BackendAbsent if
    there is no engine or the user has no access.
    """
    address = engine_address()
    tunnel = tunnel_of_this_process()
    environment = {"DOCKER_HOST": f"unix://{tunnel.socket}"} if tunnel else None
    try:
        client = docker.from_env(
            environment=environment,
            timeout=patience(ANSWER_SECONDS),  # type: ignore[arg-type]
            max_pool_size=CONNECTIONS,
        )
        api_version = client.version()["ApiVersion"]
    except (docker.errors.DockerException, requests.exceptions.RequestException) as error:
        raise (BackendAbsent if is_absent(error) else BackendUnavailable)(why_unreachable(error, address)) from error
    if tuple(int(part) for part in api_version.split(".")) < OLDEST_API:
        raise BackendUnavailable(
            f"the Docker engine at {address} is too old (API {api_version}); the tests need Docker "
            f"{OLDEST_ENGINE} or newer"
        )
    client.api.timeout = CALL_SECONDS
    return client


def engine_address() -> str:
    return os.environ.get("DOCKER_HOST") or "the local socket"


def client_options() -> list[str]:
    """Returns the options with which the `docker` command reaches this engine, also from another shell."""
    return [f"-H={address}"] if (address := os.environ.get("DOCKER_HOST")) else []


def is_absent(error: BaseException) -> bool:
    """Returns whether there is no engine, or the user has no access to it.

    A DOCKER_HOST that points to a missing engine counts as a misconfiguration instead.
    """
    causes = list(chain_of(error))
    if any(isinstance(cause, PermissionError) for cause in causes):
        return True
    return not os.environ.get("DOCKER_HOST") and any(isinstance(cause, FileNotFoundError) for cause in causes)


def why_unreachable(error: BaseException, address: str) -> str:
    """Returns a one-line explanation and fix for a connection error."""
    causes = list(chain_of(error))
    if any(isinstance(cause, (requests.exceptions.Timeout, TimeoutError)) for cause in causes):
        return NOT_ANSWERING.format(address=address)
    if any(isinstance(cause, PermissionError) for cause in causes):
        return (
            f"no permission to use the Docker engine at {address}; add this user to the group `docker` and log "
            "in again, or use a rootless engine"
        )
    if any(isinstance(cause, (FileNotFoundError, ConnectionError)) for cause in causes):
        return f"no Docker engine at {address}; start it (systemctl start docker), or set DOCKER_HOST"
    return f"the Docker engine at {address} cannot be used: {one_line(causes[-1])}; check DOCKER_HOST and `docker info`"


def chain_of(error: BaseException) -> Iterator[BaseException]:
    """Yields the error, its causes, and the errors nested in their arguments."""
    visited: list[BaseException] = []
    pending: list[BaseException] = [error]
    while pending:
        current = pending.pop(0)
        if current in visited:
            continue
        visited.append(current)
        yield current
        nested = [current.__cause__, current.__context__, *current.args]
        pending.extend(candidate for candidate in nested if isinstance(candidate, BaseException))


@contextlib.contextmanager
def asking(what: str) -> Iterator[None]:
    """Converts Docker errors to an EngineFailed that names the operation."""
    try:
        yield
    except docker.errors.APIError as error:
        raise EngineFailed(f"cannot {what}: {one_line(error.explanation or error)}") from error
    except (docker.errors.DockerException, requests.exceptions.RequestException, TimeoutError) as error:
        raise EngineFailed(f"cannot {what}: {why_unreachable(error, engine_address())}") from error


def one_line(text: object) -> str:
    return " ".join(str(text).split())
