# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The history record on each host, which has its cluster's name, IDs and CAs, and the variables of its deployment."""

from __future__ import annotations

import typing as t

from ...identity.cas import CaHistory, HostCas, next_history, read_directory
from ...identity.clusters import Evidence, Identification, identify_clusters
from ...options.sources import Sources, inputs_to_record, names_not_loaded
from ...records.hosts import HistoryRecord, Inputs
from ...service.jobs import STATE_DIR
from ...state.cluster_name import composed_name, is_same_name
from ...state.hosts import ABSENT, EMPTY
from ...tls.ca_state import Reader
from ..data.rebuild import joining_members
from ..existing.adoption import saved_variables
from ..run.state import Run
from ..tls.signing import keeps_installed_cas

# Only the host knows the cluster ID of the data that the run has created. The function that writes the record adds it.
NEW_CLUSTER_ID = "new"
NO_RECORD = HistoryRecord(name="", cluster_id="", replaced_ids=[], trusted_cas=[], incoming_cas=[], retired_cas=[])


def history_file(run: Run) -> str:
    return f"{STATE_DIR}/{run.options['service']}.history.json"


def _stored_record(run: Run) -> HistoryRecord:
    return run.observed["history"]["record"] or NO_RECORD


def _is_new_or_wiped(run: Run) -> bool:
    """Returns whether the host has no data and should have none: it is new, or was wiped."""
    host = run.observed["host"]
    is_expected = host["past"]["unfinished"] or not run.options["is_deployed"]
    return host["data_dir"]["state"] in (ABSENT, EMPTY) and is_expected


def _valid_record(run: Run) -> HistoryRecord:
    """Returns the host's history record, or NO_RECORD if the record does not apply to its current data."""
    record = _stored_record(run)
    cluster_id = run.observed["host"]["data_dir"]["cluster_id"]
    unit_name = run.observed["history"]["unit_name"]
    has_unit = unit_name is not None and is_same_name(record["name"], unit_name)
    # A record that has outlived its cluster's unit says nothing about other data.
    is_valid = has_unit or cluster_id in (None, record["cluster_id"])
    if is_valid and not _is_new_or_wiped(run):
        return record
    return NO_RECORD


def evidence_of(run: Run) -> Evidence:
    """Returns what a host's data, unit and history record show about the cluster that it belongs to."""
    host = run.observed["host"]
    history = run.observed["history"]
    record = _valid_record(run)
    cluster_id = host["data_dir"]["cluster_id"] or ""
    is_recorded = cluster_id in ("", record["cluster_id"])
    # Without a record of the data, the unit has the name, and the data that restores have set aside has the past IDs.
    name = "" if _is_new_or_wiped(run) else composed_name(record["name"] or history["unit_name"] or "")
    replaced_ids = record["replaced_ids"] if is_recorded else history["set_aside_ids"]
    return Evidence(
        host=run.host,
        cluster_id=cluster_id,
        is_running=host["running"],
        revision=history["revision"],
        name=name,
        recorded_id=record["cluster_id"],
        replaced_ids=frozenset(replaced_ids) - {cluster_id},
        is_unfinished=host["past"]["unfinished"],
    )


def group_evidence(run: Run) -> list[Evidence]:
    """Returns what each reachable host shows about the cluster that it belongs to."""
    return [evidence_of(run.of(host)) for host in run.reachable]


def identify_group(run: Run) -> Identification:
    """Returns the clusters that the group's hosts belong to, and which of them is the current one."""
    return identify_clusters(group_evidence(run))


def _hosts_of_cluster(run: Run) -> list[Run]:
    """Returns the hosts whose history is that of the group's cluster, or of a cluster that it has replaced."""
    identified = identify_group(run)
    unrelated_hosts: set[str] = set()
    for cluster in identified.others:
        # A restore continues the history of every cluster that it replaces.
        if not (run.operation.restores or identified.successor_of(cluster)):
            unrelated_hosts.update(host_evidence.host for host_evidence in cluster.hosts)
    hosts = [run.of(host) for host in run.reachable if host not in unrelated_hosts]
    # A restore marks the hosts that have lost their data as new, and may have been interrupted since.
    restored_name = None
    if run.operation.restores:
        restored_name = composed_name(run.options["name"])
    return [
        host
        for host in hosts
        if not _is_new_or_wiped(host) or composed_name(_stored_record(host)["name"]) == restored_name
    ]


