# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options and commands that advice refers to, worded for the users of modules and of playbooks."""

from __future__ import annotations

import shlex
import typing as t

from . import remedy
from .advice import FOREIGN, PLAYBOOK, Advice, Text, advise, either, in_order, wording
from .remedy import Command

if t.TYPE_CHECKING:
    from ..state.model import Cluster, Member

_PREFIX = "etcd_cluster_"
# The placeholders for a member that the operator selects.
NAME = "NAME"
ID = "0xID"
_DISCARDING_PLAYBOOKS = ("replace", "remove", "recover", "restore")
_DISCARDING_VARIABLES = ("wipe_stale_data", "remove_unlisted", "forget", "recover_from", "recover_database_only")

# The role variables that are not named after the module option.
VARIABLES = {
    "password": "root_password",
    "name": "member_name",
    "cluster_name": "name",
    "src": "restore_from",
    "until": "restore_until",
    "max_size": "restore_max_size",
    "skip_hash_check": "restore_skip_hash_check",
    "recipients": "backup_recipients",
    "identity": "backup_identity",
    "survivor": "recover_from",
    "database_only": "recover_database_only",
    "take_snapshots": "upgrade_take_snapshots",
}
# On another tool's cluster, the TLS files are those on the hosts.
FOREIGN_VARIABLES = {name: f"host_{name}" for name in ("ca_cert", "client_cert", "client_key")}


def option(name: str) -> Advice:
    """Returns the name of an option for use in advice: the module option, or in a playbook its role variable."""
    variable = VARIABLES.get(name, name)
    return Advice(name, _PREFIX + variable, _PREFIX + FOREIGN_VARIABLES.get(name, variable))


def setting(name: str, value: str) -> Advice:
    """Returns an option with its value for use in advice: `name: value` in a task, or `-e ...` for a playbook."""
    variables = {VARIABLES.get(name, name): value}
    texts = [f"-e {wording(option(name), context)}={shlex.quote(value)}" for context in (PLAYBOOK, FOREIGN)]
    in_task = Command(f"{name}: {value}", remedy.RERUN, variables=((name, value),))
    return Advice(in_task, *(_command(text, remedy.RERUN, variables) for text in texts))


def accept(code: str) -> Advice:
    """Returns the setting with which the user overrides the refusal that has this code."""
    return Advice(Command(f"accept: [{code}]", remedy.RERUN, variables=(("accept", code),)), setting("accept", code))


def playbook(name: str, **variables: str) -> Advice:
    """Returns the advice to run one of the collection's playbooks with these role variables.

    The text is the arguments of ansible-playbook, apart from the inventory. A module names only the playbook.
    """
    values = (f"-e {_PREFIX}{variable}={shlex.quote(value)}" for variable, value in variables.items())
    text = " ".join((f"quorum.etcd.{name}", *values))
    return Advice(f"quorum.etcd.{name}", _command(text, name, variables))


def replacing_restore(cluster_name: str, restore_from: str = "FILE", restore_until: str = "") -> Advice:
    """Returns the restore on hosts that were members, with the confirmation that it needs if the name is known."""
    variables = {"restore_from": restore_from, "restore_until": restore_until, "forget": cluster_name}
    return playbook("restore", **{name: value for name, value in variables.items() if value})


def finish_restore(cluster_name: str) -> Advice:
    """Returns the sentences that say how to finish an interrupted restore or recovery."""
    return advise(
        "Finish it with the same snapshot ({}). After a recovery, that is the newest backup. Data from before the "
        "restore is in member-before-restore-*.",
        replacing_restore(cluster_name),
    )


def _command(text: str, action: str, variables: t.Mapping[str, str]) -> Command:
    """Builds a command for the operator, working out which members it acts on and whether it discards data."""
    targets = tuple(variables[name] for name in ("member", "members") if name in variables)
    discards = (
        action in _DISCARDING_PLAYBOOKS
        or any(name in _DISCARDING_VARIABLES for name in variables)
        or "data_lost" in variables.get("accept", "").split(",")
    )
    return Command(text, action, targets, tuple(variables.items()), discards)


def unless_managed_elsewhere(command: Text) -> Advice:
    """Returns the command as advice, except on a cluster that another tool manages, where it refers to that tool."""
    return Advice(command, foreign="with the tool that manages the cluster")


def task(text: str, action: str, *targets: str, **options: str) -> Command:
    """Returns a module's task with further options, of which `accept` is one code."""
    values = (f"{name}: [{value}]" if name == "accept" else f"{name}: {value}" for name, value in options.items())
    return Command(", ".join((text, *values)), action, targets, tuple(options.items()))


def removal(member: Member, **options: str) -> Advice:
    """Returns the task or the playbook command that removes the member."""
    member_id = f"0x{member.member_id:x}"
    # An unstarted member has no name.
    target = member.name or member_id
    return Advice(
        task(f'etcd_member with state: absent, member_id: "{member_id}"', remedy.REMOVE, member_id, **options),
        playbook("remove", member=target, **options),
    )


def or_removal(step: Text, member: Member) -> Advice:
    """Returns the next step, followed by the alternative of removing the member."""
    return either(step, advise("Remove it ({}).", removal(member)))


