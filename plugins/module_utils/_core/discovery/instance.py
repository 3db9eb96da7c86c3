# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An etcd instance: a data directory, its settings, and what runs it."""

from __future__ import annotations

import typing as t

from ..config.sources import Settings, conflicting_variables, supplied_settings
from ..state.peer_urls import WILDCARD_ADDRESSES
from .evidence import HostProcess, Process, companion_programs, may_start_member, unit_runs_process
from .files import Files, NotUnderstood, WouldNotStart
from .launch import Launch, effective_settings, is_within
from .origins import DISTRIBUTIONS
from .pods import etcd_pod
from .start import NotAMember, Start, start_of
from .supervisors import NONE, STATIC_POD, SYSTEMD
from .units import ROLE_HEADER, Unit, readable_variables

_DEFAULT_URLS = {"peer": "http://localhost:2380", "client": "http://localhost:2379"}


class Host(t.NamedTuple):
    """The processes, systemd units, static pods and Kubernetes distributions that may run etcd on a host.

    manifests: maps the path that a manifest has while its pod runs to its current path, which differs while stopped.
    embedded: for each installed Kubernetes distribution, whether its etcd database is open.
    neighbors: the host's processes, including those that are not etcd.
    own_group: the control group of this program.
    """

    processes: t.Sequence[Process] = ()
    units: t.Sequence[Unit] = ()
    manifests: t.Mapping[str, str] = {}
    embedded: t.Mapping[str, bool] = {}
    neighbors: t.Sequence[HostProcess] = ()
    own_group: str = ""


class Instance(t.NamedTuple):
    """An etcd that is configured or running on a host. `kind` and `name` identify what runs it.

    `name` is a unit name or the path of a manifest. `next_settings` apply after a restart; empty if unknown.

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
    """Returns the host's etcd members, with each running process matched to the configuration that started it.

    A unit named `service` is returned whatever it runs.
    """
    instances, with_process = _match_processes(_configured_instances(host, files), host, files)
    known_data_dirs = {instance.data_dir for instance in instances if instance.settings}
    members = []
    for index, instance in enumerate(instances):
        if _may_be_member(instance, host, files, known_data_dirs, has_process=index in with_process):
            members.append(instance)
        elif instance.kind == SYSTEMD and instance.name == service:
            members.append(instance._replace(settings={}, problem="it does not start a member"))
    return members


def _configured_instances(host: Host, files: Files) -> list[Instance]:
    """Returns an instance for each of the host's units, static etcd pods and Kubernetes distributions."""
    instances = [_instance_of_unit(unit, files) for unit in host.units]
    for path, file in host.manifests.items():
        instances.extend(_instances_of_manifest(path, file, files))
    for name, is_running in host.embedded.items():
        instances.append(_instance_of_distribution(name, is_running, files))
    return instances


def _match_processes(configured: t.Sequence[Instance], host: Host, files: Files) -> tuple[list[Instance], set[int]]:
    """Merges each etcd process into the configured instance that started it, or adds it as an instance of its own.

    Returns all instances, and the indexes of those that have a process.
    """
    instances = list(configured)
    with_process = set()
    for process in host.processes:
        running = _instance_of_process(process, files)
        index = _supervisor_index(process, running, instances[: len(configured)], host, files)
        if index is not None:
            with_process.add(index)
            instances[index] = _merge_process(instances[index], running, process, host, files)
        elif process.shares_network and not process.problem:
            with_process.add(len(instances))
            instances.append(running)
    return instances, with_process


def _may_be_member(
    instance: Instance, host: Host, files: Files, known_data_dirs: t.Container[str], *, has_process: bool
) -> bool:
    """Returns whether an instance is or may be an etcd member, and not a proxy, a finished job or an unrelated unit."""
    if instance.settings:
        is_idle_job = instance.unit and instance.unit.is_job and not instance.is_running
        return instance.settings.get("proxy", "off") == "off" and not is_idle_job
    if has_process or instance.unit is None:
        return True
    if instance.start:
        # The unit's command is understood, and starts no member.
        return False
    if any(instance.name == DISTRIBUTIONS[name].unit for name in host.embedded):
        # The member that such a unit starts is the distribution's instance.
        return False
    return may_start_member(instance.unit, files, known_data_dirs)


def _with_settings(instance: Instance, files: Files) -> Instance:
    """Returns the instance with the settings from its arguments, environment and file, or with why they are unknown."""
    try:
        settings = effective_settings(instance.launch, files.load)
    except NotUnderstood as error:
        return instance._replace(problem=str(error), start_problem=str(error))
    conflicts = conflicting_variables(instance.launch.arguments, instance.launch.environment)
    start_problem = f"etcd exits if a flag is also set as a variable: {', '.join(conflicts)}" if conflicts else ""
    return instance._replace(settings=settings, next_settings=settings, start_problem=start_problem)


def _instance_of_unit(unit: Unit, files: Files) -> Instance:
    """Returns the etcd instance that a systemd unit would start. It has a `problem` if its settings are unknown."""
    instance = Instance({}, SYSTEMD, unit.name, is_running=bool(unit.pid), is_enabled=unit.is_enabled, unit=unit)
    try:
        start = start_of(unit, files)
    except NotAMember as error:
        return instance._replace(problem=str(error), start=Start("", Launch()))
    except WouldNotStart as error:
        return instance._replace(problem=str(error), start_problem=str(error))
    except NotUnderstood as error:
        return instance._replace(problem=str(error))
    binary = start.binary if start.binary.startswith("/") else ""
    configured = _with_settings(instance._replace(launch=start.launch, binary=binary, image=start.image), files)
    if not configured.settings:
        return configured
    if start.image and not any(is_within(configured.data_dir, mounted) for mounted in start.launch.mounts.values()):
        return instance._replace(problem="its data is in a volume or in the container")
    return configured._replace(start=start)


