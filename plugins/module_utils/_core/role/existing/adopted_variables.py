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
    """By their names without the prefix. `options` are the variables before anything is discovered."""
    layout = layout_of({**instance, "peer_urls": _peer_urls(instance)})
    ports = {kind: {url.rpartition(":")[2] for url in layout[f"{kind}_urls"]} for kind in ("peer", "client")}
    listeners = (*layout["listen_peer_urls"], *layout["listen_client_urls"])
    kept = {name: _typed(value) for name, value in instance["settings"].items() if name not in RESERVED_FLAGS}
    # With these off, etcd still requires a certificate, but does not take its common name for a user.
    for name in ("client-cert-auth", "peer-client-cert-auth"):
        kept.pop(name, None)
        if layout["tls"] and not is_on(instance["settings"].get(name, "")):
            kept[name] = False
    return {
        **layout,
        **{f"{kind}_port": int(port) for kind, some in ports.items() for port in some if len(some) == 1},
        "allow_plaintext": any(url.startswith("http:") and not are_loopback([url]) for url in listeners),
        "settings": kept,
        "unit_settings": unit_settings_of(instance),
        # It would restrict the unit's other commands, and extend the unit's own allow lists.
        "sandbox": False,
        **instance["schedule"],
        **(_certificates(instance, options) if layout["tls"] else {}),
    }


def _peer_urls(instance: InstanceData) -> list[str]:
    """A member that was first started with etcd's defaults still has their peer URL in its data."""
    stored, urls = instance["peer_urls"], urls_of(instance["settings"])
    listeners = reachable_urls(urls["listen_peer_urls"], "localhost")
    if not are_loopback(stored):
        return list(stored)
    if not are_loopback(urls["peer_urls"]):
        return urls["peer_urls"]
    served = {url.replace(host_of(url), "") for url in listeners if are_loopback([url])}
    return list(stored) if any(url.replace(host_of(url), "") in served for url in stored) else listeners


def _certificates(instance: InstanceData, options: Variables) -> Data:
    cas = instance["cas"].values()
    days = [min(ca["certificate_days"], MAX_DAYS) for ca in cas if ca["certificate_days"]]
    # `check` must not report a short-lived certificate that is not due yet.
    found: Data = {"renew_before_days": min([options.get("renew_before_days", 0), *(one // 4 for one in days)])}
    if options.get("certificates") == HOST:
        files = {name: instance["settings"].get(flag, "") for name, flag in FLAGS.items()}
        client = {f"host_{name}": path for name, path in instance["client"].items()}
        return {**found, **files, **client, "certificates": HOST}
    names = {name for ca in cas for name in ca["names"]}
    found["certificate_names"] = sorted(names - {"localhost", "127.0.0.1", "::1", "0.0.0.0"})  # noqa: S104
    if days:
        found.update(certificate_days=max(days), ca_days=min(max(*days, *(ca["days"] for ca in cas)), MAX_DAYS))
    return found


def _typed(value: str) -> t.Any:
    """Converts only spellings that etcd gets back unchanged."""
    return int(value) if re.fullmatch("0|-?[1-9][0-9]*", value) else {"true": True, "false": False}.get(value, value)