def promotion(member: Member) -> Advice:
    """Returns the task, the playbook or the etcdctl command that promotes the learner."""
    return Advice(
        Command("etcd_member with state: promoted", remedy.PROMOTE, (f"0x{member.member_id:x}",)),
        playbook("deploy") + ", with its host in the group",
        manual_promotion(f"{member.member_id:x}"),
    )


def join_completion(cluster: Cluster, joiner: Member) -> Advice:
    """Returns the sentence that makes a learner, or a member that has never started, a running voting member."""
    if joiner.is_voter:
        return FIRST_START + "."
    if cluster.is_running(joiner.member_id):
        return advise("Promote it ({}).", promotion(joiner))
    return advise("{} and promote it ({}).", Advice(Command("Start", remedy.START), "Start"), promotion(joiner))


def manual_promotion(member_id: str) -> Command:
    """Returns the etcdctl command that promotes a learner. `member_id` is hexadecimal, without `0x`."""
    return Command(f"etcdctl member promote {member_id}", remedy.PROMOTE, (f"0x{member_id}",))


def rebuild(name: str) -> Advice:
    """Returns the tasks or the playbook command that remove a member and add it again without its data."""
    return Advice(
        task("etcd_member with state: absent, then a join with an empty data directory", remedy.REBUILD, name),
        playbook("replace", member=name),
    )


def disarming(*, compact: bool = False, **options: str) -> Advice:
    """Returns the task or the playbook command that disarms the alarms. The playbook compacts by default."""
    task_options = {"compact": "true", **options} if compact else options
    return Advice(task("etcd_alarm with state: absent", remedy.DISARM, **task_options), playbook("maintain", **options))


def _version_change(name: str, version: str) -> Advice:
    """Returns the command that runs the playbook `name`, which is upgrade or downgrade, for a target version."""
    # Unlike the playbook's own target variable, etcd_cluster_version also selects the release to download.
    source = Advice("", ", with etcd_cluster_packages or etcd_cluster_archive for that version if you set one")
    return unless_managed_elsewhere(playbook(name, version=version) + source)


def upgrade(version: str = "VERSION") -> Advice:
    """Returns the playbook command that upgrades the cluster, for use in advice."""
    return _version_change("upgrade", version)


def downgrade(version: str = "VERSION") -> Advice:
    """Returns the playbook command that downgrades the cluster, for use in advice."""
    return _version_change("downgrade", version)


START = Advice(Command("systemctl start", remedy.START), playbook("deploy"), playbook("restart"))
FIRST_START = Advice(
    Command("Start etcd on its host with the environment that state: present returns", remedy.FIRST_START),
    advise("Start it ({}, with its host in the group)", playbook("deploy")),
    "Start etcd on its host",
)
# After a wait for a first start, which an earlier task of a module's play has usually attempted.
CHECK_FIRST_START = Advice(
    "If etcd was started on its host, read its log there: the usual causes are old data in its data directory, an "
    "outdated ETCD_INITIAL_CLUSTER, and members that it cannot reach. If it was not, start it with the environment "
    "that state: present returns.",
    FIRST_START + ".",
)
ADD_MEMBER = unless_managed_elsewhere(
    Advice(
        Command("etcd_member with state: present, then state: promoted", remedy.ADD),
        "quorum.etcd.deploy, with a new host in the group",
    )
)
REPLACE_CAS = unless_managed_elsewhere(playbook("rotate_certificates", rotate_ca="true", accept="ca_lost"))
IF_CAS_ARE_LOST = advise("If the CA keys are lost, replace the CAs with {}.", REPLACE_CAS)
DISARM = disarming()
DEFRAGMENT = Advice(task("etcd_defrag", remedy.DEFRAGMENT), playbook("maintain"))
CANCEL_DOWNGRADE = Advice(
    task("etcd_downgrade with state: cancelled", remedy.CANCEL_DOWNGRADE),
    playbook("downgrade", downgrade_cancel="true"),
    "etcdctl downgrade cancel",
)
COMPLETE_DOWNGRADE = downgrade()
RECOVER = playbook("recover")
RESTORE = playbook("restore", restore_from="FILE")
IF_MEMBERS_ARE_LOST = advise("If members are permanently lost, run {}.", RECOVER)
IF_HOSTS_ARE_MISSING = advise(
    "If the cluster has other members with data, {}.", Command("add their hosts to the group", remedy.ADD_HOST)
)
IF_ALL_HOSTS_ARE_LOST = advise(
    "If the whole cluster is lost, {} and restore a backup ({}).",
    Command("put new hosts in the group", remedy.REPLACE_HOSTS),
    RESTORE,
)
RESTORE_QUORUM = in_order(
    advise("Start the stopped members ({}).", START),
    advise("If they are permanently lost, recover the cluster ({}).", RECOVER),
)
LOG_IN = Advice(
    "Set username and password to those of a user with the root role.",
    advise("Set {} to the password of etcd's user root.", option("password")),
)
USE_HTTPS = Advice(
    "Use https://.",
    "Set etcd_cluster_tls to true, and use https:// in etcd_cluster_endpoints and the URLs.",
    "Use https:// in etcd_cluster_endpoints and etcd_cluster_client_urls, or unset them.",
)
# The second variable of each overrides the first.
UPGRADE_TARGET = "etcd_cluster_version (and etcd_cluster_upgrade_to, if it is set)"
DOWNGRADE_TARGET = Advice("release", "etcd_cluster_version (and etcd_cluster_downgrade_to, if it is set)")
