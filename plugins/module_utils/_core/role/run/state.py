# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a run, which is the input of the role's rules. No other file reads Ansible's variables by name."""

from __future__ import annotations

import hashlib
import typing as t
from functools import cached_property

from ...options.play_hosts import PlayHosts, play_hosts_of
from ...output.failure_text import whole_result
from ...records.certificates import Ca, HostCertificatesData, Issued
from ...records.clients import Update
from ...records.cluster import (
    Added,
    Disarmed,
    Enabled,
    Maintained,
    MemberData,
    MemberIdentity,
    Membership,
    OutcomeData,
    PlanData,
    RaftSnapshot,
    StatusData,
)
from ...records.desired import Desired
from ...records.discovery import Data
from ...records.disposal import Disposal
from ...records.hosts import ChangeData, HostData, Observed
from ...records.keys import KeyPlan, WrittenKeys
from ...records.options import Options
from ...records.snapshots import BackupData, ContentsData, DataDirInfo, Logs, RecoveryData, Restored, SourceData
from ...records.steps import (
    CaImport,
    CaKeys,
    Checked,
    ClientStates,
    Comparison,
    Downloads,
    Firewall,
    GroupCertificates,
    HistoryData,
    Migration,
    Planned,
    Retired,
    Saved,
    Scheduled,
    Turn,
    Uninstalled,
    Wiped,
)
from ..identity.directories import with_directories
from .operations import Operation, operation_of

T = t.TypeVar("T")
_Named = t.TypeVar("_Named", MemberData, HostData, HostCertificatesData, RaftSnapshot)

PREFIX = "etcd_cluster__"
OPTIONS = f"{PREFIX}options"
EXCLUDED_HOST = f"{PREFIX}excluded_host"


class MissingState(LookupError):
    """The error for reading a task's result before that task has run."""


class _Value(t.Generic[T]):
    """A descriptor for an attribute of Run that reads one of the role's internal Ansible variables."""

    def __init__(self, key: str = "", *, shared: bool = False, name: str = "") -> None:
        """Declares an attribute that reads the variable `name`, by default the one named after the attribute.

        A result that lacks `key` counts as missing: it is that of an idle or failed step. A `shared` value is the same
        on all hosts.
        """
        self.key = key
        self.shared = shared
        self.name = name

    def __set_name__(self, _owner: type, attribute: str) -> None:
        self.attribute = attribute
        self.name = self.name or attribute

    def find(self, run: Run) -> T | None:
        """Returns the variable's value, or None if it is not set or lacks the required key."""
        value = run.read(self.name, self.shared)
        if value is not None and self.key and self.key not in value:
            return None
        return t.cast("T | None", value)


class _Required(_Value[T]):
    """An attribute of Run that raises MissingState if its variable is missing."""

    def __get__(self, run: Run, _owner: type) -> T:
        value = self.find(run)
        if value is None:
            raise MissingState(f"the result of an earlier task of the role ({self.name}) is missing on {run.host}")
        return t.cast(T, vars(run).setdefault(self.attribute, value))


class _Optional(_Value[T]):
    """An attribute of Run that is None if its variable is missing."""

    def __get__(self, run: Run, _owner: type) -> T | None:
        return t.cast("T | None", vars(run).setdefault(self.attribute, self.find(run)))


class _Flag(_Value[bool]):
    """An attribute of Run that is False unless its variable is set to a true value."""

    def __get__(self, run: Run, _owner: type) -> bool:
        return bool(run.read(self.name, shared=True))


