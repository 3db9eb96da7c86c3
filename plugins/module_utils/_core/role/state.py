# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The state of a run, which is the input of the role's rules. No other file reads Ansible's variables by name."""

from __future__ import annotations

import typing as t
from functools import cached_property

from .operations import OPERATIONS, Operation

Data = t.Dict[str, t.Any]
T = t.TypeVar("T")

PREFIX = "etcd_cluster__"
OPTIONS = f"{PREFIX}options"


class MissingState(LookupError):
    """A rule has read a result before the task that provides it."""


class _Value(t.Generic[T]):
    """An attribute of Run that is read once, from the variable of its name."""

    def __init__(self, key: str = "", *, shared: bool = False, name: str = "") -> None:
        """A result without `key` is that of a skipped or failed task. A `shared` one is the same on all hosts."""
        self.key, self.shared, self.name = key, shared, name

    def __set_name__(self, _owner: type, attribute: str) -> None:
        self.attribute, self.name = attribute, self.name or attribute

    def find(self, run: Run) -> T | None:
        value = run.read(self.name, self.shared)
        return t.cast("T | None", value if value is None or not self.key or self.key in value else None)


class _Required(_Value[T]):
    def __get__(self, run: Run, _owner: type) -> T:
        value = self.find(run)
        if value is None:
            raise MissingState(f"{PREFIX}{self.name} is not available on {run.host}")
        return t.cast(T, vars(run).setdefault(self.attribute, value))


class _Optional(_Value[T]):
    def __get__(self, run: Run, _owner: type) -> T | None:
        return t.cast("T | None", vars(run).setdefault(self.attribute, self.find(run)))


class _Flag(_Value[bool]):
    def __get__(self, run: Run, _owner: type) -> bool:
        return bool(run.read(self.name, shared=True))


