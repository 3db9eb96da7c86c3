# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies that the group is the cluster that the run means. A guard applies unless the Operation is exempt."""

from __future__ import annotations

import typing as t

from ...identity.cas import read_directory, stale_reasons
from ...identity.clusters import Identification, identify
from ...options.sources import command_of
from ...options.variables import PREFIX
from ...records.hosts import Inputs
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import Text, advise
from ...refusals.duplicates import check_hosts_distinct
from ...refusals.refusal import Refusal
from ...state.cluster_name import composed
from ...state.hosts import STAGED
from ...state.model import LOGIN_ERRORS, REJECTIONS
from ...tls.ca_state import Reader
from ..clients.root_password import PASSWORD_ERRORS, login_step, with_backup_waiver
from ..run.operations import Guard
from ..run.state import Run
from .host_history import evidence, history_file, host_cas, identification, recorded_inputs, unloaded_variables
from .identity_advice import is_restore_unfinished, separation

# The result of etcd_cluster_info or etcd_cluster_plan, even if it failed.
Response = t.Mapping[str, t.Any]


class Problem(t.NamedTuple):
    guard: Guard
    refusal: Refusal


def verify(run: Run, found: t.Iterable[Problem]) -> Refusal | tuple[str, ...]:
    """The first refusal, or else a warning for each problem that does not stop this operation."""
    warnings: list[str] = []
    for guard, refusal in found:
        if guard & run.operation.exempt:
            warnings.append(f"{refusal.code}: {refusal.message}.")
        elif refusal.is_accepted(run.options.get("accept", ())):
            warnings.append(f"Accepted {refusal.code}: {refusal.message}.")
        else:
            return refusal
    return tuple(warnings)


def host_problems(run: Run) -> t.Iterator[Problem]:
    """What the disks and the processes show. Missing variables come first, because they cause other problems."""
    yield from variable_problems(run)
    for host, observed in run.reachable.items():
        error = observed["history"]["error"]
        if error:
            yield Problem(Guard.HISTORY, Refusal(error["code"], f"on {host}, {error['message']}", error["next_step"]))
    duplicated = check_hosts_distinct((host, observed["host"]) for host, observed in run.reachable.items())
    if duplicated:
        yield Problem(Guard.ONE_CLUSTER, duplicated)
    yield from _other_clusters(run)
    yield from _other_names(run)


