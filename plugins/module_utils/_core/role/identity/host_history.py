# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hosts remember about their cluster, and the record that a run leaves on them."""

from __future__ import annotations

import typing as t

from ...identity.cas import CaHistory, HostCas, next_history, read_directory
from ...identity.clusters import Evidence, Identification, identify
from ...options.sources import Sources, next_inputs, unloaded
from ...records.hosts import HistoryRecord, Inputs
from ...service.jobs import STATE_DIR
from ...state.cluster_name import composed, is_same_name
from ...state.hosts import ABSENT, EMPTY
from ...tls.ca_state import Reader
from ..data.rebuild import joining_members
from ..existing.adoption import saved_variables
from ..run.state import Run
from ..tls.signing import keeps_trust

# Only the host knows the cluster ID of the data that the run has created. The module that writes the record adds it.
NEW_CLUSTER_ID = "new"
NO_RECORD = HistoryRecord(name="", cluster_id="", replaced_ids=[], trusted_cas=[], incoming_cas=[], retired_cas=[])


def history_file(run: Run) -> str:
    return f"{STATE_DIR}/{run.options['service']}.history.json"


def _record(run: Run) -> HistoryRecord:
    return run.observed["history"]["record"] or NO_RECORD


def _is_free(run: Run) -> bool:
    """Whether the host has no data and should have none: it is new, or was wiped."""
    host = run.observed["host"]
    is_expected = host["past"]["unfinished"] or not run.options["is_deployed"]
    return host["data_dir"]["state"] in (ABSENT, EMPTY) and is_expected


def _valid_record(run: Run) -> HistoryRecord:
    """A record that has outlived its cluster's unit says nothing about other data."""
    record, cluster_id = _record(run), run.observed["host"]["data_dir"]["cluster_id"]
    unit_name = run.observed["history"]["unit_name"]
    has_unit = unit_name is not None and is_same_name(record["name"], unit_name)
    is_valid = has_unit or cluster_id in (None, record["cluster_id"])
    return record if is_valid and not _is_free(run) else NO_RECORD


def evidence_of(run: Run) -> Evidence:
    """Without a record of its data, the unit has the name, and the data that restores have kept shows the past."""
    host, history, record = run.observed["host"], run.observed["history"], _valid_record(run)
    cluster_id = host["data_dir"]["cluster_id"] or ""
    is_recorded = cluster_id in ("", record["cluster_id"])
    return Evidence(
        host=run.host,
        cluster_id=cluster_id,
        is_running=host["running"],
        revision=history["revision"],
        name="" if _is_free(run) else composed(record["name"] or history["unit_name"] or ""),
        recorded_id=record["cluster_id"],
        replaced_ids=frozenset(record["replaced_ids"] if is_recorded else history["set_aside_ids"]) - {cluster_id},
        is_unfinished=host["past"]["unfinished"],
    )


def evidence(run: Run) -> list[Evidence]:
    return [evidence_of(run.of(host)) for host in run.reachable]


def identification(run: Run) -> Identification:
    return identify(evidence(run))


def _own_hosts(run: Run) -> list[Run]:
    """The hosts whose past is that of the group's cluster. A restore continues all that it replaces."""
    found = identification(run)
    unrelated = (one for one in found.others if not (run.operation.restores or found.successor_of(one)))
    strangers = {one.host for cluster in unrelated for one in cluster.hosts}
    hosts = [run.of(host) for host in run.reachable if host not in strangers]
    # A restore marks the hosts that have lost their data as new, and may have been interrupted since.
    resumed = composed(run.options["name"]) if run.operation.restores else None
    return [one for one in hosts if not _is_free(one) or composed(_record(one)["name"]) == resumed]


def _own_record(run: Run) -> HistoryRecord:
    return _record(run) if _is_free(run) else _valid_record(run)


def _ca_history(record: HistoryRecord) -> CaHistory:
    return CaHistory(*map(frozenset, (record["trusted_cas"], record["incoming_cas"], record["retired_cas"])))


def host_cas(run: Run, read: Reader) -> list[HostCas]:
    found = []
    for one in _own_hosts(run):
        texts = {path.rpartition("/")[2]: text for path, text in one.observed["contents"].items() if text}
        files = {file: read(one.host, file, text) for file, text in texts.items()}
        found.append(HostCas(one.host, files, _ca_history(_own_record(one))))
    return found


def recorded_inputs(run: Run) -> Inputs | None:
    return _valid_record(run).get("inputs")


def unloaded_variables(run: Run) -> dict[str, list[str]]:
    """By host. Each host remembers its own variables."""
    recorded = ((one, recorded_inputs(one)) for one in run.everywhere)
    found = {one.host: unloaded(inputs, Sources(**one.options["sources"])) for one, inputs in recorded if inputs}
    return {host: names for host, names in found.items() if names}


def _due_inputs(run: Run) -> Inputs | None:
    """Only a run that applies all variables shows which ones the cluster has."""
    if not run.operation.deploys:
        return None if run.operation.removes_cluster else recorded_inputs(run)
    sources = Sources(**run.options["sources"])
    if run.operation.takes_over:
        saved = saved_variables(run)
        sources = sources.saving({*saved["groups"][run.options["group"]], *saved["hosts"][run.host]})
    return next_inputs(recorded_inputs(run), sources)


def keeps_history(run: Run) -> bool:
    """A run records the name and the CAs that it installs. Data that outlives its unit needs the name too."""
    leaves_data = run.operation.removes_cluster and not run.options["wipe_stale_data"]
    return run.desired["manages_certificates"] or leaves_data


def due_record(run: Run, cluster_id: str | None, read: Reader) -> HistoryRecord | None:
    """The record of this host after the run, if it differs. Every host gets what any of them remembers."""
    if not (cluster_id and keeps_history(run)):
        return None
    cas = _ca_history(_valid_record(run))
    if run.desired["manages_tls"] and run.desired["manages_certificates"]:
        directory = read_directory(run.ca["certificates"], read)
        cas = _ca_history(_own_record(run)) if keeps_trust(run) else next_history(directory, host_cas(run, read))
    record = HistoryRecord(
        name=run.options["name"],
        cluster_id=cluster_id,
        replaced_ids=sorted(set(past_ids(run)) - {"", cluster_id}),
        trusted_cas=sorted(cas.trusted),
        incoming_cas=sorted(cas.incoming),
        retired_cas=sorted(cas.retired),
    )
    inputs = _due_inputs(run)
    if inputs:
        record["inputs"] = inputs
    return None if record == _record(run) else record


def final_record(run: Run, read: Reader) -> HistoryRecord | None:
    """`due_record` after the moves of a plan."""
    plan = run.maybe_plan
    if plan and (plan["bootstrap"] or plan["restore"] or run.member_name in joining_members(run)):
        return None if run.check_mode else due_record(run, NEW_CLUSTER_ID, read)
    return due_record(run, run.observed["host"]["data_dir"]["cluster_id"], read)


def past_ids(run: Run) -> t.Iterator[str]:
    """Yields the IDs that the cluster has or had."""
    for one in _own_hosts(run):
        found, record = evidence_of(one), _own_record(one)
        yield from (found.cluster_id, *found.replaced_ids, record["cluster_id"], *record["replaced_ids"])
