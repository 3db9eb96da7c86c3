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


def _membership_before_removal(run: Run) -> Membership:
    if run.operation.removes_member:
        return run.status
    return run.plan


def member_to_remove(run: Run) -> MemberIdentity:
    """Returns the member that etcd_cluster_member selects by name or ID.

    If an earlier run has removed the member, the result has only a name.
    """
    name_or_id = run.options["member"]
    members = _membership_before_removal(run).get("members", [])
    named = find_named(members, name_or_id)
    if named:
        return named
    for member in members:
        if f"0x{member['id']}" == name_or_id.lower():
            return member
    return {"id": "", "name": name_or_id, "peer_urls": []}


def leaving_host(run: Run) -> str:
    """Returns the inventory host of the member that is removed.

    The result is empty if the host is unreachable or unknown, or if `replace` rebuilds the member on it. A host outside
    the group is matched only by its name, so the caller must verify that it has the member.
    """
    member = member_to_remove(run)
    if run.options["member"] in run.host_of:
        if run.operation.removes_member:
            return run.host_of[run.options["member"]]
        return ""
    names_with_data = [host["name"] for host in run.hosts if host["data_dir"]["member_id"] == member["id"]]
    if names_with_data and run.operation.removes_member:
        return run.host_of[names_with_data[0]]
    names = {member["name"], *(urlsplit(url).hostname for url in member["peer_urls"])}
    if run.desired["is_foreign"]:
        return ""
    for host in run.other_hosts:
        short_name = host.partition(".")[0]
        if host in names or short_name in names:
            return host
    return ""


def hosts_in_group(run: Run) -> list[str]:
    """Returns the hosts that `remove` leaves in the inventory group without a member, including unreachable ones."""
    if run.options["member"] in run.host_of:
        return [run.host_of[run.options["member"]]]
    removed = member_to_remove(run)
    members = _membership_before_removal(run).get("members", ())
    remaining = [member for member in members if member["id"] != removed["id"]]
    hosts = []
    for host in run.options_of:
        if is_host_of(run, host, removed) and not any(is_host_of(run, host, member) for member in remaining):
            hosts.append(host)
    return hosts


def is_host_of(run: Run, host: str, member: MemberIdentity) -> bool:
    """Returns whether a host has this member: by the ID in its data if known, or else by its name or peer URLs."""
    if host in run.reachable:
        stored_id = run.reachable[host]["host"]["data_dir"]["member_id"]
        if stored_id:
            return stored_id == member["id"]
    options = run.options_of[host]
    if options.get("member_name") == member["name"]:
        return True
    return member["peer_urls"] != [] and options.get("peer_urls") == member["peer_urls"]


def own_instance(run: Run, discovery: Discovery) -> InstanceData:
    """Returns the etcd on a host that the role has installed as etcd_cluster_service, or an empty dict for none."""
    for instance in (*discovery["instances"], *discovery["unknown"]):
        if is_unit(instance, run.options["service"]) and instance["managed"]:
            return instance
    return InstanceData()


def belongs_to_removed_member(run: Run, host: str, instance: InstanceData, data: StoredData) -> bool:
    """Returns whether the host's files belong to the removed member, and not to a current member or another cluster."""
    cluster = _membership_before_removal(run)
    removed = member_to_remove(run)
    if data["cluster_id"] not in (None, cluster.get("cluster_id")):
        return False
    remaining_ids = {listed["id"] for listed in cluster.get("members", ())} - {removed["id"]}
    if data["member_id"] in remaining_ids:
        return False
    if host in run.reachable:
        return True
    # The variables of the group may not describe this host.
    settings = instance.get("settings", {})
    if normal_path(settings.get("data-dir", "/")) != normal_path(run.options["data_dir"]):
        return False
    if run.desired["manages_tls"] and not _uses_files_in(instance, normal_path(run.desired["pki"])):
        return False
    if data["cluster_id"]:
        return settings.get("name") == removed["name"]
    return sorted(settings.get("initial-advertise-peer-urls", "").split(",")) == sorted(removed["peer_urls"])