class Run:
    """What a run knows on one host. `of` gives the same for another host of the group."""

    # The registered results. Those named `maybe_` are None until their task has run.
    options = _Required[Data]("desired")
    maybe_options = _Optional[Data]("desired", name="options")
    observed = _Required[Data]("host")
    maybe_observed = _Optional[Data]("host", name="observed")
    checked = _Required[Data]("certificates")
    maybe_checked = _Optional[Data]("certificates", name="checked")
    ca = _Required[Data]("exists", shared=True)
    plan = _Required[Data]("plan", shared=True)
    maybe_plan = _Optional[Data]("plan", shared=True, name="plan")
    verified = _Optional[Data]("plan", shared=True)
    # Without members if the cluster cannot be queried.
    status = _Required[Data](shared=True)
    history = _Optional[Data]("reported")
    downloads = _Required[Data]("archives", shared=True)
    issued = _Required[Data]("certificates")
    change = _Optional[Data]("staged")
    started = _Optional[Data]("staged")
    joining = _Required[Data]("environment")
    update = _Required[Data]()
    restart = _Optional[Data]("version")
    removal = _Required[Data]("members", shared=True)
    wiped = _Optional[Data]("deleted")
    backup_run = _Required[Data](shared=True)
    snapshot = _Required[Data]("snapshot", shared=True)
    staged_data = _Required[Data]("was_in_place")
    restored = _Optional[Data]("cluster_id")
    activated = _Required[Data]("cluster_id", name="restored")
    data_dir = _Required[Data]("directory")
    recovery = _Required[Data]("action", shared=True)
    before_migration = _Required[Data]("members", shared=True)
    saved = _Optional[Data]("files", shared=True)
    imported_keys = _Optional[Data]("results", shared=True)
    client_states = _Optional[Data]("results", shared=True)
    client_plan = _Optional[Data]("handover", shared=True)
    client_results = _Optional[Data]("results", shared=True)
    handshakes = _Optional[Data]()
    # The summary needs only to know whether these have changed.
    ca_created = _Optional[Data](shared=True)
    enabled = _Optional[Data](shared=True)
    scheduled = _Optional[Data]("changed_paths")
    unscheduled = _Optional[Data]()
    alarms = _Optional[Data](shared=True)
    defrag = _Optional[Data](shared=True)
    cancelled = _Optional[Data](shared=True)
    maybe_backup_run = _Optional[Data](shared=True, name="backup_run")

    # The current items of loops.
    move = _Required[Data](shared=True)
    maybe_move = _Optional[Data](shared=True, name="move")
    client = _Required[Data](shared=True)
    ca_import = _Required[Data](shared=True)
    migration_stage = _Required[str](shared=True)

    # Set by a task for the file that it includes.
    certificates_only = _Flag()
    second_pass = _Flag()
    whole_rotation = _Flag()
    handover = _Flag()
    draining = _Flag()
    unreachable = _Optional[t.List[str]](shared=True)

    # The variables in vars/main. Only the task's own host has them.
    root_password = _Required[str](shared=True)
    ca_passphrase = _Required[str](shared=True)
    raw_clients = _Required[t.Any](shared=True)
    inventory_dirs = _Required[t.List[str]]()
    inventory_paths = _Required[t.Dict[str, str]]()
    former_ca_dirs = _Required[t.List[str]]()
    environment = _Required[t.Dict[str, str]]()
    settings_text = _Required[str]()
    needrestart_text = _Required[str]()
    unit_text = _Required[str]()
    backup_config_text = _Required[str]()
    backup_files = _Required[t.List[Data]]()
    given_certificates = _Required[t.List[str]]()
    given_keys = _Required[t.List[str]]()

    def __init__(self, variables: t.Mapping[str, t.Any], evaluate: t.Callable[[t.Any], t.Any]) -> None:
        """`variables` are those of a task, and `evaluate` expands their templates."""
        self._variables = self._own = variables
        self._evaluate = evaluate
        self.host: str = variables["inventory_hostname"]
        self.check_mode: bool = variables["ansible_check_mode"]
        self._runs = {self.host: self}

    def read(self, name: str, shared: bool) -> t.Any:
        value = (self._variables if shared else self._own).get(PREFIX + name)
        return self._evaluate(value) if isinstance(value, (str, list)) else value

    def of(self, host: str) -> Run:
        if host not in self._runs:
            other = self._runs[host] = Run(self._variables, self._evaluate)
            other.host, other._own, other._runs = host, self._variables["hostvars"][host], self._runs
        return self._runs[host]

    def updated(self, **results: t.Any) -> Run:
        """The state of the task's host once these results are registered."""
        return Run({**self._variables, **{PREFIX + name: one for name, one in results.items()}}, self._evaluate)

    @property
    def desired(self) -> Data:
        return t.cast(Data, self.options["desired"])

    @property
    def entry_point(self) -> str:
        return str(self.desired["entry_point"])

    @property
    def operation(self) -> Operation:
        return OPERATIONS[self.entry_point]

    @property
    def member_name(self) -> str:
        return str(self.options["member_name"])

    @property
    def certificate_plan(self) -> Data:
        return t.cast(Data, self.checked["certificates"])

    @property
    def groups(self) -> t.Mapping[str, t.Sequence[str]]:
        return t.cast("dict[str, list[str]]", self._variables["groups"])

    @property
    def play_hosts(self) -> list[str]:
        return list(self._variables["ansible_play_hosts_all"])

    @property
    def group(self) -> list[str]:
        """The inventory hostnames of the cluster's group."""
        return list(self.groups.get(self.options["group"], ()))

    @cached_property
    def options_of(self) -> dict[str, Data]:
        """The options of each host. `recover` has none for unreachable hosts."""
        return {host: options for host in self.group for options in [self.of(host).maybe_options] if options}

    @cached_property
    def reachable(self) -> dict[str, Data]:
        """The result of etcd_host_info for each host that responded."""
        return {host: found for host in self.options_of for found in [self.of(host).maybe_observed] if found}

    @property
    def everywhere(self) -> list[Run]:
        """The state of each reachable host."""
        return [self.of(host) for host in self.reachable]

    @cached_property
    def hosts(self) -> list[Data]:
        """The reachable hosts in the form that etcd_cluster_plan takes."""
        return [result["host"] for result in self.reachable.values()]

    @cached_property
    def host_of(self) -> dict[str, str]:
        """Inventory hostnames by member name."""
        return {result["host"]["name"]: host for host, result in self.reachable.items()}


def is_foreign(options: Data) -> bool:
    """Whether another tool manages the host's member, which is so until an adoption has finished."""
    desired = options.get("desired", {})
    return bool(desired.get("is_foreign") or (desired.get("entry_point") == "adopt" and options["instance"]))


def find_named(items: t.Iterable[Data], name: str) -> Data:
    """The first item with this name, or an empty dictionary."""
    return next((item for item in items if item["name"] == name), {})


def unique(items: t.Iterable[str]) -> list[str]:
    """Removes duplicate host names or URLs, ignoring case."""
    first: dict[str, str] = {}
    for item in items:
        first.setdefault(item.lower(), item)
    return list(first.values())
