# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hosts and the cluster report in a state. Node 2 is the host h2, with the member n2 and the ID a2."""

from __future__ import annotations

from functools import cache, lru_cache

from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import state as run_state
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import model

from tests.unit.plugins.module_utils._core.diagnosis.incidents import CRC, Incident
from tests.unit.plugins.module_utils._core.role.runs import member

from .states import DAMAGED, HEALTHY, LEARNER, LOST, UNSTARTED

CLUSTER_ID = 0xC1
# etcd 3.6 adds no member while another is down, so it is stricter than 3.7.
VERSION = "3.6.16"
_INDEX = 1000


def number_of(label):
    """Returns the node of a host, a member name or a member ID."""
    return int(label[-1])


def _name_in_inventory(number, node):
    return f"other{number}" if node.is_renamed else f"n{number}"


def _records(state):
    """Returns the member list. Every copy of it is current."""
    records = []
    for number, node in state.members.items():
        unpublished = {"name": "", "client_urls": []} if node.condition == UNSTARTED else {}
        records.append(member(number, is_learner=node.role == LEARNER, healthy=False, **unpublished))
    return records


@lru_cache(maxsize=16)
def query(state):
    """Returns the cluster as a function observes it through the inspected hosts, or else the error."""
    running = [node for node in state.inspected.values() if node.condition == HEALTHY]
    if not running:
        return EtcdError("connection_refused", "no member responds")
    if state.is_mute and not state.has_quorum:
        return EtcdError("timeout", "no member responds")
    if all(node.role == LEARNER for node in running):
        return EtcdError("server_error", "only learners respond")
    members = tuple(
        model.Member(
            int(record["id"], 16),
            record["name"],
            tuple(record["peer_urls"]),
            tuple(record["client_urls"]),
            record["is_learner"],
        )
        for record in _records(state)
    )
    up = [record for record, node in zip(members, state.members.values(), strict=True) if node.condition == HEALTHY]
    leader_id = next(record.member_id for record in up if record.is_voter) if state.has_quorum else 0
    position = {"raft_index": _INDEX, "raft_applied_index": _INDEX}
    return model.Cluster(
        CLUSTER_ID,
        members,
        tuple(
            model.Status(CLUSTER_ID, record.member_id, VERSION, leader_id, is_learner=record.is_learner, **position)
            for record in up
        ),
        tuple(
            model.StatusError(record.member_id, "connection_refused", "is down")
            for record in members
            if record not in up
        ),
        leader_id,
        has_quorum=state.has_quorum,
    )


def data_directory(state, number):
    """Returns the `directory` of etcd_data_dir_info."""
    node = state.numbered[number]
    if not node.has_files:
        return {}
    found = {"cluster_id": "c1", "member_id": f"a{number}", "last_term": 5, "last_index": _INDEX}
    found.update(members=_records(state), members_at_last_index=_records(state))
    if node.condition == DAMAGED:
        found.update(damaged=[CRC], database_readable=state.is_salvageable, stored_members=_records(state))
    return found


def run_of(state, entry_point, **variables):
    """Returns the state of a run once it has inspected the hosts."""
    shared = {run_state.PREFIX + name: value for name, value in _template(False, entry_point).shared.items()}
    hostvars = {}
    for number, node in state.numbered.items():
        if node.is_listed:
            own = _registered(state, number, entry_point)
            own["options"] = {**own["options"], **variables}
            hostvars[f"h{number}"] = {run_state.PREFIX + name: value for name, value in own.items()}
    host = f"h{min(state.inspected)}" if state.inspected else min(hostvars)
    play = {
        "groups": {"etcd": list(hostvars)},
        "ansible_play_hosts_all": list(hostvars),
        "ansible_play_hosts": [],
        "hostvars": hostvars,
    }
    return run_state.Run({**shared, **hostvars[host], **play, "inventory_hostname": host}, lambda value: value)


@cache
def _template(is_discovered, entry_point):
    """Returns a healthy cluster, whose first host is the model for all others."""
    return Incident("unit" if is_discovered else None, entry_point)


def _registered(state, number, entry_point):
    node = state.numbered[number]
    is_configured = node.condition != LOST and not node.is_blank
    template = _template(state.is_foreign and is_configured, entry_point).of["h1"]
    urls = {name: member(number)[name] for name in ("peer_urls", "client_urls")}
    options = {**template["options"], **urls, "member_name": _name_in_inventory(number, node)}
    options["is_deployed"] = is_configured and not state.is_foreign
    if node.condition == LOST:
        return {"options": options}
    return {**template, "options": options, "observed": _inspection(state, number, template["observed"], urls)}


def _inspection(state, number, healthy, urls):
    """Returns the result of host_info.describe_host."""
    node = state.numbered[number]
    is_running = node.condition == HEALTHY
    data_dir = {
        **healthy["host"]["data_dir"],
        "member_id": f"a{number}",
        "storage_version": None,
        "cluster_version": None,
    }
    if not node.has_files:
        data_dir.update(state="empty", member_id=None, cluster_id=None)
    past = {**healthy["host"]["past"], "files": [] if node.is_blank else ["/etc/etcd/etcd.env"]}
    past["unfinished"] = node.condition == UNSTARTED and not (node.is_blank or state.is_foreign)
    host = {**healthy["host"], **urls, "name": _name_in_inventory(number, node), "running": is_running}
    evidence = {**healthy["evidence"], **urls, "listening": is_running, "members": [], "ports": []}
    if node.has_files and (node.condition != DAMAGED or state.is_salvageable):
        evidence.update(members=_records(state), ports=_ports(state))
    if node.condition == DAMAGED:
        evidence.update(exit_reason=CRC, damage=[CRC])
    return {
        **healthy,
        "host": {**host, "data_dir": data_dir, "past": past},
        "evidence": evidence,
        "service": {**healthy["service"], "known": not node.is_blank, "state": "active" if is_running else "inactive"},
    }


def _ports(state):
    return [
        {
            "url": member(number)["peer_urls"][0],
            "unreachable": "" if node.condition == HEALTHY else "down",
            "tls_error": "",
        }
        for number, node in state.members.items()
    ]
