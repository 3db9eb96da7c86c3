# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values about the whole group: its hosts, and how to query the cluster."""

from __future__ import annotations

import typing as t

from ...records.connection import ConnectionOptions
from ...records.discovery import Data
from ...records.hosts import HostData
from ...state.stored_votes import vote_evidence
from ...state.versions import minor_of
from .state import Run, unique

# The newer version of each pair cannot read every WAL entry of the older one.
_WAL_CHANGES = (((3, 5), (3, 6)), ((3, 6), (3, 7)))


def first_host(run: Run) -> str:
    """Returns the first reachable host that the run may change, or this host if there is none."""
    return next((member.host for member in run.everywhere), run.host)


def lease_host(run: Run) -> str:
    """Returns the host that a run locks first against other playbook runs."""
    if run.excluded:
        # Runs with different limits must compete for the same lease first, or each could wait for the other.
        return run.group[0]
    return first_host(run)


def other_host(run: Run) -> str:
    """Returns the first other reachable host within --limit, or this host if it is the only one."""
    return next((member.host for member in run.everywhere if member.host != run.host), run.host)


def desired_members(run: Run) -> list[Data]:
    """Returns the member name and peer URLs that the inventory gives each reachable host."""
    return [{"name": host["name"], "peer_urls": host["peer_urls"]} for host in run.hosts]


def lacks_binaries(run: Run) -> bool:
    """Returns whether any host lacks a working etcd binary. False if another tool manages the cluster."""
    return not run.desired["is_foreign"] and any(not host.observed["version"] for host in run.everywhere)


def needs_raft_files(run: Run) -> bool:
    """Returns whether a newer etcd is about to read the members' WAL entries. Inspecting them takes seconds."""
    if run.operation.upgrades:
        return any(minor_of(run.desired["version"]) in pair for pair in _WAL_CHANGES)
    installed = {minor_of(host["release"] or "") for host in run.hosts}
    joining = {minor_of(host["release"] or "") for host in run.hosts if host["data_dir"]["state"] != "data"}
    return any(old in installed and new in joining for old, new in _WAL_CHANGES)


def unusable_files(run: Run) -> list[str]:
    """Returns the paths of the host's certificates that have expired or do not match their keys."""
    files = run.observed["files"]
    unusable = [certificate["path"] for certificate in run.observed["certificates"] if not certificate["usable"]]
    # A missing file is not in use.
    return [path for path in unusable if files[path]]


def can_connect(run: Run) -> bool:
    """Returns whether the host has a member's data, and any certificates that a client of the cluster needs."""
    has_member = run.observed["host"]["data_dir"]["state"] == "data"
    return has_member and not (run.desired["lacks_client_certificate"] or unusable_files(run))


def query_host(run: Run) -> str:
    """Returns the host from which to query the cluster: preferably a running member, which has valid certificates."""
    unusable: list[str] = []
    if run.maybe_checked and run.certificate_plan:
        unusable = [*run.certificate_plan["unusable"], *run.certificate_plan.get("former", ())]
    leaving = run.options["member"] if run.operation.removes_member else None

    def drawbacks(host: HostData) -> tuple[bool, ...]:
        """Returns the reasons not to query from a host, with the most serious first."""
        member = run.of_member(host["name"])
        is_unusable = host["name"] in unusable or member.desired["lacks_client_certificate"] or unusable_files(member)
        return member.desired["is_foreign"], host["name"] == leaving, bool(is_unusable), not host["running"]

    hosts = [member.observed["host"] for member in run.everywhere]
    members = sorted((host for host in hosts if host["data_dir"]["state"] == "data"), key=drawbacks)
    return next((run.host_of[host["name"]] for host in members + hosts), run.host)


def connection(run: Run, host: str) -> ConnectionOptions:
    """Returns the connection options for a function on `host`."""
    options = t.cast(ConnectionOptions, module_connection(run, host))
    lost_votes = lost_vote_ids(run)
    if lost_votes:
        # A function cannot read the databases of the other members.
        options["lost_vote_ids"] = lost_votes
    return options


def module_connection(run: Run, host: str) -> Data:
    """Returns the connection options of a module on `host`. They work before and after a password change."""
    is_changing = run.root_password and run.previous_root_password not in ("", run.root_password)
    options = stored_connection(run, host)
    if is_changing:
        options["previous_password"] = run.previous_root_password
    return options


def lost_vote_ids(run: Run) -> list[str]:
    """Returns the IDs of the members that have lost their vote, according to the files of the running members."""
    # The task's own host is unreachable, so the run ends before any inspection.
    if not run.maybe_options:
        return []
    return [evidence.member_id for evidence in vote_evidence(run.reachable.values()) if evidence.is_lost]


def stored_connection(run: Run, host: str) -> Data:
    """Returns the connection options for `host` that may be written to its disk: all but the previous password."""
    # The certificates of that host may have paths of their own.
    options = run.of(host).options
    urls = []
    for inspected_host in run.hosts:
        urls += inspected_host["client_urls"]
    if run.maybe_move and run.maybe_plan:
        # While members come and go, one without a host in the group may be the only one that responds.
        for member in run.plan["members"]:
            if member["healthy"]:
                urls += member["client_urls"]
    result: Data = {"endpoints": unique([*options["endpoints"], *urls]), "request_timeout": options["request_timeout"]}
    result.update({name: path for name, path in options["desired"]["credentials"].items() if path})
    if not options["validate_certs"]:
        result["validate_certs"] = False
    if run.root_password:
        result.pop("root_password_file", None)
        result.update(username="root", password=run.root_password)
    return result


def installed_credentials(run: Run) -> dict[str, str]:
    """Returns the TLS files with which root connects after this run. An adoption itself uses the previous tool's."""
    files = run.desired["tls_files"]
    current = run.desired["credentials"]
    if not run.desired["manages_tls"]:
        return {name: current[name] for name in ("ca_cert", "client_cert", "client_key") if name in current}
    client = files["client"]
    installed = {"ca_cert": client["ca_cert"], "client_cert": client["certificate"], "client_key": client["key"]}
    set_by_user = {name: current[name] for name in installed if f"host_{name}" in run.options["explicit"]}
    return {**installed, **set_by_user}


def serves_v2(run: Run) -> bool:
    """Returns whether the host's member is configured to serve the v2 API."""
    settings = {**run.desired["settings"], **run.options["instance"].get("settings", {})}
    return str(settings.get("enable-v2")).lower() in ("true", "t", "1")
