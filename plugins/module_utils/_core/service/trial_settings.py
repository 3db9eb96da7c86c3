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
# etcd rejects an election timeout outside these limits.
_MIN_HEARTBEATS_PER_ELECTION = 5
_MAX_ELECTION_MS = 50000


class TrialSettings:
    """A member's settings, rewritten as the `environment` of an isolated single-member etcd in `directory`.

    `reserve_port` returns a new loopback port at each call.
    """

    def __init__(
        self, settings: t.Mapping[str, str], release: str, directory: str, log: str, reserve_port: t.Callable[[], int]
    ) -> None:
        self._directory = directory
        self._reserve_port = reserve_port
        self._ports: dict[str, int] = {}
        self._originals: dict[str, str] = {}
        # etcd treats an empty variable as unset.
        kept = {name: value for name, value in settings.items() if value and not _OMITTED.match(name)}
        trial = {name: self._trial_value(name, value, log) for name, value in {**_DEFAULTS, **kept}.items()}
        peer_urls = trial["ETCD_INITIAL_ADVERTISE_PEER_URLS"].split(",")
        self.environment = {
            **trial,
            **_fast_election(trial),
            # The peer certificate need not name the loopback address, from which the trial connects.
            **environment_of({"experimental-peer-skip-client-san-verification": True}, release),
            "ETCD_DATA_DIR": f"{directory}/data",
            "ETCD_INITIAL_CLUSTER": ",".join(f"{trial['ETCD_NAME']}={url}" for url in dict.fromkeys(peer_urls)),
            "ETCD_INITIAL_CLUSTER_STATE": "new",
        }

    def ports(self, name: str) -> dict[str, int]:
        """Returns one trial port for each of the schemes http and https that the URLs in the variable `name` use."""
        urls = filter(None, map(URL.match, self.environment[name].lower().split(",")))
        return {url["scheme"]: int(url["port"]) for url in urls if url["port"] and url["scheme"] in ("http", "https")}

    def with_originals(self, text: str) -> str:
        """Returns a message with the trial's addresses and paths replaced by the member's own."""
        pattern = "|".join(map(re.escape, sorted(self._originals, key=len, reverse=True)))
        return re.sub(pattern, lambda match: self._originals.get(match[0], ""), text)

    def _trial_value(self, name: str, value: str, log: str) -> str:
        """Returns the value of an ETCD_* variable for the isolated trial start, whose log file is `log`."""
        if name.endswith("_URLS"):
            return ",".join(self._trial_url(url, is_bound="_LISTEN_" in name) for url in value.split(","))
        if name in TLS_FILES:
            return self._substitute(value, f"{self._directory}/{name.lower()}")
        if name == "ETCD_LOG_OUTPUTS":
            return ",".join(self._log_outputs(value, log))
        if name == "ETCD_AUTH_TOKEN" and value.startswith("jwt,"):
            # Authentication is off, so a local user could have a token signed with the cluster's key.
            without_ttl = re.sub(r",ttl=([0-9.]+(ns|us|ms|s|m|h))+(?=,|$)|,ttl=0?(?=,|$)", "", value)
            return f"{without_ttl},ttl=-24h"
        if name == "ETCD_HOST_WHITELIST":
            return f"{value},{LOOPBACK}"
        if name == "ETCD_LOG_LEVEL" and value.lower() in ("error", "dpanic", "panic", "fatal"):
            # Flag errors and rejected connections are logged as warnings.
            return "warn" if value.islower() else "WARN"
        return value

    def _substitute(self, original: str, replacement: str) -> str:
        """Returns `replacement`, and remembers the original text so that messages can show it."""
        self._originals[replacement] = original
        return replacement

    def _trial_url(self, text: str, is_bound: bool) -> str:
        """Returns a URL with a loopback address or socket of the trial. `is_bound` means that etcd listens on it."""
        url = URL.match(text)
        if not url:
            return text
        if url["scheme"].lower() in ("unix", "unixs"):
            parent = "" if url["host"] else f"{self._directory}/"
            return self._substitute(text, f"{url['scheme']}://{parent}socket:{self._trial_port(text)}")
        # etcd rejects a name in a listen URL, and must do so in the trial too.
        host = "name.invalid" if is_bound and not bind_ip(url["host"]) else LOOPBACK
        address = f"{host}:{self._trial_port(url['address'])}" if url["port"] else host
        return text[: url.start("address")] + self._substitute(url["address"], address) + text[url.end() :]

    def _trial_port(self, address: str) -> int:
        """Returns the loopback port that stands in for an address, and reserves it on first use."""
        if address not in self._ports:
            self._ports[address] = self._reserve_port()
        return self._ports[address]

    def _log_outputs(self, value: str, log: str) -> t.Iterator[str]:
        """Yields the trial's replacement for each output in ETCD_LOG_OUTPUTS. The first file becomes `log`."""
        # The number of files stays the same, because log rotation checks it.
        for output in dict.fromkeys(value.replace("systemd/journal", "stderr").split(",")):
            if output in ("default", "stdout", "stderr"):
                yield output
            else:
                yield self._substitute(output, log)
                log += "_"


def _fast_election(settings: t.Mapping[str, str]) -> dict[str, str]:
    """Returns short Raft timeouts for a trial start, or nothing if etcd may reject the configured ones."""
    heartbeat = settings.get("ETCD_HEARTBEAT_INTERVAL", "100")
    election = settings.get("ETCD_ELECTION_TIMEOUT", "1000")
    are_numbers = (heartbeat + election).isdecimal()
    if are_numbers and 0 < _MIN_HEARTBEATS_PER_ELECTION * int(heartbeat) <= int(election) <= _MAX_ELECTION_MS:
        # Even a single member waits up to an election timeout.
        return {"ETCD_HEARTBEAT_INTERVAL": "10", "ETCD_ELECTION_TIMEOUT": "50"}
    return {}


def settings_outside_unit(settings: t.Mapping[str, str], unit: str, staged: t.Mapping[str, str]) -> dict[str, str]:
    """Returns the settings with the paths of CRLs and JWT keys resolved for a process outside the systemd unit.

    Omits a setting whose file exists only inside the running unit. `staged` maps a path to the file to use instead.
    """
    directories = service_values(unit, "WorkingDirectory") or [""]
    working_directory = directories[-1].lstrip("-").rstrip("/")
    private_paths = _private_paths(unit)

    def resolve(match: t.Match[str]) -> str:
        path = match[0]
        if not path.startswith("/"):
            path = f"{working_directory}/{path}"
        return staged.get(path, path)

    resolved = dict(settings)
    for name in _INPUT_PATHS.keys() & settings.keys():
        resolved[name] = re.sub(_INPUT_PATHS[name], resolve, settings[name])
        if any(path.startswith(private_paths) for path in re.findall(_INPUT_PATHS[name], resolved[name])):
            del resolved[name]
    return resolved


def _private_paths(unit: str) -> tuple[str, ...]:
    """Returns the path prefixes that exist only inside a running unit: credentials, runtime directories and mounts."""
    paths = ["/run/credentials/"]
    paths += [f"/run/{name}/" for name in service_values(unit, "RuntimeDirectory")]
    mounts = service_values(unit, "BindPaths") + service_values(unit, "BindReadOnlyPaths")
    # A mount has the form SOURCE[:DESTINATION[:OPTIONS]].
    paths += [mount.split(":")[1] for mount in mounts if ":" in mount]
    return tuple(paths)
