# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's entry points, each declared once."""

from __future__ import annotations

import enum
import typing as t

from ...records.options import Options


class Guard(enum.Flag):
    """The checks with which a run verifies that the group's hosts are the intended cluster."""

    NONE = 0
    # No other cluster runs, and no member runs twice.
    ONE_CLUSTER = enum.auto()
    # No stopped host has the data of another cluster.
    STOPPED_CLUSTERS = enum.auto()
    # The hosts have the name that etcd_cluster_name sets, or its default if it is not set.
    NAME = enum.auto()
    DEFAULT_NAME = enum.auto()
    # The members accept the login and the TLS handshake.
    LOGIN = enum.auto()
    # The controller's CAs are not older than those of the hosts.
    CAS = enum.auto()
    # The history of each host can be read.
    HISTORY = enum.auto()
    # The run has loaded the variables of the deployment.
    VARIABLES = enum.auto()


class Operation(t.NamedTuple):
    """The properties of one entry point of the role.

    `name` is the entry point. With a selection of keys, `restore` runs the operation `restore_keys`.
    """

    name: str
    # The checks of the cluster's identity that only warn, and do not stop the operation.
    exempt: Guard = Guard.NONE
    # The variables without which the operation does harm, although it is exempt from Guard.VARIABLES.
    relies_on: tuple[str, ...] = ()
    # The operation only shows the cluster or a plan, as any operation does in check mode.
    is_preview: bool = False
    # The operation changes nothing on the members, so an etcd that discovery does not understand is only a warning.
    only_reads: bool = False
    # The operation works on another tool's cluster, and leaves that tool's configuration as it is.
    on_foreign: bool = False
    # The operation also works on the etcd that a Kubernetes distribution runs.
    on_distribution: bool = False
    # On another tool's cluster, the operation stops or starts members.
    stops_members: bool = False
    starts_members: bool = False
    # With --limit, the operation inspects the other hosts of the group by delegation, and does not change them.
    supports_limit: bool = False
    # The operation can do without a host whose configuration cannot be read.
    tolerates_unreadable_hosts: bool = False

    # The operation ends with the members and the features that the inventory describes.
    deploys: bool = False
    # The operation lists every difference from the inventory, and accepts the consents that resolve one.
    reconciles: bool = False
    # The operation plans for hosts without a member, which may need an address.
    adds_members: bool = False
    # The operation plans for hosts that lack etcd, or the requested version of it.
    installs: bool = False
    # The only actions that the plan may have, if they are restricted.
    allowed_moves: frozenset[str] = frozenset()
    # The option that has the target version, which is also an option of the planner.
    version_option: t.Literal["", "upgrade_to", "downgrade_to"] = ""
    # The operation restarts the members in etcd_cluster_members, or reboots their hosts.
    selects_members: bool = False
    reboots: bool = False
    # What happens to the member in etcd_cluster_member, or to all members.
    removes_member: bool = False
    replaces_member: bool = False
    removes_cluster: bool = False
    # The operation disarms the alarms, and defragments the databases.
    maintains: bool = False
    # The operation makes another tool's members the role's own.
    takes_over: bool = False

    # The operation creates a new cluster from a snapshot, which has its own users and authentication state.
    restores: bool = False
    # The snapshot to restore is made from the data of a surviving member.
    uses_survivor: bool = False
    # The operation copies keys from a snapshot into the running cluster.
    copies_keys: bool = False
    # The operation backs up the cluster before it discards the data, and needs the running members only for that.
    backs_up_first: bool = False
    # The operation takes a backup before its change, unless etcd_cluster_backup_before_change is false.
    backs_up_before: bool = False
    # The backup is the operation's purpose, so it has further options and no alternative.
    only_backs_up: bool = False
    # The operation has no step that plans, so its identification shows the protections that it removes.
    acts_without_plan: bool = False

    # These two apply only to the role's own members. Rules read the result in `Run.desired`.
    enables_authentication: bool = False
    installs_certificates: bool = True
    # The operation's plan lists the certificates that are due.
    shows_certificates: bool = False
    # The operation renews certificates that are not due.
    rotates_certificates: bool = False
    # The operation moves the members' URLs from http to https.
    changes_scheme: bool = False
    # The operation's plan shows and checks what changes for the clients.
    plans_clients: bool = False

    # The operation collects the evidence for a diagnosis in its inspection.
    diagnoses: bool = False
    # The operation compares the hosts and the clients with the inventory, and reports what fails as findings.
    compares: bool = False

    @property
    def changes_version(self) -> bool:
        return bool(self.version_option)

    @property
    def downgrades(self) -> bool:
        return self.version_option == "downgrade_to"

    @property
    def upgrades(self) -> bool:
        return self.version_option == "upgrade_to"

    @property
    def restores_file(self) -> bool:
        """Whether the operation restores a backup file, as opposed to the data of a surviving member."""
        return self.restores and not self.uses_survivor

    @property
    def uses_member_list(self) -> bool:
        """Whether the clients' endpoints come from the live member list, because the operation makes no plan."""
        return self.compares or self.removes_member

    @property
    def restart_action(self) -> str:
        return "reboot" if self.reboots else "restart"

    @property
    def playbook(self) -> str:
        return "deploy" if self.name == "main" else self.name


