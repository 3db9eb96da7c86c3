# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables with which the role reproduces another tool's member."""

from __future__ import annotations

import re
import typing as t

from ...config.environment import is_on
from ...config.settings import RESERVED_FLAGS
from ...discovery.instance import host_of, reachable_urls, urls_of
from ...options.checks import MAX_DAYS
from ...records.discovery import Data, InstanceData
from ...records.options import Variables
from ...state.peer_urls import are_loopback
from ..tls.host_certificates import FLAGS, HOST
from .selection import layout_of
from .unit_contents import unit_settings_of


def adopted_variables(instance: InstanceData, options: Variables) -> Data:
    """Returns the role variables that reproduce another tool's member, named without the prefix etcd_cluster_.

    `options` are the variables before anything is discovered.
    """
    variables = layout_of({**instance, "peer_urls": _peer_urls(instance)})
    for kind in ("peer", "client"):
        ports = {url.rpartition(":")[2] for url in variables[f"{kind}_urls"]}
        if len(ports) == 1:
            variables[f"{kind}_port"] = int(ports.pop())
    listeners = (*variables["listen_peer_urls"], *variables["listen_client_urls"])
    variables["allow_plaintext"] = any(url.startswith("http:") and not are_loopback([url]) for url in listeners)
    variables["settings"] = _kept_settings(instance, uses_tls=variables["tls"])
    variables["unit_settings"] = unit_settings_of(instance)
    # The sandbox would restrict the unit's other commands, and extend the unit's own allow lists.
    variables["sandbox"] = False
    variables.update(instance["schedule"])
    if variables["tls"]:
        variables.update(_certificate_variables(instance, options))
    return variables


def _kept_settings(instance: InstanceData, *, uses_tls: bool) -> Data:
    """Returns etcd_cluster_settings for an adopted member: its etcd flags, except those that the role sets itself."""
    kept = {name: _typed_setting(value) for name, value in instance["settings"].items() if name not in RESERVED_FLAGS}
    # With these off, etcd still requires a certificate, but does not take its common name for a user.
    for name in ("client-cert-auth", "peer-client-cert-auth"):
        kept.pop(name, None)
        if uses_tls and not is_on(instance["settings"].get(name, "")):
            kept[name] = False
    return kept


def _peer_urls(instance: InstanceData) -> list[str]:
    """Returns the peer URLs for an adopted member: those in its data, unless these are outdated loopback URLs."""
    stored = instance["peer_urls"]
    configured = urls_of(instance["settings"])
    listeners = reachable_urls(configured["listen_peer_urls"], "localhost")
    if not are_loopback(stored):
        return list(stored)
    # A member that was first started with etcd's defaults still has their peer URL in its data.
    if not are_loopback(configured["peer_urls"]):
        return configured["peer_urls"]
    served_on_loopback = {_without_host(url) for url in listeners if are_loopback([url])}
    if any(_without_host(url) in served_on_loopback for url in stored):
        return list(stored)
    return listeners


def _without_host(url: str) -> str:
    return url.replace(host_of(url), "")


def _certificate_variables(instance: InstanceData, options: Variables) -> Data:
    """Returns the role variables that keep an adopted member's certificates, or issue equivalent ones."""
    cas = instance["cas"].values()
    lifetimes = [min(ca["certificate_days"], MAX_DAYS) for ca in cas if ca["certificate_days"]]
    # `check` must not report a short-lived certificate that is not due yet.
    quarters = [lifetime // 4 for lifetime in lifetimes]
    variables: Data = {"renew_before_days": min([options.get("renew_before_days", 0), *quarters])}
    if options.get("certificates") == HOST:
        files = {name: instance["settings"].get(flag, "") for name, flag in FLAGS.items()}
        client = {f"host_{name}": path for name, path in instance["client"].items()}
        return {**variables, **files, **client, "certificates": HOST}
    names: set[str] = set()
    for ca in cas:
        names.update(ca["names"])
    variables["certificate_names"] = sorted(names - {"localhost", "127.0.0.1", "::1", "0.0.0.0"})  # noqa: S104
    if lifetimes:
        longest = max(lifetimes + [ca["days"] for ca in cas])
        variables.update(certificate_days=max(lifetimes), ca_days=min(longest, MAX_DAYS))
    return variables


def _typed_setting(value: str) -> t.Any:
    """Returns a flag's value as an int or bool if that converts back to the same text, and otherwise as a string."""
    if re.fullmatch("0|-?[1-9][0-9]*", value):
        return int(value)
    return {"true": True, "false": False}.get(value, value)
