# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An etcd instance: a data directory, its settings, and what runs it."""

from __future__ import annotations

import typing as t

from ..config.sources import Settings, conflicting_variables, supplied_settings
from ..state.peer_urls import WILDCARD_ADDRESSES
from .evidence import Neighbor, Process, companions, may_start_member, runs
from .files import Files, NotUnderstood, WouldNotStart
from .launch import Launch, effective_settings, is_within
from .origins import DISTRIBUTIONS
from .pods import etcd_pod
from .start import NotAMember, Start, start_of
from .supervisors import NONE, STATIC_POD, SYSTEMD
from .units import ROLE_HEADER, Unit, readable_variables

_DEFAULT_URLS = {"peer": "http://localhost:2380", "client": "http://localhost:2379"}


class Host(t.NamedTuple):
    """What discovery has observed.

    `manifests` has the file that holds each manifest now, by the path that it has while its pod runs. `embedded` has,
    for each installed distribution, whether its database is open.
    """

    processes: t.Sequence[Process] = ()
    units: t.Sequence[Unit] = ()
    manifests: t.Mapping[str, str] = {}
    embedded: t.Mapping[str, bool] = {}
    neighbors: t.Sequence[Neighbor] = ()
    own_group: str = ""


class Instance(t.NamedTuple):
    """`name` is a unit name or the path of a manifest. `next_settings` apply after a restart; empty if unknown.

    An instance is not understood if it has a `problem`, and then has no settings. `start_problem` is why the next start
    is known to fail. `start` is None unless the command of a unit is understood.
    """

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
    problem: str = ""
    start_problem: str = ""
    start: Start | None = None
    companions: tuple[str, ...] = ()
    pid: int = 0

    @property
    def data_dir(self) -> str:
        return self.settings["data-dir"]


def find_instances(host: Host, files: Files, service: str = "") -> list[Instance]:
    """Joins running processes with their configuration. A unit named `service` is reported whatever it runs."""
    found = [
        *(_of_unit(unit, files) for unit in host.units),
        *(one for path, file in host.manifests.items() for one in _of_manifest(path, file, files)),
        *(_of_distribution(name, is_running, files) for name, is_running in host.embedded.items()),
    ]
    configured, linked = len(found), set()
    for process in host.processes:
        running = _of_process(process, files)
        index = _supervisor_of(process, running, found[:configured], host, files)
        if index is not None:
            linked.add(index)
            found[index] = _joined(found[index], running, process, host, files)
        elif process.shares_network and not process.problem:
            linked.add(len(found))
            found.append(running)
    known = {one.data_dir for one in found if one.settings}
    # The member that such a unit starts is the distribution's instance.
    embedding = {DISTRIBUTIONS[name].unit for name in host.embedded}

    def is_member(index: int, one: Instance) -> bool:
        if one.settings:
            return one.settings.get("proxy", "off") == "off" and not (
                one.unit and one.unit.is_job and not one.is_running
            )
        if index in linked or one.unit is None:
            return True
        return not one.start and one.name not in embedding and may_start_member(one.unit, files, known)

    return [
        one if is_member(index, one) else one._replace(settings={}, problem="it does not start a member")
        for index, one in enumerate(found)
        if is_member(index, one) or (one.kind, one.name) == (SYSTEMD, service)
    ]


def _with_settings(instance: Instance, files: Files) -> Instance:
    try:
        settings = effective_settings(instance.launch, files.load)
    except NotUnderstood as error:
        return instance._replace(problem=str(error), start_problem=str(error))
    conflicts = conflicting_variables(instance.launch.arguments, instance.launch.environment)
    start_problem = f"etcd exits if a flag is also set as a variable: {', '.join(conflicts)}" if conflicts else ""
    return instance._replace(settings=settings, next_settings=settings, start_problem=start_problem)