# For an operation that changes nothing and stores no backup.
_REPORTS_ONLY = ~Guard.NONE
# For an operation that installs neither the CAs nor the name.
_INSTALLS_NOTHING = Guard.CAS | Guard.DEFAULT_NAME
# For an operation that also needs only the running members.
_USES_API = _INSTALLS_NOTHING | Guard.STOPPED_CLUSTERS
_BACKUP_RULES = ("backup_keep", "backup_keep_days", "backup_recipients")

_DEPLOYMENT = Operation("", deploys=True, installs=True, enables_authentication=True)
_REPORT = Operation("", only_reads=True, on_foreign=True, on_distribution=True)
_RESTART = Operation(
    "",
    exempt=_INSTALLS_NOTHING,
    on_foreign=True,
    stops_members=True,
    starts_members=True,
    installs_certificates=False,
    selects_members=True,
    supports_limit=True,
)
_RESTORE = _DEPLOYMENT._replace(
    # The operation keeps the data of every host.
    exempt=Guard.STOPPED_CLUSTERS,
    on_foreign=True,
    stops_members=True,
    starts_members=True,
    adds_members=True,
    restores=True,
    enables_authentication=False,
    shows_certificates=True,
)
_VERSION_CHANGE = Operation("", exempt=Guard.CAS, installs=True, installs_certificates=False, backs_up_before=True)

DEPLOY = _DEPLOYMENT._replace(
    name="main", reconciles=True, adds_members=True, shows_certificates=True, plans_clients=True, supports_limit=True
)
PLAN = DEPLOY._replace(name="plan", is_preview=True)
ADOPT = _DEPLOYMENT._replace(name="adopt", takes_over=True, shows_certificates=True, backs_up_before=True)
MIGRATE_TLS = _DEPLOYMENT._replace(
    name="migrate_tls", changes_scheme=True, allowed_moves=frozenset(("restart", "update_peer_urls"))
)
REPLACE = _DEPLOYMENT._replace(
    name="replace",
    replaces_member=True,
    on_foreign=True,
    stops_members=True,
    starts_members=True,
    adds_members=True,
    plans_clients=True,
)
STATUS = _REPORT._replace(name="status", exempt=_REPORTS_ONLY, is_preview=True, diagnoses=True)
CHECK = _REPORT._replace(name="check", exempt=_REPORTS_ONLY, diagnoses=True, compares=True)
BACKUP = _REPORT._replace(
    name="backup",
    only_backs_up=True,
    acts_without_plan=True,
    exempt=_USES_API | Guard.HISTORY | Guard.VARIABLES,
    relies_on=_BACKUP_RULES,
)
MONITOR = _REPORT._replace(name="monitor", exempt=_REPORTS_ONLY, on_distribution=False, tolerates_unreadable_hosts=True)
MAINTAIN = Operation(
    "maintain",
    exempt=_USES_API | Guard.VARIABLES,
    relies_on=("compact",),
    maintains=True,
    acts_without_plan=True,
    on_foreign=True,
    on_distribution=True,
)
RESTART = _RESTART._replace(name="restart", allowed_moves=frozenset(("restart",)))
REBOOT = _RESTART._replace(name="reboot", reboots=True, on_distribution=True)
REMOVE = Operation(
    "remove",
    exempt=Guard.CAS | Guard.STOPPED_CLUSTERS | Guard.VARIABLES,
    relies_on=("clients",),
    removes_member=True,
    on_foreign=True,
    stops_members=True,
)
RESTORE = _RESTORE._replace(name="restore", backs_up_first=True, backs_up_before=True)
RESTORE_KEYS = Operation(
    "restore_keys",
    exempt=_USES_API | Guard.VARIABLES,
    relies_on=("backup_recipients",),
    copies_keys=True,
    on_foreign=True,
    on_distribution=True,
    installs_certificates=False,
)
RECOVER = _RESTORE._replace(name="recover", uses_survivor=True)
UPGRADE = _VERSION_CHANGE._replace(name="upgrade", version_option="upgrade_to", supports_limit=True)
DOWNGRADE = _VERSION_CHANGE._replace(name="downgrade", version_option="downgrade_to")
ROTATE_CERTIFICATES = Operation(
    "rotate_certificates", rotates_certificates=True, backs_up_before=True, allowed_moves=frozenset(("restart",))
)
UNINSTALL = Operation(
    "uninstall",
    exempt=Guard.CAS | Guard.VARIABLES,
    relies_on=_BACKUP_RULES,
    removes_cluster=True,
    backs_up_before=True,
    backs_up_first=True,
    installs_certificates=False,
)

_ALL = (
    *(DEPLOY, PLAN, ADOPT, MIGRATE_TLS, REPLACE, STATUS, CHECK, BACKUP, MAINTAIN, REBOOT, MONITOR),
    *(RESTART, REMOVE, RESTORE, RESTORE_KEYS, RECOVER, UPGRADE, DOWNGRADE, ROTATE_CERTIFICATES, UNINSTALL),
)
# By entry point.
OPERATIONS: t.Mapping[str, Operation] = {operation.name: operation for operation in _ALL}


def operation_of(options: Options) -> Operation:
    return OPERATIONS[options["desired"]["entry_point"]]