def variable_problems(run: Run) -> t.Iterator[Problem]:
    found = unloaded_variables(run)
    # A cancellation changes no file.
    if not found or (run.operation.downgrades and run.options["downgrade_cancel"]):
        return
    names = sorted({name for some in found.values() for name in some})
    host, *_others = found
    invocation = t.cast(Inputs, recorded_inputs(run.of(host)))["invocations"][0]
    step = "Run this again with the same inventories and files of variables."
    if invocation["playbooks"]:
        step = (
            f"Other playbooks do not load the variables in or beside {invocation['playbooks'][0]}. Move them to "
            "group_vars and host_vars beside the inventory, or add -e @FILE, and run this again."
        )
    refusal = Refusal(
        codes.VARIABLES_NOT_LOADED,
        f"this run has not loaded {', '.join(names)}, which the deployment of {', '.join(found)} had "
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
    """A comparison with the inventory would then show only differences that nobody wants."""
    return bool(unloaded_variables(run)) and codes.VARIABLES_NOT_LOADED not in run.options.get("accept", ())


def _may_wipe(run: Run, hosts: t.Iterable[str]) -> bool:
    """Whether the user has agreed that these hosts lose their data and join as new members."""
    rebuilt = run.host_of.get(run.options["member"]) if run.operation.replaces_member else None
    return (run.operation.reconciles or run.operation.replaces_member) and all(
        not run.reachable[host]["host"]["running"] and (run.options["wipe_stale_data"] or host == rebuilt)
        for host in hosts
    )


def _other_clusters(run: Run) -> t.Iterator[Problem]:
    # No client has used the data of an interrupted restore, which this run finishes or replaces.
    found = identify(one for one in evidence(run) if not (run.operation.restores and one.is_unfinished))
    if not found.others or (found.runs_only_current and _may_wipe(run, found.other_hosts)):
        return
    if is_restore_unfinished(found):
        is_staged = any(host["data_dir"]["state"] == STAGED for host in run.hosts)
        code = codes.RESTORE_INTERRUPTED if is_staged else codes.CLUSTER_ID_MISMATCH
        yield Problem(
            Guard.ONE_CLUSTER, found.refusal("A restore was interrupted. " + terms.FINISH_RESTORE)._replace(code=code)
        )
        return
    are_stopped = not any(one.is_running for one in found.others) and not _recovers_predecessor(run, found)
    yield Problem(Guard.STOPPED_CLUSTERS if are_stopped else Guard.ONE_CLUSTER, found.refusal(separation(run, found)))


def _recovers_predecessor(run: Run, found: Identification) -> bool:
    survivor = run.host_of.get(run.options["recover_from"]) if run.operation.uses_survivor else None
    return any(one.host == survivor for cluster in found.others if found.successor_of(cluster) for one in cluster.hosts)


def _other_names(run: Run) -> t.Iterator[Problem]:
    """Together with this, a confirmation that matches the inventory also matches the hosts."""
    found, name = identification(run), composed(run.options.get("name", ""))
    # The data of stopped clusters is wiped with consent or left alone, unless this run would act on it.
    is_spared = found.runs_only_current and not (run.operation.restores or run.operation.removes_member)
    spared = found.other_hosts if is_spared else set()
    others = [one for one in evidence(run) if one.name not in ("", name) and one.host not in spared]
    if not others:
        return
    hosts = ", ".join(sorted(one.host for one in others if one.name == others[0].name))
    rename = terms.playbook("deploy", accept=codes.CLUSTER_NAME_MISMATCH)
    refusal = Refusal(
        codes.CLUSTER_NAME_MISMATCH,
        f"etcd_cluster_name is {name}, but the cluster on {hosts} is named {others[0].name}",
        advise(
            "Correct the hosts of the group {}, or set etcd_cluster_name to {}. To rename the cluster, move its CA and "
            "backup directories to the new name, and run {}.",
            run.options["group"],
            others[0].name,
            rename,
        ),
        binding=not run.operation.reconciles,
    )
    yield Problem(Guard.NAME if "name" in run.options["explicit"] else Guard.DEFAULT_NAME, refusal)


def ca_problems(run: Run, read: Reader) -> t.Iterator[Problem]:
    """What a comparison with the controller's CAs shows."""
    reason = next(stale_reasons(read_directory(run.ca["certificates"], read), host_cas(run, read)), "")
    if reason:
        place = run.options["ca_dir"] if run.desired["private_ca"] else "the inventory"
        without = " Without the current ones, set etcd_cluster_ca_dir to a new directory: only signing needs them."
        step = advise(
            "Use the current CAs, from the controller that changed them last; {} on the hosts lists them. To "
            "undo that change on purpose, use {}.{}",
            history_file(run),
            terms.accept(codes.CA_STALE),
            without if run.desired["private_ca"] else "",
        )
        yield Problem(Guard.CAS, Refusal(codes.CA_STALE, f"the CAs in {place} are stale: {reason}", step))


def response_problems(run: Run, response: Response) -> t.Iterator[Problem]:
    """What the API shows. A rejection keeps the code of its error."""
    yield from _rejection(run, response)
    current, responding = identification(run).current, response.get("cluster_id")
    if current is None or responding in (None, current.cluster_id):
        return
    is_given_up = responding not in current.replaced_ids and _may_wipe(run, (one.host for one in current.hosts))
    # The plan of a restore refuses members outside the group.
    if not (is_given_up or run.operation.restores):
        message = f"cluster {responding} responds, but the data on {current.labels} is of cluster {current.cluster_id}"
        step = "Correct the group, etcd_cluster_endpoints or the ports, so that they belong to one cluster."
        yield Problem(Guard.ONE_CLUSTER, Refusal(codes.CLUSTER_ID_MISMATCH, message, step))


def _rejection(run: Run, response: Response) -> t.Iterator[Problem]:
    error = response.get("error") or response.get("rejection")
    # Members that are only started may get the certificates that the running ones lack.
    if not error or error["code"] not in (REJECTIONS if response.get("complete", True) else LOGIN_ERRORS):
        return
    step: Text = login_step(run) if error["code"] in PASSWORD_ERRORS else error["next_step"]
    # These need the cluster only for their backup.
    if run.operation.backs_up_first and not run.options["backup_before_change"]:
        return
    yield Problem(Guard.LOGIN, Refusal(error["code"], error["message"], with_backup_waiver(run, step)))