class Run:
    """The options and task results of a playbook run on one host. `of` returns the same for another host."""

    # The registered results. Those named `maybe_` are None until their task has run.
    host_options = _Required[Options]("desired", name="options")
    maybe_options = _Optional[Options]("desired", name="options")
    observed = _Required[Observed]("host")
    maybe_observed = _Optional[Observed]("host", name="observed")
    checked = _Required[Checked]("certificates")
    maybe_checked = _Optional[Checked]("certificates", name="checked")
    ca = _Required[Ca]("exists", shared=True)
    plan = _Required[Planned]("plan", shared=True)
    maybe_plan = _Optional[Planned]("plan", shared=True, name="plan")
    # Registered instead of a plan, which needs a login.
    planned_reset = _Optional[OutcomeData]("resets_password", shared=True, name="plan")
    verified = _Optional[PlanData]("plan", shared=True)
    # The cluster's status, which has no members if the cluster cannot be queried.
    status = _Required[StatusData](shared=True)
    history = _Optional[HistoryData]("reported")
    downloads = _Required[Downloads]("archives", shared=True)
    issued = _Required[Issued]("certificates")
    root_certificate = _Required[Issued]("certificates", shared=True)
    enabled = _Optional[Enabled](shared=True)
    change = _Optional[ChangeData]("staged")
    started = _Optional[OutcomeData]("staged")
    joining = _Required[Added]("environment", shared=True)
    update = _Required[Data](shared=True)
    restart = _Optional[Membership]("version")
    removal = _Required[Membership]("members", shared=True)
    wiped = _Optional[Wiped]("deleted")
    retired = _Optional[Retired]("remaining", shared=True)
    # The fate of discarded data, in `remove` and `uninstall`. The other operations have it in their plan.
    disposal = _Optional[Disposal]("fates", shared=True)
    uninstalled = _Optional[Uninstalled]("remaining")
    backup_run = _Required[BackupData](shared=True)
    snapshot = _Required[BackupData]("snapshot", shared=True)
    snapshot_contents = _Required[ContentsData]("root_login", shared=True, name="snapshot")
    source = _Required[SourceData]("replay", shared=True, name="snapshot")
    replay_to_repeat = _Optional[SourceData]("backup", shared=True, name="snapshot")
    logs = _Required[Logs]("logs")
    key_plan = _Required[KeyPlan]("outcomes", shared=True)
    written_keys = _Required[WrittenKeys]("outcomes", shared=True)
    staged_data = _Required[Restored]("was_in_place")
    restored = _Optional[Restored]("cluster_id")
    activated = _Required[Restored]("cluster_id", name="restored")
    data_dir = _Required[DataDirInfo]("directory")
    recovery = _Required[RecoveryData]("action", shared=True)
    before_migration = _Required[Migration]("members", shared=True)
    saved = _Optional[Saved]("files", shared=True)
    imported_keys = _Optional[CaKeys]("results", shared=True)
    expired = _Optional[Data]("renewals", shared=True)
    client_states = _Optional[ClientStates]("results", shared=True)
    client_plan = _Optional[OutcomeData]("handover", shared=True)
    client_results = _Optional[ClientStates]("results", shared=True)
    compared = _Optional[Comparison]("differences")
    compared_access = _Optional[Comparison]("differences", shared=True)
    firewall = _Optional[Firewall]("ports")
    handshakes = _Optional[Data]()
    trial = _Optional[Data]()
    scheduled = _Optional[Scheduled]("jobs")
    unscheduled = _Optional[Scheduled]("jobs")
    corrected = _Optional[Scheduled]("jobs")
    alarms = _Optional[Disarmed](shared=True)
    # The results for the hosts outside --limit, on which nothing can be registered.
    excluded_options = _Optional[Data]("results", shared=True)
    excluded_observed = _Optional[Data]("results", shared=True)
    # The summary needs only to know whether these have changed.
    ca_created = _Optional[OutcomeData](shared=True)
    password_reset = _Optional[OutcomeData](shared=True)
    defrag = _Optional[Maintained](shared=True)
    cancelled = _Optional[OutcomeData](shared=True)
    maybe_backup_run = _Optional[BackupData](shared=True, name="backup_run")

    # The current items of loops.
    move = _Required[Turn](shared=True)
    maybe_move = _Optional[Turn](shared=True, name="move")
    # The current client. While the clients are only inspected, it has only the keys of TargetData.
    client = _Required[Update](shared=True)
    ca_import = _Required[CaImport](shared=True)
    leased_host = _Required[str](shared=True)
    migration_stage = _Required[str](shared=True)

    # The variables that a task sets for itself, or for the file that it includes.
    # Whether the current change replaces only certificates.
    certificates_only = _Flag()
    # Whether the run is planning again, after it has started members or taken Raft snapshots.
    second_pass = _Flag()
    # Whether the plan includes every restart of a certificate rotation.
    whole_rotation = _Flag()
    # Whether the clients are being moved off endpoints that will close.
    handover = _Flag()
    # Whether the clients are being moved off the member that `remove` removes.
    draining = _Flag()
    # The hosts that have not responded to the ping of `recover`.
    unreachable = _Optional[t.List[str]](shared=True)

    # The variables in vars/main. Only the task's own host has them.
    root_password = _Required[str](shared=True)
    previous_root_password = _Required[str](shared=True)
    ca_passphrase = _Required[str](shared=True)
    raw_clients = _Required[t.Any](shared=True)
    inventory_dirs = _Required[t.List[str]]()
    inventory_paths = _Required[t.Dict[str, str]]()
    former_ca_dirs = _Required[t.List[str]]()
    environment = _Required[t.Dict[str, str]]()
    settings_text = _Required[str]()
    needrestart_text = _Required[str]()
    unit_text = _Required[str]()
    job_program = _Required[str]()
    job_units = _Required[t.List[Data]]()
    given_certificates = _Required[t.List[str]]()
    given_keys = _Required[t.List[str]]()

    def __init__(self, variables: t.Mapping[str, t.Any], evaluate: t.Callable[[t.Any], t.Any]) -> None:
        """Creates the state of a task's host from the task's `variables`. `evaluate` expands their templates."""
        self._variables = variables
        # The variables of `host`, which `of` replaces for another host than the task's.
        self._own = variables
        self._evaluate = evaluate
        self.host: str = variables["inventory_hostname"]
        self._runs = {self.host: self}
        # The variables that `updated` has replaced.
        self.updates: Data = {}

    def read(self, name: str, shared: bool) -> t.Any:
        """Returns an internal variable of the role, or None. A `shared` variable is read from the task's host."""
        variables = self._variables if shared else self._own
        value = variables.get(PREFIX + name)
        if value is None:
            return None
        if isinstance(value, dict):
            return whole_result(value)
        # Within a loop, the variable that the task registers may be an expression for the previous item's result.
        return self._evaluate(value)

    def of(self, host: str) -> Run:
        """Returns the state of the run on the host with this inventory name."""
        if host not in self._runs:
            host_run = Run(self._variables, self._evaluate)
            self._runs[host] = host_run
            host_run.host = host
            host_run._runs = self._runs
            host_run._own = self.excluded.get(host) or self._results_of(host)
        return self._runs[host]

    def _results_of(self, host: str) -> t.Mapping[str, t.Any]:
        """Returns a host's variables, unless its results remain from an earlier use of the role in this playbook."""
        hostvars = self._variables["hostvars"]
        # Results have no templates, and Ansible would copy each one in search of them. Tests give a dictionary.
        variables = hostvars[host] if isinstance(hostvars, dict) else hostvars.raw_get(host)
        if _role_id(variables.get(OPTIONS)) != _role_id(self.read("options", shared=True)):
            return {}
        return variables

    @cached_property
    def excluded(self) -> dict[str, Data]:
        """The hosts outside --limit, each with the variables that it would have registered."""
        options = _results_by_host(self.excluded_options)
        observed = _results_by_host(self.excluded_observed)
        return {host: {OPTIONS: options[host], f"{PREFIX}observed": observed.get(host)} for host in options}

    def of_member(self, name: str) -> Run:
        """Returns the state of the run on the host of the member `name`."""
        return self.of(self.host_of[name])

    def updated(self, **results: t.Any) -> Run:
        """Returns the state that the task's host would have if these results were registered."""
        updates = {**self.updates, **{PREFIX + name: result for name, result in results.items()}}
        run = Run({**self._variables, **updates}, self._evaluate)
        run.updates = updates
        # The timers' files are slow to render, and no result of the current task changes them.
        for name in ("job_program", "job_units"):
            if name in vars(self):
                setattr(run, name, getattr(self, name))
        return run

    @cached_property
    def options(self) -> Options:
        """The host's parsed role variables. The default CA and backup directories depend on facts from all hosts."""
        own = self.host_options
        if own.get("survey"):
            return with_directories(own, self.options_of.values())
        return own

    @property
    def desired(self) -> Desired:
        """The paths, settings and jobs that the inventory describes for this host."""
        return self.options["desired"]

    @property
    def check_mode(self) -> bool:
        return self.desired["check_mode"]

    @property
    def operation(self) -> Operation:
        return operation_of(self.options)

    @property
    def member_name(self) -> str:
        return self.options["member_name"]

    @property
    def certificate_plan(self) -> GroupCertificates:
        return self.checked["certificates"]

    @property
    def groups(self) -> t.Mapping[str, t.Sequence[str]]:
        return t.cast("dict[str, list[str]]", self._variables["groups"])

    @cached_property
    def play_hosts(self) -> list[str]:
        """The hosts of the play, except those that skip the role. One that the play has lost counts as unreachable."""
        skipping = {host for host in self.active_hosts if self.of(host).read("options", shared=False) is None}
        return [host for host in self._variables["ansible_play_hosts_all"] if host not in skipping]

    @property
    def batch(self) -> list[str]:
        """The hosts on which Ansible runs the current task or skips it."""
        return list(self._variables["ansible_play_batch"])

    @property
    def active_hosts(self) -> list[str]:
        """The hosts of all batches that have not failed."""
        return list(self._variables["ansible_play_hosts"])

    @property
    def play(self) -> PlayHosts:
        return play_hosts_of(self._variables)

    @property
    def dropped_hosts(self) -> list[str]:
        """The hosts of the group that Ansible has dropped from the play, except those that `recover` has pinged."""
        return [host for host in self.play.dropped if host in self.group and host not in (self.unreachable or ())]

    @property
    def lost_hosts(self) -> list[str]:
        """The unreachable hosts without which `recover` continues.

        They include the hosts that Ansible has dropped from the play: the run is refused if one of those is reachable.
        """
        return [*(self.unreachable or ()), *self.dropped_hosts]

    def latest_options(self, host: str) -> Options | None:
        """Returns a host's options for this group, even if they are from an earlier batch or use of the role."""
        options = self.of(host).maybe_options or self._variables["hostvars"][host].get(OPTIONS) or {}
        if options.get("group") != self.host_options["group"]:
            return None
        return t.cast(Options, options)

    @property
    def group(self) -> list[str]:
        """The inventory hostnames of the cluster's group."""
        return list(self.groups.get(self.host_options["group"], ()))

    @property
    def other_hosts(self) -> list[str]:
        """The inventory's hosts outside the group. Empty with --limit, because the run must not connect to them."""
        group = self.group
        if "ansible_limit" in self._variables:
            return []
        return [host for host in self.groups.get("all", ()) if host not in group]

    @property
    def outside_limit(self) -> list[str]:
        """The hosts of the group that --limit excludes. Empty if the operation does not support --limit."""
        return outside_limit(self._variables, self.operation, self.options["group"])

    @cached_property
    def options_of(self) -> dict[str, Options]:
        """The options of each host. `recover` has none for unreachable hosts."""
        by_host = {host: self.of(host).maybe_options for host in self.group}
        return {host: options for host, options in by_host.items() if options}

    @cached_property
    def reachable(self) -> dict[str, Observed]:
        """The result of host_info for each host that responded."""
        by_host = {host: self.of(host).maybe_observed for host in self.options_of}
        return {host: observed for host, observed in by_host.items() if observed}

    @property
    def everywhere(self) -> list[Run]:
        """The state of each reachable host that the run may change."""
        return [self.of(host) for host in self.reachable if host not in self.excluded]

    @cached_property
    def hosts(self) -> list[HostData]:
        """The reachable hosts in the form that cluster_plan takes."""
        return [result["host"] for result in self.reachable.values()]

    @cached_property
    def host_of(self) -> dict[str, str]:
        """Inventory hostnames by member name."""
        return {result["host"]["name"]: host for host, result in self.reachable.items()}