def _inherited_record(run: Run) -> HistoryRecord:
    """Returns the host's history record, even if its data is wiped, or NO_RECORD if the record is for other data."""
    if _is_new_or_wiped(run):
        return _stored_record(run)
    return _valid_record(run)


def _ca_history(record: HistoryRecord) -> CaHistory:
    """Returns the trusted, incoming and retired CAs in a host's history record."""
    return CaHistory(*map(frozenset, (record["trusted_cas"], record["incoming_cas"], record["retired_cas"])))


def host_cas(run: Run, read: Reader) -> list[HostCas]:
    """Returns the installed CA bundles and the recorded CA history of each host. `read` parses a bundle."""
    cas_per_host = []
    for host_run in _hosts_of_cluster(run):
        texts = {path.rpartition("/")[2]: text for path, text in host_run.observed["contents"].items() if text}
        files = {file: read(host_run.host, file, text) for file, text in texts.items()}
        cas_per_host.append(HostCas(host_run.host, files, _ca_history(_inherited_record(host_run))))
    return cas_per_host


def recorded_inputs(run: Run) -> Inputs | None:
    """Returns the variable names and files that the host has recorded for its deployment, or None without a record."""
    return _valid_record(run).get("inputs")


def unloaded_variables(run: Run) -> dict[str, list[str]]:
    """Returns, by host, the variables that its deployment had and this run lacks. Hosts that lack none are omitted."""
    names_by_host = {}
    for host_run in run.everywhere:
        inputs = recorded_inputs(host_run)
        if not inputs:
            continue
        names = names_not_loaded(inputs, Sources(**host_run.options["sources"]))
        if names:
            names_by_host[host_run.host] = names
    return names_by_host


def _inputs_to_record(run: Run) -> Inputs | None:
    """Returns the variable names and files for the host's history record after this run, or None to record none."""
    if not run.operation.deploys:
        # Only a run that applies all variables shows which ones the cluster has.
        if run.operation.removes_cluster:
            return None
        return recorded_inputs(run)
    sources = Sources(**run.options["sources"])
    if run.operation.takes_over:
        saved = saved_variables(run)
        sources = sources.after_saving({*saved["groups"][run.options["group"]], *saved["hosts"][run.host]})
    return inputs_to_record(recorded_inputs(run), sources)


def keeps_history(run: Run) -> bool:
    """Returns whether this run writes the history record on the hosts."""
    # A run records the cluster name and the CAs that it installs. Data that outlives its unit needs the name too.
    leaves_data = run.operation.removes_cluster and not run.options["wipe_stale_data"]
    return run.desired["manages_certificates"] or leaves_data


def due_record(run: Run, cluster_id: str | None, read: Reader) -> HistoryRecord | None:
    """Returns the history record to write on this host, or None if it is current or the run writes none.

    Every host gets the cluster IDs and CAs that any host has recorded. `read` parses a CA bundle.
    """
    if not (cluster_id and keeps_history(run)):
        return None
    cas = _ca_history(_valid_record(run))
    if run.desired["manages_tls"] and run.desired["manages_certificates"]:
        directory = read_directory(run.ca["certificates"], read)
        if keeps_installed_cas(run):
            cas = _ca_history(_inherited_record(run))
        else:
            cas = next_history(directory, host_cas(run, read))
    record = HistoryRecord(
        name=run.options["name"],
        cluster_id=cluster_id,
        replaced_ids=sorted(set(past_ids(run)) - {"", cluster_id}),
        trusted_cas=sorted(cas.trusted),
        incoming_cas=sorted(cas.incoming),
        retired_cas=sorted(cas.retired),
    )
    inputs = _inputs_to_record(run)
    if inputs:
        record["inputs"] = inputs
    if record == _stored_record(run):
        return None
    return record


def final_record(run: Run, read: Reader) -> HistoryRecord | None:
    """Returns the history record to write on this host once the plan is applied, or None if no write is due."""
    plan = run.maybe_plan
    if plan and (plan["bootstrap"] or plan["restore"] or run.member_name in joining_members(run)):
        if run.check_mode:
            return None
        return due_record(run, NEW_CLUSTER_ID, read)
    return due_record(run, run.observed["host"]["data_dir"]["cluster_id"], read)


def past_ids(run: Run) -> t.Iterator[str]:
    """Yields the current and former cluster IDs that the hosts know, including duplicates and empty strings."""
    for host in _hosts_of_cluster(run):
        observed = evidence_of(host)
        record = _inherited_record(host)
        yield from (observed.cluster_id, *observed.replaced_ids, record["cluster_id"], *record["replaced_ids"])
