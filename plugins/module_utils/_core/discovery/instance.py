# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""An etcd instance: a data directory, its settings, and what runs it."""

from __future__ import annotations

import re
import typing as t

from ..config.sources import Settings
from ..state.peer_urls import WILDCARD_ADDRESSES
from .launch import Launch, Loader, effective_settings, is_etcd
from .origins import DISTRIBUTIONS
from .pods import Pod
from .units import Unit

# Kinds of supervisors. An instance without one is a plain process, or part of a Kubernetes distribution.
SYSTEMD = "systemd"
STATIC_POD = "static_pod"
NONE = "none"

_DEFAULT_URLS = {"peer": "http://localhost:2380", "client": "http://localhost:2379"}


class Process(t.NamedTuple):
    """`service` is the unit of its control group, which may only be that of a login shell or of cron."""

    pid: int
    parent: int
    uid: int
    service: str
    binary: str
    launch: Launch


class Instance(t.NamedTuple):
    """`name` is a unit name or the path of a manifest. `next_settings` apply after a restart; empty if unknown."""

    settings: Settings
    kind: str = NONE
    name: str = ""
    is_running: bool = False
    is_enabled: bool = False
    next_settings: t.Mapping[str, str] = {}
    launch: Launch = Launch()
    binary: str = ""
    image: str = ""
    unit: Unit | None = None
    distribution: str = ""
    uid: int = 0

    @property
    def data_dir(self) -> str:
        return self.settings["data-dir"]


def find_instances(
    processes: t.Sequence[Process],
    units: t.Sequence[Unit],
    pods: t.Mapping[str, tuple[Pod, bool]],
    embedded: t.Mapping[str, bool],
    load: Loader,
    owner_of: t.Callable[[str], int],
) -> list[Instance]:
    """Joins running processes with their configuration.

    `pods` has each manifest's pod and whether it is in place. `embedded` has, for each installed distribution, whether
    its database is open. `owner_of` returns the user ID of a directory.
    """
    running = {process.pid: effective_settings(process.launch, load) for process in processes}
    configured = [
        *(_of_unit(unit, load) for unit in units),
        *(_of_pod(path, pod, is_enabled, load) for path, (pod, is_enabled) in pods.items()),
        *(_of_distribution(name, is_running, load) for name, is_running in embedded.items()),
    ]
    plain = []
    for process in processes:
        settings = running[process.pid]
        # Any user can start a process that names the data directory of another.
        data_dir = settings["data-dir"] if process.uid in (0, owner_of(settings["data-dir"])) else ""
        index = _supervisor_of(process, data_dir, configured)
        if index is None:
            plain.append(Instance(settings, is_running=True, launch=process.launch, uid=process.uid))
        else:
            one = configured[index]
            # A binary is later run as root, so it is never taken from a process that any user could have started.
            binary = process.binary if _is_main_process(process, one.unit) else one.binary
            configured[index] = one._replace(settings=settings, is_running=True, launch=process.launch, binary=binary)
    return [one for one in configured + plain if one.settings and one.settings.get("proxy", "off") == "off"]


def _of_unit(unit: Unit, load: Loader) -> Instance:
    """A unit that runs a script is known only through its variables, or through its process."""
    has_settings = unit.binary or "ETCD_DATA_DIR" in unit.launch.environment
    settings = effective_settings(unit.launch, load) if has_settings else {}
    return Instance(
        settings,
        SYSTEMD,
        unit.name,
        is_running=bool(unit.pid),
        is_enabled=unit.is_enabled,
        next_settings=settings if unit.binary else {},
        launch=unit.launch,
        binary=unit.binary if unit.binary.startswith("/") else "",
        unit=unit,
    )


def _of_pod(path: str, pod: Pod, is_enabled: bool, load: Loader) -> Instance:
    settings = effective_settings(pod.launch, load)
    return Instance(settings, STATIC_POD, path, False, is_enabled, settings, pod.launch, pod.binary, pod.image)


def _of_distribution(name: str, is_running: bool, load: Loader) -> Instance:
    launch = Launch((f"--config-file={DISTRIBUTIONS[name].config_file}",))
    settings = {**effective_settings(launch, load), "data-dir": DISTRIBUTIONS[name].data_dir}
    return Instance(settings, is_running=is_running, is_enabled=True, launch=launch, distribution=name)


def _is_main_process(process: Process, unit: Unit | None) -> bool:
    """The child of a main process counts only if that is a wrapper for etcd, unlike a general process supervisor."""
    if unit is None or not unit.pid:
        return False
    is_wrapper = is_etcd(unit.binary) or bool(re.search(r"(?m)^\s*ExecStart\s*=.*etcd", unit.text))
    return unit.pid == process.pid or (unit.pid == process.parent and is_wrapper)


def _supervisor_of(process: Process, data_dir: str, configured: t.Sequence[Instance]) -> int | None:
    """A container is not a child of what started it, and is recognized by its data directory."""
    owners = [index for index, one in enumerate(configured) if _is_main_process(process, one.unit)]
    owners += [
        index
        for index, one in enumerate(configured)
        if one.settings.get("data-dir") == data_dir and (one.kind != SYSTEMD or one.is_running)
    ]
    return next(iter(owners), None)


def urls_of(settings: t.Mapping[str, str]) -> dict[str, list[str]]:
    """The member's TCP URLs, by the names of the role's variables."""

    def urls(flag: str, default: str = "") -> list[str]:
        given = (url.strip().rstrip("/") for url in settings.get(flag, default).split(","))
        return [url for url in given if url.startswith("http")]

    peer_urls = urls("initial-advertise-peer-urls", _DEFAULT_URLS["peer"])
    return {
        "peer_urls": peer_urls,
        "client_urls": urls("advertise-client-urls", _DEFAULT_URLS["client"]),
        "listen_peer_urls": urls("listen-peer-urls", _DEFAULT_URLS["peer"]),
        "listen_client_urls": urls("listen-client-urls", _DEFAULT_URLS["client"]),
        "metrics_urls": urls("listen-metrics-urls"),
    }


def host_of(url: str) -> str:
    """The host of a URL, with the brackets of an IPv6 address."""
    return url.partition("://")[2].rpartition(":")[0]


def reachable_urls(urls: t.Iterable[str], address: str) -> list[str]:
    """Replaces wildcard addresses, which some members advertise by mistake, with the member's address."""
    return [url.replace(host_of(url), address, 1) if host_of(url) in WILDCARD_ADDRESSES else url for url in urls]
