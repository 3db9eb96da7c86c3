# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts whose member was removed: the deletion of their secrets, and their return with outdated certificates."""

from __future__ import annotations

import typing as t
from urllib.parse import urlsplit

from ...config.client_config import CA_FILE, CERTIFICATE_FILE, KEY_FILE
from ...discovery.launch import is_within, normal_path
from ...records.cluster import MemberIdentity, Membership
from ...records.desired import JobData
from ...records.discovery import Discovery, InstanceData
from ...records.disposal import StoredData
from ...records.hosts import Observed
from ...refusals.refusal import Refusal
from ..clients.clients import client_targets
from ..existing.selection import is_unit
from ..install.jobs import timer_of
from ..run.pending import has_quorum
from ..run.state import Run, find_named


def _before(run: Run) -> Membership:
    return run.status if run.operation.removes_member else run.plan


def leaving(run: Run) -> MemberIdentity:
    """Only its name is known if an earlier run has removed it."""
    given = run.options["member"]
    members = _before(run).get("members", [])
    by_id = next((one for one in members if f"0x{one['id']}" == given.lower()), None)
    return find_named(members, given) or by_id or {"id": "", "name": given, "peer_urls": []}


def leaving_host(run: Run) -> str:
    """Empty if it is unreachable or unknown, or if it stays. A host outside the group is only a candidate."""
    member = leaving(run)
    if run.options["member"] in run.host_of:
        return run.host_of[run.options["member"]] if run.operation.removes_member else ""
    own = [host["name"] for host in run.hosts if host["data_dir"]["member_id"] == member["id"]]
    if own and run.operation.removes_member:
        return run.host_of[own[0]]
    names = {member["name"], *(urlsplit(url).hostname for url in member["peer_urls"])}
    candidates = () if run.desired["is_foreign"] else run.other_hosts
    return next((host for host in candidates if names & {host, host.partition(".")[0]}), "")


def hosts_in_group(run: Run) -> list[str]:
    """The hosts that `remove` leaves in the group without a member, including unreachable ones."""
    if run.options["member"] in run.host_of:
        return [run.host_of[run.options["member"]]]
    member = leaving(run)
    others = [one for one in _before(run).get("members", ()) if one["id"] != member["id"]]

    def is_host_of(host: str, one: MemberIdentity) -> bool:
        member_id = run.reachable[host]["host"]["data_dir"]["member_id"] if host in run.reachable else None
        if member_id:
            return member_id == one["id"]
        options = run.options_of[host]
        return options.get("member_name") == one["name"] or options.get("peer_urls") == one["peer_urls"] != []

    return [
        host for host in run.options_of if is_host_of(host, member) and not any(is_host_of(host, one) for one in others)
    ]


def own_instance(run: Run, found: Discovery) -> InstanceData:
    """The role's unit named etcd_cluster_service. Empty if the host has none."""
    units = (one for one in (*found["instances"], *found["unknown"]) if is_unit(one, run.options["service"]))
    return next((one for one in units if one["managed"]), InstanceData())


def has_left(run: Run, host: str, own: InstanceData, data: StoredData) -> bool:
    """Whether the host's files are those of the removed member, and not of a current one or of another cluster."""
    cluster, member = _before(run), leaving(run)
    if data["cluster_id"] not in (None, cluster.get("cluster_id")):
        return False
    if any(one["id"] == data["member_id"] != member["id"] for one in cluster.get("members", ())):
        return False
    if host in run.reachable:
        return True
    # The variables of the group may not describe this host.
    settings = own.get("settings", {})
    if normal_path(settings.get("data-dir", "/")) != normal_path(run.options["data_dir"]):
        return False
    if run.desired["manages_tls"] and not _uses(own, normal_path(run.desired["pki"])):
        return False
    if data["cluster_id"]:
        return settings.get("name") == member["name"]
    return sorted(settings.get("initial-advertise-peer-urls", "").split(",")) == sorted(member["peer_urls"])


def own_jobs(run: Run, host: str, found: Discovery) -> list[JobData]:
    """Their configuration has the root password. Another tool's units may have the same names."""
    jobs = run.desired["jobs"].values()
    if host in run.reachable:
        return [job for job in jobs if timer_of(run, job)]
    foreign = {path.rpartition("/")[2].rpartition(".")[0] for path in found["backup_units"]}
    return [job for job in jobs if job["unit"] not in foreign]


def tls_files(run: Run, host: str, found: Discovery) -> tuple[list[str], list[str]]:
    """The keys and certificates that the role has installed: those to delete, and those that something else uses."""
    desired, own, pki = run.desired, own_instance(run, found), normal_path(run.desired["pki"])
    if not (own and (desired["private_ca"] or desired["given_certificates"])):
        return [], []
    files = [*desired["leaf_files"], *desired["bundle_files"]]
    others = [one for one in (*found["instances"], *found["unknown"]) if one != own]
    # An etcd whose settings are unknown may use them too.
    if any(one["problem"] or _uses(one, pki) for one in others):
        return [], files
    is_client = any(one["host"] == host and normal_path(one["dest"]) == pki for one in client_targets(run))
    kept = [path for path in files if is_client and path.rpartition("/")[2] in (CA_FILE, CERTIFICATE_FILE, KEY_FILE)]
    return [path for path in files if path not in kept], kept


def _uses(instance: InstanceData, directory: str) -> bool:
    paths = (path for flag, path in instance["settings"].items() if flag.endswith("-file") and path)
    return any(is_within(normal_path(path), directory) for path in paths)


def plan_text(run: Run) -> str:
    host = leaving_host(run) if run.operation.replaces_member else ""
    return host and f"\nIf {host} is reachable, its etcd is disabled, and its secrets and timers are deleted.\n"


def may_be_former(run: Run, refused: t.Container[str]) -> bool:
    """Whether these members' certificates may be the outdated ones, and not the CAs of this run."""
    running = [host["name"] for host in run.hosts if host["running"] and host["data_dir"]["state"] == "data"]
    trusting = [
        name for name in running if name not in refused and any(run.of_member(name).observed["contents"].values())
    ]
    return run.operation.adds_members and bool(trusting) and 2 * len(trusting) >= len(running)


def without_certificates(observed: Observed) -> Observed:
    """The host as the certificate plan sees a new one."""
    return {
        **observed,
        "host": {**observed["host"], "running": False, "outdated": []},
        "service": {**observed["service"], "enabled": False},
        "files": {},
        "contents": {},
        "expiring": [],
    }


def check_former(run: Run) -> t.Iterator[Refusal]:
    """Only the cluster can confirm that no member depends on the certificates that are about to be replaced."""
    plan = run.plan
    leave = {move["member"]["id"] for move in plan["plan"] if move["action"] == "remove"}
    members = {member["id"] for member in plan["members"]} - leave
    for name, (code, message, next_step) in run.certificate_plan.get("former", {}).items():
        if not has_quorum(plan) or run.of_member(name).observed["host"]["data_dir"]["member_id"] in members:
            yield Refusal(code, message, next_step)
