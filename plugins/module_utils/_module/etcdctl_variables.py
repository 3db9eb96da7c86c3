# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ETCDCTL_* variables that do not map directly to an option (etcd etcdctl/ctlv3/command/global.go)."""

from __future__ import annotations

import re
import typing as t

Environment = t.Mapping[str, str]

COMMAND_TIMEOUT = "ETCDCTL_COMMAND_TIMEOUT"
DIAL_TIMEOUT = "ETCDCTL_DIAL_TIMEOUT"
INSECURE_TRANSPORT = "ETCDCTL_INSECURE_TRANSPORT"
SKIP_VERIFY = "ETCDCTL_INSECURE_SKIP_TLS_VERIFY"
_TLS_FILES = ("ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY")
_DEFAULT_ADDRESS = "127.0.0.1:2379"
_DEFAULT_COMMAND_SECONDS = 5.0

# The syntax of Go's strconv.ParseBool and time.ParseDuration.
_TRUE = ("1", "t", "T", "true", "True", "TRUE")
_FALSE = ("0", "f", "F", "false", "False", "FALSE")
_UNITS = {"ns": 1e-9, "us": 1e-6, "\u00b5s": 1e-6, "\u03bcs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}
_TERM = rf"([0-9]+(?:\.[0-9]*)?|\.[0-9]+)({'|'.join(_UNITS)})"


def requires_tls(environment: Environment) -> bool:
    """Returns whether etcdctl would use TLS for an endpoint without a scheme, even without certificate files."""
    return environment.get(INSECURE_TRANSPORT) in _FALSE or environment.get(SKIP_VERIFY) in _TRUE


def default_endpoint(environment: Environment) -> str | None:
    """Returns etcdctl's default endpoint, which has no scheme, if the variables enable TLS; otherwise None."""
    uses_tls = requires_tls(environment) or any(environment.get(name) for name in _TLS_FILES)
    if uses_tls:
        return _DEFAULT_ADDRESS
    return None


def request_timeout(environment: Environment) -> float | None:
    """Returns the sum of etcdctl's command and dial timeouts, or None if neither is set to a valid duration."""
    command_seconds = _parse_duration(environment.get(COMMAND_TIMEOUT, ""))
    dial_seconds = _parse_duration(environment.get(DIAL_TIMEOUT, ""))
    if command_seconds is None and dial_seconds is None:
        return None
    if command_seconds is None:
        command_seconds = _DEFAULT_COMMAND_SECONDS
    # A request includes connecting.
    return command_seconds + (dial_seconds or 0.0)


def _parse_duration(duration: str) -> float | None:
    """Returns the seconds of a Go duration such as `1m30s`, or None if it is invalid or negative."""
    if not re.fullmatch(rf"\+?(0|(?:{_TERM})+)", duration):
        return None
    return float(sum(float(number) * _UNITS[unit] for number, unit in re.findall(_TERM, duration)))


def ignored_variable_warnings(environment: Environment, options: t.Mapping[str, t.Any]) -> dict[str, str]:
    """Returns a warning, by name, for each ignored variable that would make etcdctl connect differently.

    The warnings do not contain the variables' values.
    """
    reasons = {
        name: "it is not a positive duration, such as 30s"
        for name in (COMMAND_TIMEOUT, DIAL_TIMEOUT)
        if environment.get(name) and _parse_duration(environment[name]) is None
    }
    if environment.get(SKIP_VERIFY) in _TRUE and options["validate_certs"]:
        reasons[SKIP_VERIFY] = "certificates are verified unless validate_certs is false"
    if environment.get("ETCDCTL_AUTH_JWT_TOKEN"):
        reasons["ETCDCTL_AUTH_JWT_TOKEN"] = "authentication uses username and password, or a client certificate"
    return {name: f"{name} is ignored: {reason}." for name, reason in reasons.items()}


def endpoint_problem(environment: Environment, endpoints: t.Sequence[str]) -> str:
    """Returns why a connection could reach another cluster than the variables mean, or lack their TLS; else empty."""
    if environment.get("ETCDCTL_DISCOVERY_SRV") and not _has_explicit_endpoints(environment, endpoints):
        return "ETCDCTL_DISCOVERY_SRV is not supported: unset it, or set endpoints to the members' client URLs"
    for name in (INSECURE_TRANSPORT, SKIP_VERIFY):
        if environment.get(name) and environment[name] not in (*_TRUE, *_FALSE):
            return f"{name} is neither true nor false: correct or unset it"
    return ""


def _has_explicit_endpoints(environment: Environment, endpoints: t.Sequence[str]) -> bool:
    """Returns whether the endpoints differ from both ETCDCTL_ENDPOINTS and the default."""
    implied = (environment.get("ETCDCTL_ENDPOINTS"), _DEFAULT_ADDRESS, f"http://{_DEFAULT_ADDRESS}")
    return ",".join(endpoints) not in implied