def own_jobs(run: Run, host: str, discovery: Discovery) -> list[JobData]:
    """Returns the role's timer jobs to delete from a removed member's host. Their files contain the root password."""
    jobs = run.desired["jobs"].values()
    if host in run.reachable:
        return [job for job in jobs if timer_of(run, job)]
    # Another tool's units may have the same names.
    foreign_units = {path.rpartition("/")[2].rpartition(".")[0] for path in discovery["backup_units"]}
    return [job for job in jobs if job["unit"] not in foreign_units]


def tls_files(run: Run, host: str, discovery: Discovery) -> tuple[list[str], list[str]]:
    """Returns the role's keys and certificates on a host: the paths to delete, and those that something else uses."""
    desired = run.desired
    role_instance = own_instance(run, discovery)
    pki_dir = normal_path(desired["pki"])
    if not role_instance or not (desired["private_ca"] or desired["given_certificates"]):
        return [], []
    files = [*desired["leaf_files"], *desired["bundle_files"]]
    for instance in (*discovery["instances"], *discovery["unknown"]):
        # An etcd whose settings are unknown may use the files too.
        if instance != role_instance and (instance["problem"] or _uses_files_in(instance, pki_dir)):
            return [], files
    client_dirs = (normal_path(target["dest"]) for target in client_targets(run) if target["host"] == host)
    if pki_dir not in client_dirs:
        return files, []
    client_files = [path for path in files if path.rpartition("/")[2] in (CA_FILE, CERTIFICATE_FILE, KEY_FILE)]
    return [path for path in files if path not in client_files], client_files


def _uses_files_in(instance: InstanceData, directory: str) -> bool:
    """Returns whether any *-file setting of an etcd instance points into the directory."""
    paths = (path for flag, path in instance["settings"].items() if flag.endswith("-file") and path)
    return any(is_within(normal_path(path), directory) for path in paths)


def plan_text(run: Run) -> str:
    """Returns the plan's note on the cleanup of a replaced member's old host, or an empty string for no such host."""
    if not run.operation.replaces_member:
        return ""
    host = leaving_host(run)
    if not host:
        return ""
    return f"\nIf {host} is reachable, its etcd is disabled, and its secrets and timers are deleted.\n"


def may_be_former(run: Run, refused: t.Container[str]) -> bool:
    """Returns whether hosts that trust other CAs may be removed members that return with outdated certificates.

    `refused` has the member names of those hosts. At least half of the running members must trust this run's CAs,
    because otherwise these CAs may be the outdated ones.
    """
    running = [host["name"] for host in run.hosts if host["running"] and host["data_dir"]["state"] == "data"]
    trusting = [
        name for name in running if name not in refused and any(run.of_member(name).observed["contents"].values())
    ]
    return run.operation.adds_members and bool(trusting) and 2 * len(trusting) >= len(running)


def without_certificates(observed: Observed) -> Observed:
    """Returns a host's inspection result, changed so that the certificate plan treats the host as new."""
    return {
        **observed,
        "host": {**observed["host"], "running": False, "outdated": []},
        "service": {**observed["service"], "enabled": False},
        "files": {},
        "contents": {},
        "expiring": [],
    }


def check_former(run: Run) -> t.Iterator[Refusal]:
    """Refuses to replace the certificates of a presumed former member, unless a quorum confirms that it is no member.

    Only the cluster can confirm that no member depends on those certificates.
    """
    plan = run.plan
    removed_ids = {move["member"]["id"] for move in plan["plan"] if move["action"] == "remove"}
    remaining_ids = {member["id"] for member in plan["members"]} - removed_ids
    for name, (code, message, next_step) in run.certificate_plan.get("former", {}).items():
        if not has_quorum(plan) or run.of_member(name).observed["host"]["data_dir"]["member_id"] in remaining_ids:
            yield Refusal(code, message, next_step)