def _instances_of_manifest(path: str, file: str, files: Files) -> t.Iterator[Instance]:
    """Yields the instance of a static pod's manifest, or nothing if the pod does not run etcd.

    `path` is where the manifest is while its pod runs, and `file` is where it is now.
    """
    instance = Instance({}, STATIC_POD, path, is_enabled=file == path)
    try:
        pod = etcd_pod(files.load(file))
    except NotUnderstood as error:
        yield instance._replace(problem=str(error))
    else:
        if pod:
            yield _with_settings(instance._replace(launch=pod.launch, binary=pod.binary, image=pod.image), files)


def _instance_of_distribution(name: str, is_running: bool, files: Files) -> Instance:
    """Returns the etcd instance that is embedded in a Kubernetes distribution, such as k3s."""
    distribution = DISTRIBUTIONS[name]
    launch = Launch((f"--config-file={distribution.config_file}",))
    instance = Instance({}, is_running=is_running, is_enabled=True, launch=launch, distribution=name)
    instance = _with_settings(instance, files)
    if not instance.settings:
        return instance
    return instance._replace(settings={**instance.settings, "data-dir": distribution.data_dir}, next_settings={})


def _instance_of_process(process: Process, files: Files) -> Instance:
    """Returns the instance of a running etcd process, without what started it."""
    instance = Instance(
        {}, is_running=True, launch=process.launch, uid=process.uid, problem=process.problem, pid=process.pid
    )
    if process.problem:
        return instance
    instance = _with_settings(instance, files)._replace(next_settings={})
    # Unlike the arguments and the environment, the configuration file may have been edited since the start.
    if "config-file" in instance.settings and process.data_dir not in ("", files.real_path(instance.data_dir)):
        problem = f"{instance.settings['config-file']} no longer names its data directory"
        return instance._replace(settings={}, problem=problem)
    return instance


def _supervisor_index(
    process: Process, running: Instance, configured: t.Sequence[Instance], host: Host, files: Files
) -> int | None:
    """Returns the index of the configured instance that started a process, or None. `running` describes the process."""
    # Any user can start a process that names the data directory of another.
    owns_data_dir = running.settings and process.shares_network and process.uid in (0, files.owner_of(running.data_dir))
    for index, instance in enumerate(configured):
        if instance.unit and unit_runs_process(instance.unit, process, host.neighbors, host.own_group):
            return index
    if not owns_data_dir:
        return None
    # A pod is not a child of what started it, and is recognized by its data directory.
    for index, instance in enumerate(configured):
        if instance.settings.get("data-dir") == running.data_dir and (instance.kind != SYSTEMD or instance.is_running):
            return index
    return None


def _merge_process(configured: Instance, running: Instance, process: Process, host: Host, files: Files) -> Instance:
    """Returns a configured instance with the settings of the process that it started, which `running` describes."""
    unit = configured.unit
    merged = configured._replace(
        settings=running.settings,
        is_running=True,
        launch=running.launch,
        uid=running.uid,
        problem=running.problem,
        pid=running.pid,
    )
    if not (unit and unit_runs_process(unit, process, host.neighbors, host.own_group)):
        # A binary is later run as root, so it is never taken from a process that any user could have started.
        return merged
    image = process.container.image or configured.image
    if not unit.text and "QUORUM_ETCD_UNIT" in process.launch.environment:
        # The role's unit was masked or deleted after it had started the process.
        unit = unit._replace(text=ROLE_HEADER, command=process.binary)
        merged = merged._replace(unit=unit)
    host_binary = "" if image else process.binary
    return merged._replace(
        binary=host_binary,
        image=image,
        next_settings=configured.next_settings or _settings_if_forced(unit, running.settings, files),
        companions=tuple(companion_programs(unit, host.neighbors)),
    )


def _settings_if_forced(unit: Unit, settings: Settings, files: Files) -> Settings:
    """Returns the settings with force-new-cluster added if the unit's environment sets that flag; otherwise empty."""
    # The next settings of a script are unknown, but it would pass on force-new-cluster from its environment.
    value = supplied_settings((), readable_variables(unit, files)).get("force-new-cluster")
    if not value:
        return {}
    return {**settings, "force-new-cluster": value}


def urls_of(settings: t.Mapping[str, str]) -> dict[str, list[str]]:
    """Returns the TCP URLs in a member's settings, by the names of the role's variables."""

    def urls(flag: str, default: str = "") -> list[str]:
        all_urls = (url.strip().rstrip("/") for url in settings.get(flag, default).split(","))
        return [url for url in all_urls if url.startswith("http")]

    peer_urls = urls("initial-advertise-peer-urls", _DEFAULT_URLS["peer"])
    return {
        "peer_urls": peer_urls,
        "client_urls": urls("advertise-client-urls", _DEFAULT_URLS["client"]),
        "listen_peer_urls": urls("listen-peer-urls", _DEFAULT_URLS["peer"]),
        "listen_client_urls": urls("listen-client-urls", _DEFAULT_URLS["client"]),
        "metrics_urls": urls("listen-metrics-urls"),
    }


def host_of(url: str) -> str:
    """Returns the host of a URL, with the brackets of an IPv6 address."""
    return url.partition("://")[2].rpartition(":")[0]


def reachable_urls(urls: t.Iterable[str], address: str) -> list[str]:
    """Replaces wildcard addresses, which some members advertise by mistake, with the member's address."""
    reachable = []
    for url in urls:
        host = host_of(url)
        if host in WILDCARD_ADDRESSES:
            reachable.append(url.replace(host, address, 1))
        else:
            reachable.append(url)
    return reachable
