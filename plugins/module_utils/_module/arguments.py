# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options that modules share, and their conversion to the types of the lower layers."""

from __future__ import annotations

import os
import typing as t

from ansible.module_utils.common.parameters import AnsibleFallbackNotFound

from .._client.net.addresses import InvalidEndpoint
from .._core.refusals.refusal import ACCEPTABLE
from .etcd_module import KEEP_EMPTY

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions


def value_from_environment(variable: str) -> str:
    """Returns the value of an environment variable. Raises AnsibleFallbackNotFound if it is unset or empty."""
    value = os.environ.get(variable)
    # AWX sets every variable of a credential type, so an empty variable counts as unset.
    if not value:
        raise AnsibleFallbackNotFound
    return value


def _uses_etcdctl_variables() -> bool:
    """Returns whether any ETCDCTL_* variable is set. Most tasks have none, and need not import etcdctl_variables."""
    return any(name.startswith("ETCDCTL_") for name in os.environ)


def endpoints_from_environment(variable: str) -> str:
    """Returns the endpoints in `variable`, or else etcdctl's default endpoint if other variables enable TLS.

    Raises AnsibleFallbackNotFound if neither applies.
    """
    if not _uses_etcdctl_variables():
        raise AnsibleFallbackNotFound
    from .etcdctl_variables import default_endpoint  # pylint: disable=import-outside-toplevel

    endpoints = os.environ.get(variable) or default_endpoint(os.environ)
    if not endpoints:
        raise AnsibleFallbackNotFound
    return endpoints


def timeout_from_environment(*variables: str) -> float:
    """Returns the request timeout in seconds from etcdctl's timeout variables, which are Go durations.

    Raises AnsibleFallbackNotFound if none is set to a valid duration.
    """
    if not any(map(os.environ.get, variables)):
        raise AnsibleFallbackNotFound
    from .etcdctl_variables import request_timeout  # pylint: disable=import-outside-toplevel

    seconds = request_timeout(os.environ)
    if seconds is None:
        raise AnsibleFallbackNotFound
    return seconds


def user_from_environment(variable: str) -> str:
    """Returns the user name in an environment variable. Raises AnsibleFallbackNotFound if there is none."""
    name = os.environ.get(variable, "")
    # As in etcdctl, the value is `user:password` only if there is no other password.
    if not os.environ.get("ETCDCTL_PASSWORD"):
        name = name.partition(":")[0]
    if not name:
        raise AnsibleFallbackNotFound
    return name


def password_from_environment(variable: str, user_variable: str) -> str:
    """Returns the password in `variable`, or else from the `user:password` in `user_variable`.

    Raises AnsibleFallbackNotFound if there is none.
    """
    password = os.environ.get(variable) or os.environ.get(user_variable, "").partition(":")[2]
    if not password:
        raise AnsibleFallbackNotFound
    return password


CONNECTION: dict[str, dict[str, t.Any]] = {
    "endpoints": {
        "type": "list",
        "elements": "str",
        "default": ["http://127.0.0.1:2379"],
        "fallback": (endpoints_from_environment, ["ETCDCTL_ENDPOINTS"]),
        **KEEP_EMPTY,
    },
    "transport": {"type": "str", "choices": ["auto", "gateway", "grpc"], "default": "auto"},
    "ca_cert": {"type": "path", "fallback": (value_from_environment, ["ETCDCTL_CACERT"])},
    "client_cert": {"type": "path", "fallback": (value_from_environment, ["ETCDCTL_CERT"])},
    "client_key": {"type": "path", "fallback": (value_from_environment, ["ETCDCTL_KEY"])},
    "validate_certs": {"type": "bool", "default": True},
    "username": {"type": "str", "fallback": (user_from_environment, ["ETCDCTL_USER"]), **KEEP_EMPTY},
    "password": {
        "type": "str",
        "no_log": True,
        "fallback": (password_from_environment, ["ETCDCTL_PASSWORD", "ETCDCTL_USER"]),
        **KEEP_EMPTY,
    },
    "previous_password": {"type": "str", "no_log": True, **KEEP_EMPTY},
    "root_password_file": {"type": "path", "no_log": False},
    "request_timeout": {
        "type": "float",
        "default": 5.0,
        "fallback": (timeout_from_environment, ["ETCDCTL_COMMAND_TIMEOUT", "ETCDCTL_DIAL_TIMEOUT"]),
    },
}

CONNECTION_TOGETHER = [["client_cert", "client_key"], ["username", "password"]]

# The refusal codes that the user knowingly overrides.
ACCEPT: dict[str, dict[str, t.Any]] = {
    "accept": {"type": "list", "elements": "str", "choices": list(ACCEPTABLE), "default": []}
}

WAIT: dict[str, dict[str, t.Any]] = {
    "wait_timeout": {"type": "float", "default": 120.0},
    "stall_timeout": {"type": "float", "default": 60.0},
}

# Minimum values. Ansible validates the types of options, but not their ranges.
_MINIMUM_VALUES: dict[str, float] = {
    "bump_revision": 0,
    "min_revision": 0,
    "request_timeout": 0.1,
    "wait_timeout": 0,
    "stall_timeout": 0,
    "min_fault_tolerance": 0,
    "threshold": 0,
    "min_size": 0,
    "keep": 1,
    "keep_days": 0,
    "max_size": 1,
}


def range_problem(params: t.Mapping[str, t.Any]) -> str:
    """Returns the error message for the first numeric option that is out of range; empty if all are valid."""
    for name, minimum in _MINIMUM_VALUES.items():
        value = params.get(name)
        if value is not None and not minimum <= value < float("inf"):
            return f"{name} is {value:g}: it must be a number of at least {minimum:g}"
    return ""


def connection_options(params: t.Mapping[str, t.Any]) -> ConnectionOptions:
    """Returns a task's connection options, with the TLS that etcdctl's variables ask for. Raises InvalidEndpoint."""
    options = t.cast("ConnectionOptions", {name: params[name] for name in CONNECTION})
    if _uses_etcdctl_variables():
        from .etcdctl_variables import endpoint_problem, requires_tls  # pylint: disable=import-outside-toplevel

        endpoints = [url.strip() for url in options["endpoints"] if url.strip()]
        problem = endpoint_problem(os.environ, endpoints)
        if problem:
            raise InvalidEndpoint(problem)
        if requires_tls(os.environ):
            options["endpoints"] = [url if "://" in url else f"https://{url}" for url in endpoints]
    return options


def environment_warnings(params: t.Mapping[str, t.Any]) -> list[str]:
    """Returns warnings about ETCDCTL_* variables that are set but ignored; none without connection options."""
    if not CONNECTION.keys() <= params.keys() or not _uses_etcdctl_variables():
        return []
    from .etcdctl_variables import ignored_variable_warnings  # pylint: disable=import-outside-toplevel

    return list(ignored_variable_warnings(os.environ, params).values())
