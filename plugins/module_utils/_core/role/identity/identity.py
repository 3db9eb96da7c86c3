# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies that the group's hosts have the intended cluster. Each Operation lists the guards that do not stop it."""

from __future__ import annotations

import typing as t

from ...identity.cas import read_directory, stale_reasons
from ...identity.clusters import Identification, identify_clusters
from ...options.sources import command_of
from ...options.variables import PREFIX
from ...records.hosts import Inputs
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import Text, advise
from ...refusals.duplicates import check_hosts_distinct
from ...refusals.refusal import Refusal
from ...state.cluster_name import composed_name
from ...state.hosts import STAGED
from ...state.model import LOGIN_ERRORS, REJECTIONS
from ...tls.ca_state import Reader
from ..clients.root_password import PASSWORD_ERRORS, login_step, with_backup_waiver
from ..run.names import member_name_for
from ..run.operations import Guard
from ..run.state import Run
from .host_history import group_evidence, history_file, host_cas, identify_group, recorded_inputs, unloaded_variables
from .identity_advice import is_restore_unfinished, separation_advice

# The result of etcd_cluster_info or cluster_plan, even if it failed.
Response = t.Mapping[str, t.Any]


class Problem(t.NamedTuple):
    """A sign that the hosts have the wrong cluster: a refusal, and the category of safety check (`guard`) behind it.

    An operation that is exempt from that category only gets a warning.
    """

    guard: Guard
    refusal: Refusal


def verify(run: Run, problems: t.Iterable[Problem]) -> Refusal | tuple[str, ...]:
    """Returns the refusal of the first problem that stops this operation, or else a warning for each problem."""
    warnings: list[str] = []
    for guard, refusal in problems:
        if guard & run.operation.exempt:
            warnings.append(f"{refusal.code}: {refusal.message}.")
        elif refusal.is_accepted(run.options.get("accept", ())):
            warnings.append(f"Accepted {refusal.code}: {refusal.message}.")
        else:
            return refusal
    return tuple(warnings)


def host_problems(run: Run) -> t.Iterator[Problem]:
    """Yields the signs in the hosts' files and processes that the group is not the cluster that the run expects."""
    # Missing variables come first, because they cause other problems.
    yield from variable_problems(run)
    for host, observed in run.reachable.items():
        error = observed["history"]["error"]
        if error:
            yield Problem(Guard.HISTORY, Refusal(error["code"], f"on {host}, {error['message']}", error["next_step"]))
    duplicated = check_hosts_distinct((host, observed["host"]) for host, observed in run.reachable.items())
    if duplicated:
        yield Problem(Guard.ONE_CLUSTER, duplicated)
    yield from _other_cluster_problems(run)
    yield from name_problems(run)


def variable_problems(run: Run) -> t.Iterator[Problem]:
    """Yields a problem if this run has not loaded variables with which the cluster was deployed."""
    names_by_host = unloaded_variables(run)
    # A cancellation changes no file.
    if not names_by_host or (run.operation.downgrades and run.options["downgrade_cancel"]):
        return
    names = sorted(set().union(*names_by_host.values()))
    first_host, *_others = names_by_host
    invocation = t.cast(Inputs, recorded_inputs(run.of(first_host)))["invocations"][0]
    step = "Run this again with the same inventories and files of variables."
    if invocation["playbooks"]:
        step = (
            f"Other playbooks do not load the variables in or beside {invocation['playbooks'][0]}. Move them to "
            "group_vars and host_vars beside the inventory, or add -e @FILE, and run this again."
        )
    refusal = Refusal(
        codes.VARIABLES_NOT_LOADED,
        f"this run has not loaded {', '.join(names)}, which the deployment of {', '.join(names_by_host)} had "
        f"(ansible-playbook {command_of(invocation)})",
        advise(
            "{} If you have deleted them on purpose, or merged them into the inventory's values, use {}.",
            step,
            terms.accept(codes.VARIABLES_NOT_LOADED),
        ),
    )
    is_needed = any(PREFIX + name in names for name in run.operation.relies_on)
    yield Problem(Guard.NONE if is_needed else Guard.VARIABLES, refusal)


def lacks_variables(run: Run) -> bool:
    """Returns whether this run lacks variables of the deployment, and the user has not accepted that.

    A comparison with the inventory would then show only differences that nobody wants.
    """
    return bool(unloaded_variables(run)) and codes.VARIABLES_NOT_LOADED not in run.options.get("accept", ())


def _may_wipe(run: Run, hosts: t.Iterable[str]) -> bool:
    """Returns whether etcd is stopped on these hosts, and the user lets them lose their data and join anew."""
    rebuilt = None
    if run.operation.replaces_member:
        rebuilt = run.host_of.get(run.options["member"])
    if not (run.operation.reconciles or run.operation.replaces_member):
        return False
    for host in hosts:
        if run.reachable[host]["host"]["running"]:
            return False
        if not run.options["wipe_stale_data"] and host != rebuilt:
            return False
    return True