def _of_unit(unit: Unit, files: Files) -> Instance:
    instance = Instance({}, SYSTEMD, unit.name, bool(unit.pid), unit.is_enabled, unit=unit)
    try:
        start = start_of(unit, files)
    except NotAMember as error:
        return instance._replace(problem=str(error), start=Start("", Launch()))
    except NotUnderstood as error:
        return instance._replace(
            problem=str(error), start_problem=str(error) if isinstance(error, WouldNotStart) else ""
        )
    binary = start.binary if start.binary.startswith("/") else ""
    found = _with_settings(instance._replace(launch=start.launch, binary=binary, image=start.image), files)
    if (
        start.image
        and found.settings
        and not any(is_within(found.data_dir, one) for one in start.launch.mounts.values())
    ):
        return instance._replace(problem="its data is in a volume or in the container")
    return found._replace(start=start) if found.settings else found


def _of_manifest(path: str, file: str, files: Files) -> t.Iterator[Instance]:
    instance = Instance({}, STATIC_POD, path, is_enabled=file == path)
    try:
        pod = etcd_pod(files.load(file))
    except NotUnderstood as error:
        yield instance._replace(problem=str(error))
    else:
        if pod:
            yield _with_settings(instance._replace(launch=pod.launch, binary=pod.binary, image=pod.image), files)


def _of_distribution(name: str, is_running: bool, files: Files) -> Instance:
    launch = Launch((f"--config-file={DISTRIBUTIONS[name].config_file}",))
    found = _with_settings(
        Instance({}, is_running=is_running, is_enabled=True, launch=launch, distribution=name), files
    )
    settings = found.settings and {**found.settings, "data-dir": DISTRIBUTIONS[name].data_dir}
    return found._replace(settings=settings, next_settings={})


def _of_process(process: Process, files: Files) -> Instance:
    instance = Instance(
        {}, is_running=True, launch=process.launch, uid=process.uid, problem=process.problem, pid=process.pid
    )
    found = instance if process.problem else _with_settings(instance, files)._replace(next_settings={})
    # Unlike the arguments and the environment, the configuration file may have been edited since the start.
    if "config-file" in found.settings and process.data_dir not in ("", files.real_path(found.data_dir)):
        return found._replace(
            settings={}, problem=f"{found.settings['config-file']} no longer names its data directory"
        )
    return found


def _supervisor_of(
    process: Process, running: Instance, configured: t.Sequence[Instance], host: Host, files: Files
) -> int | None:
    """A pod is not a child of what started it, and is recognized by its data directory."""
    owners = [
        index
        for index, one in enumerate(configured)
        if one.unit and runs(one.unit, process, host.neighbors, host.own_group)
    ]
    # Any user can start a process that names the data directory of another.
    if running.settings and process.shares_network and process.uid in (0, files.owner_of(running.data_dir)):
        owners += [
            index
            for index, one in enumerate(configured)
            if one.settings.get("data-dir") == running.data_dir and (one.kind != SYSTEMD or one.is_running)
        ]
    return next(iter(owners), None)


def _joined(configured: Instance, running: Instance, process: Process, host: Host, files: Files) -> Instance:
    unit = configured.unit
    joined = configured._replace(
        settings=running.settings,
        is_running=True,
        launch=running.launch,
        uid=running.uid,
        problem=running.problem,
        pid=running.pid,
    )
    if not (unit and runs(unit, process, host.neighbors, host.own_group)):
        # A binary is later run as root, so it is never taken from a process that any user could have started.
        return joined
    image = process.container.image or configured.image
    if not unit.text and "QUORUM_ETCD_UNIT" in process.launch.environment:
        # The role's unit was masked or deleted after it had started the process.
        unit = unit._replace(text=ROLE_HEADER, command=process.binary)
        joined = joined._replace(unit=unit)
    return joined._replace(
        binary="" if image else process.binary,
        image=image,
        next_settings=configured.next_settings or _forced(unit, running.settings, files),
        companions=tuple(companions(unit, host.neighbors)),
    )


def _forced(unit: Unit, settings: Settings, files: Files) -> Settings:
    """The next settings of a script are unknown, but it would pass on force-new-cluster from its environment."""
    value = supplied_settings((), readable_variables(unit, files)).get("force-new-cluster")
    return {**settings, "force-new-cluster": value} if value else {}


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
