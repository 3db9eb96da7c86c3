# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An etcd instance: a data directory, its settings, and what runs it."""

from __future__ import annotations

import typing as t

from ..config.environment import is_on
from ..config.sources import Settings, conflicting_variables, supplied_settings
from ..state.peer_urls import WILDCARD_ADDRESSES
from .evidence import HostProcess, Process, companion_programs, may_start_member, unit_runs_process
from .files import Files, NotUnderstood, WouldNotStart
from .launch import Launch, effective_settings, is_within, normal_path
from .origins import DISTRIBUTIONS
from .pods import etcd_pod, originals_first, pod_name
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

    `copies` are the current files of a static pod's other manifests. `pod` is the name by which the kubelet knows it.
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
    pod: str = ""
    copies: tuple[str, ...] = ()
    may_be_tool: bool = False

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
    members = _with_copies_merged(members, host, files)
    in_pods = {process.pid for process in host.processes if "kubepods" in process.group}
    has_unknown_pod = any(member.kind == NONE and member.pid in in_pods for member in members)
    return [member for member in members if has_unknown_pod or not member.may_be_tool]


def _with_copies_merged(instances: t.Sequence[Instance], host: Host, files: Files) -> list[Instance]:
    """Returns the instances with only one for all static pod manifests that share a data directory or a pod name.

    The kubelet reads every file that is not hidden, such as `etcd.yaml.backup`, and may run any with the pod's name.
    """
    pods = [instance for instance in instances if instance.kind == STATIC_POD]
    groups: list[list[Instance]] = []
    for pod in pods:
        related = [group for group in groups if any(_is_same_pod(pod, earlier, files) for earlier in group)]
        joined = [manifest for manifest in pods if manifest is pod or any(manifest in group for group in related)]
        groups = [*(group for group in groups if group not in related), joined]
    others = [instance for instance in instances if instance.kind != STATIC_POD]
    return [*(_merge_manifests(group, host) for group in groups), *others]


def _is_same_pod(first: Instance, second: Instance, files: Files) -> bool:
    """Returns whether two manifests have one pod name or one data directory."""

    def possible_data_dirs(manifest: Instance) -> set[str]:
        if manifest.settings:
            return {files.real_path(manifest.data_dir)}
        mounted = () if manifest.may_be_tool else manifest.launch.mounts.values()
        return {files.real_path(normal_path(directory)) for directory in mounted}

    if first.pod and first.pod == second.pod:
        return True
    # Two manifests that are not understood may share only their certificates.
    return bool((first.settings or second.settings) and possible_data_dirs(first) & possible_data_dirs(second))


def _merge_manifests(manifests: t.Sequence[Instance], host: Host) -> Instance:
    """Returns the one instance of a pod's manifests. It is the first that runs, or else that is understood."""
    original, *copies = sorted(manifests, key=lambda manifest: (not manifest.is_running, bool(manifest.problem)))
    problems = [original.start_problem, *(_copy_problem(original, copy) for copy in copies if copy.is_enabled)]
    return original._replace(
        is_enabled=any(manifest.is_enabled for manifest in manifests),
        start_problem=next(filter(None, problems), ""),
        copies=tuple(host.manifests[copy.name] for copy in copies),
    )


def _copy_problem(original: Instance, copy: Instance) -> str:
    """Returns why it would do harm if the kubelet started a pod from a copy of its manifest; empty if it would not."""
    if original.problem:
        return ""
    harms = [copy.problem, copy.start_problem]
    harms += [
        f"it has another {name}"
        for name in ("data-dir", "wal-dir")
        if copy.settings.get(name) != original.next_settings.get(name)
    ]
    if is_on(copy.settings.get("force-new-cluster", "")):
        harms.append("it has force-new-cluster")
    harm = next(filter(None, harms), "")
    return harm and f"the kubelet may start it from {copy.name} instead, and {harm}"


def _configured_instances(host: Host, files: Files) -> list[Instance]:
    """Returns an instance for each of the host's units, static etcd pods and Kubernetes distributions."""
    instances = [_instance_of_unit(unit, files) for unit in host.units]
    for path in originals_first(host.manifests, files):
        instances.extend(_instances_of_manifest(path, host.manifests[path], files))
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
    document = files.load(file)
    try:
        pod = etcd_pod(document)
    except NotUnderstood as error:
        yield instance._replace(problem=str(error))
        return
    if not pod:
        return
    instance = instance._replace(launch=pod.launch, binary=pod.binary, image=pod.image, pod=pod_name(document))
    if pod.problem:
        yield instance._replace(problem=pod.problem, may_be_tool=pod.may_be_tool)
    else:
        yield _with_settings(instance, files)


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
    has_moved = configured.settings and process.data_dir not in ("", files.real_path(configured.data_dir))
    if running.problem and has_moved:
        # The settings of the process are unknown, so no later rule can compare them with the next ones.
        merged = merged._replace(start_problem="its configuration now has another data-dir")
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
