# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrites a member's settings for an isolated trial start. An invalid value stays invalid, so that etcd reports it."""

from __future__ import annotations

import re
import typing as t

from ..config.environment import environment_of
from .listen_addresses import LOOPBACK, URL, bind_ip
from .preflight import TLS_FILES
from .unit_check import service_values

_OMITTED = re.compile(
    r"(?!ETCD_)|ETCD_(EXPERIMENTAL_)?"
    r"(DISCOVERY|PROXY|CONFIG_FILE|WAL_DIR|FORCE_NEW_CLUSTER|ENABLE_DISTRIBUTED_TRACING|PEER_SKIP_CLIENT_SAN)"
)
_DEFAULTS = {
    "ETCD_NAME": "default",
    "ETCD_LISTEN_PEER_URLS": "http://localhost:2380",
    "ETCD_INITIAL_ADVERTISE_PEER_URLS": "http://localhost:2380",
    "ETCD_LISTEN_CLIENT_URLS": "http://localhost:2379",
    "ETCD_ADVERTISE_CLIENT_URLS": "http://localhost:2379",
}
# The paths in settings that name files which the role does not manage.
_INPUT_PATHS = {
    "ETCD_CLIENT_CRL_FILE": r".+",
    "ETCD_PEER_CRL_FILE": r".+",
    "ETCD_AUTH_TOKEN": r"(?<=-key=)[^,]+",
}
_MAX_ELECTION_MS = 50000


class TrialSettings:
    """`environment` is for an etcd in `directory`. `reserve_port` returns a new loopback port at each call."""

    def __init__(
        self, settings: t.Mapping[str, str], release: str, directory: str, log: str, reserve_port: t.Callable[[], int]
    ) -> None:
        self._directory = directory
        self._reserve_port = reserve_port
        self._ports: dict[str, int] = {}
        self._originals: dict[str, str] = {}
        # etcd treats an empty variable as unset.
        kept = {**_DEFAULTS, **{name: value for name, value in settings.items() if value and not _OMITTED.match(name)}}
        for name, value in kept.items():
            if name.endswith("_URLS"):
                kept[name] = ",".join(self._url(url, "_LISTEN_" in name) for url in value.split(","))
            elif name in TLS_FILES:
                kept[name] = self._replace(value, f"{directory}/{name.lower()}")
            elif name == "ETCD_LOG_OUTPUTS":
                kept[name] = ",".join(self._log_outputs(value, log))
            elif name == "ETCD_AUTH_TOKEN" and value.startswith("jwt,"):
                # Authentication is off, so a local user could have a token signed with the cluster's key.
                kept[name] = re.sub(r",ttl=([0-9.]+(ns|us|ms|s|m|h))+(?=,|$)|,ttl=0?(?=,|$)", "", value) + ",ttl=-24h"
            elif name == "ETCD_HOST_WHITELIST":
                kept[name] = f"{value},{LOOPBACK}"
            elif name == "ETCD_LOG_LEVEL" and value.lower() in ("error", "dpanic", "panic", "fatal"):
                # Flag errors and rejected connections are logged as warnings.
                kept[name] = "warn" if value.islower() else "WARN"
        peers = kept["ETCD_INITIAL_ADVERTISE_PEER_URLS"].split(",")
        self.environment = {
            **kept,
            **_fast_election(kept),
            # The peer certificate need not name the loopback address, from which the trial connects.
            **environment_of({"experimental-peer-skip-client-san-verification": True}, release),
            "ETCD_DATA_DIR": f"{directory}/data",
            "ETCD_INITIAL_CLUSTER": ",".join(f"{kept['ETCD_NAME']}={url}" for url in dict.fromkeys(peers)),
            "ETCD_INITIAL_CLUSTER_STATE": "new",
        }

    def ports(self, name: str) -> dict[str, int]:
        """One port for each of the schemes http and https that a variable uses."""
        urls = filter(None, map(URL.match, self.environment[name].lower().split(",")))
        return {url["scheme"]: int(url["port"]) for url in urls if url["port"] and url["scheme"] in ("http", "https")}

    def with_originals(self, text: str) -> str:
        """Puts the member's addresses and paths back into a message."""
        pattern = "|".join(map(re.escape, sorted(self._originals, key=len, reverse=True)))
        return re.sub(pattern, lambda found: self._originals.get(found[0], ""), text)

    def _replace(self, original: str, replacement: str) -> str:
        self._originals[replacement] = original
        return replacement

    def _url(self, text: str, is_bound: bool) -> str:
        url = URL.match(text)
        if not url:
            return text
        if url["scheme"].lower() in ("unix", "unixs"):
            parent = "" if url["host"] else f"{self._directory}/"
            return self._replace(text, f"{url['scheme']}://{parent}socket:{self._port(text)}")
        host = "name.invalid" if is_bound and not bind_ip(url["host"]) else LOOPBACK
        address = f"{host}:{self._port(url['address'])}" if url["port"] else host
        return text[: url.start("address")] + self._replace(url["address"], address) + text[url.end() :]

    def _port(self, address: str) -> int:
        if address not in self._ports:
            self._ports[address] = self._reserve_port()
        return self._ports[address]

    def _log_outputs(self, value: str, log: str) -> t.Iterator[str]:
        """Keeps the number of files, which log rotation checks. The first one becomes the trial's log."""
        for output in dict.fromkeys(value.replace("systemd/journal", "stderr").split(",")):
            if output in ("default", "stdout", "stderr"):
                yield output
            else:
                yield self._replace(output, log)
                log += "_"


def _fast_election(settings: t.Mapping[str, str]) -> dict[str, str]:
    """Even a single member waits up to an election timeout. Values that etcd may reject are not replaced."""
    heartbeat, election = settings.get("ETCD_HEARTBEAT_INTERVAL", "100"), settings.get("ETCD_ELECTION_TIMEOUT", "1000")
    if (heartbeat + election).isdecimal() and 0 < 5 * int(heartbeat) <= int(election) <= _MAX_ELECTION_MS:
        return {"ETCD_HEARTBEAT_INTERVAL": "10", "ETCD_ELECTION_TIMEOUT": "50"}
    return {}


def outside_unit(settings: t.Mapping[str, str], unit: str, staged: t.Mapping[str, str]) -> dict[str, str]:
    """Resolves the paths of CRLs and JWT keys. Omits a setting whose file exists only inside the running unit."""
    cwd = ["", *service_values(unit, "WorkingDirectory")][-1].lstrip("-").rstrip("/")
    binds = [bind.split(":") for key in ("BindPaths", "BindReadOnlyPaths") for bind in service_values(unit, key)]
    private = (
        "/run/credentials/",
        *(f"/run/{name}/" for name in service_values(unit, "RuntimeDirectory")),
        *(bind[1] for bind in binds if len(bind) > 1),
    )

    def resolve(found: t.Match[str]) -> str:
        path = found[0] if found[0].startswith("/") else f"{cwd}/{found[0]}"
        return staged.get(path, path)

    resolved = dict(settings)
    for name in _INPUT_PATHS.keys() & settings.keys():
        resolved[name] = re.sub(_INPUT_PATHS[name], resolve, settings[name])
        if any(path.startswith(private) for path in re.findall(_INPUT_PATHS[name], resolved[name])):
            del resolved[name]
    return resolved