def _other_cluster_problems(run: Run) -> t.Iterator[Problem]:
    """Yields a problem if the group's hosts have the data of several clusters, unless the run may wipe the others."""
    # No client has used the data of an interrupted restore, which this run finishes or replaces.
    identified = identify_clusters(
        host for host in group_evidence(run) if not (run.operation.restores and host.is_unfinished)
    )
    if not identified.others or (identified.runs_only_current and _may_wipe(run, identified.other_hosts)):
        return
    if is_restore_unfinished(identified):
        is_staged = any(host["data_dir"]["state"] == STAGED for host in run.hosts)
        code = codes.RESTORE_INTERRUPTED if is_staged else codes.CLUSTER_ID_MISMATCH
        refusal = identified.refusal("A restore was interrupted. " + terms.finish_restore(run.options["name"]))
        yield Problem(Guard.ONE_CLUSTER, refusal._replace(code=code))
        return
    if any(cluster.is_running for cluster in identified.others) or _recovers_predecessor(run, identified):
        guard = Guard.ONE_CLUSTER
    else:
        guard = Guard.STOPPED_CLUSTERS
    yield Problem(guard, identified.refusal(separation_advice(run, identified)))


def _recovers_predecessor(run: Run, identified: Identification) -> bool:
    """Returns whether `recover` would use the data of a cluster that a newer cluster in the group has replaced."""
    if not run.operation.uses_survivor:
        return False
    survivor = run.host_of.get(member_name_for(run, run.options["recover_from"]))
    for cluster in identified.others:
        if identified.successor_of(cluster) and any(host.host == survivor for host in cluster.hosts):
            return True
    return False


def name_problems(run: Run) -> t.Iterator[Problem]:
    """Yields a problem if the hosts know their cluster by a name other than etcd_cluster_name.

    Because of this check, a name that the user confirms needs to be compared only with the inventory.
    """
    identified = identify_group(run)
    name = composed_name(run.options.get("name", ""))
    # The data of stopped clusters is wiped with consent or left alone, unless this run would act on it.
    is_spared = identified.runs_only_current and not (run.operation.restores or run.operation.removes_member)
    spared = identified.other_hosts if is_spared else set()
    mismatched = [host for host in group_evidence(run) if host.name not in ("", name) and host.host not in spared]
    if not mismatched:
        return
    hosts = ", ".join(sorted(host.host for host in mismatched if host.name == mismatched[0].name))
    rename = terms.playbook("deploy", accept=codes.CLUSTER_NAME_MISMATCH)
    refusal = Refusal(
        codes.CLUSTER_NAME_MISMATCH,
        f"etcd_cluster_name is {name}, but the cluster on {hosts} is named {mismatched[0].name}",
        advise(
            "Correct the hosts of the group {}, or set etcd_cluster_name to {}. To rename the cluster, move its CA and "
            "backup directories to the new name, and run {}.",
            run.options["group"],
            mismatched[0].name,
            rename,
        ),
        binding=not run.operation.reconciles,
    )
    guard = Guard.NAME if "name" in run.options["explicit"] else Guard.DEFAULT_NAME
    yield Problem(guard, refusal)


def ca_problems(run: Run, read: Reader) -> t.Iterator[Problem]:
    """Yields a problem if the controller's CAs are older than those on the hosts. `read` parses a CA bundle."""
    controller_cas = read_directory(run.ca["certificates"], read)
    reason = next(stale_reasons(controller_cas, host_cas(run, read)), "")
    if not reason:
        return
    if run.desired["private_ca"]:
        place = run.options["ca_dir"]
        alternative = " Without the current ones, set etcd_cluster_ca_dir to a new directory: only signing needs them."
    else:
        place = "the inventory"
        alternative = ""
    step = advise(
        "Use the current CAs, from the controller that changed them last; {} on the hosts lists them. To "
        "undo that change on purpose, use {}.{}",
        history_file(run),
        terms.accept(codes.CA_STALE),
        alternative,
    )
    yield Problem(Guard.CAS, Refusal(codes.CA_STALE, f"the CAs in {place} are stale: {reason}", step))


def response_problems(run: Run, response: Response) -> t.Iterator[Problem]:
    """Yields a problem if etcd has rejected the query, or if the responding cluster is not that of the hosts' data."""
    yield from _rejection_problems(run, response)
    current = identify_group(run).current
    responding = response.get("cluster_id")
    if current is None or responding in (None, current.cluster_id):
        return
    may_discard_data = responding not in current.replaced_ids and _may_wipe(run, (host.host for host in current.hosts))
    # The plan of a restore refuses members outside the group.
    if not (may_discard_data or run.operation.restores):
        message = f"cluster {responding} responds, but the data on {current.labels} is of cluster {current.cluster_id}"
        step = "Correct the group, etcd_cluster_endpoints or the ports, so that they belong to one cluster."
        yield Problem(Guard.ONE_CLUSTER, Refusal(codes.CLUSTER_ID_MISMATCH, message, step))


def _rejection_problems(run: Run, response: Response) -> t.Iterator[Problem]:
    """Yields a problem, with the error's own code, if etcd has rejected the login or the TLS handshake."""
    error = response.get("error") or response.get("rejection")
    # Members that are only started may get the certificates that the running ones lack.
    blocking_codes = REJECTIONS if response.get("complete", True) else LOGIN_ERRORS
    if not error or error["code"] not in blocking_codes:
        return
    step: Text = login_step(run) if error["code"] in PASSWORD_ERRORS else error["next_step"]
    # These operations need the cluster only for their backup.
    if run.operation.backs_up_first and not run.options["backup_before_change"]:
        return
    yield Problem(Guard.LOGIN, Refusal(error["code"], error["message"], with_backup_waiver(run, step)))