def _results_by_host(loop: Data | None) -> dict[str, Data]:
    """Returns the results of a loop over the hosts outside --limit by host, or {} if the loop has not run."""
    if not loop:
        return {}
    return {result[EXCLUDED_HOST]: whole_result(result) for result in loop["results"]}


def _role_id(options: t.Mapping[str, t.Any] | None) -> str | None:
    """Returns the ID that tells which inclusion of the role has registered these options, or None without options."""
    return options.get("role_id") if options else None


def outside_limit(variables: t.Mapping[str, t.Any], operation: Operation, group: str) -> list[str]:
    """Returns the hosts of the group that --limit keeps out of the play, if the operation supports --limit."""
    if not (operation.supports_limit and "ansible_limit" in variables):
        return []
    hosts = variables["groups"].get(group, ())
    return [host for host in hosts if host not in variables["ansible_play_hosts_all"]]


def is_foreign(options: Options | None) -> bool:
    """Returns whether another tool manages the host's member, which is so until an adoption has finished."""
    if options is None or "desired" not in options:
        return False
    return options["desired"]["is_foreign"] or (operation_of(options).takes_over and bool(options["instance"]))


def find_named(records: t.Iterable[_Named], name: str) -> _Named | None:
    return next((record for record in records if record["name"] == name), None)


def text_checksum(text: str) -> str:
    """Returns the SHA-256 that an inspection reports for a file with this text."""
    return hashlib.sha256(text.encode()).hexdigest()


def label(member: MemberIdentity) -> str:
    return member["name"] or member["id"]


def unique(names: t.Iterable[str]) -> list[str]:
    """Removes duplicate host names or URLs, ignoring case."""
    first_spellings: dict[str, str] = {}
    for name in names:
        first_spellings.setdefault(name.lower(), name)
    return list(first_spellings.values())
