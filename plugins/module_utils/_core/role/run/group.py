# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values about the whole group: its hosts, and how to query the cluster."""

from __future__ import annotations

from ...records.discovery import Data
from ...records.hosts import HostData
from ...state.stored_votes import vote_evidence
from ...state.versions import minor_of
from .state import Run, unique

# The newer version of each pair cannot read every WAL entry of the older one.
_WAL_CHANGES = (((3, 5), (3, 6)), ((3, 6), (3, 7)))


def first_host(run: Run) -> str:
    return next((one.host for one in run.everywhere), run.host)


def lease_host(run: Run) -> str:
    """Runs with different limits must compete for the same lease first, or each could wait for the other."""
    return run.group[0] if run.excluded else first_host(run)


def other_host(run: Run) -> str:
    """This host if it is the only one."""
    return next((one.host for one in run.everywhere if one.host != run.host), run.host)


def desired_members(run: Run) -> list[Data]:
    return [{"name": host["name"], "peer_urls": host["peer_urls"]} for host in run.hosts]


def lacks_binaries(run: Run) -> bool:
    return not run.desired["is_foreign"] and any(not one.observed["version"] for one in run.everywhere)


def needs_raft_files(run: Run) -> bool:
    """Whether a newer etcd is about to read the members' WAL entries. Inspecting them takes seconds."""
    if run.operation.upgrades:
        return any(minor_of(run.desired["version"]) in pair for pair in _WAL_CHANGES)
    installed = {minor_of(host["release"] or "") for host in run.hosts}
    joining = {minor_of(host["release"] or "") for host in run.hosts if host["data_dir"]["state"] != "data"}
    return any(old in installed and new in joining for old, new in _WAL_CHANGES)


def unusable_files(run: Run) -> list[str]:
    """The installed certificates that have expired or do not match their keys. A missing file is not in use."""
    files = run.observed["files"]
    return [one["path"] for one in run.observed["certificates"] if not one["usable"] and files[one["path"]]]


def can_connect(run: Run) -> bool:
    """Whether the host has what a client of the cluster needs."""
    has_member = run.observed["host"]["data_dir"]["state"] == "data"
    return has_member and not (run.desired["lacks_client_certificate"] or unusable_files(run))


def query_host(run: Run) -> str:
    """The host from which to query the cluster: preferably a running member, which has valid certificates."""
    plan = run.certificate_plan if run.maybe_checked else None
    unusable = (*plan["unusable"], *plan.get("former", ())) if plan else ()
    leaving = run.options["member"] if run.operation.removes_member else None

    def drawbacks(host: HostData) -> tuple[bool, ...]:
        one = run.of_member(host["name"])
        is_unusable = host["name"] in unusable or one.desired["lacks_client_certificate"] or unusable_files(one)
        return one.desired["is_foreign"], host["name"] == leaving, bool(is_unusable), not host["running"]

    hosts = [one.observed["host"] for one in run.everywhere]
    members = sorted((host for host in hosts if host["data_dir"]["state"] == "data"), key=drawbacks)
    return next((run.host_of[host["name"]] for host in members + hosts), run.host)


def connection(run: Run, host: str) -> Data:
    """The connection options of a module that runs on `host`. They work before and after a password change."""
    is_changing = run.root_password and run.previous_root_password not in ("", run.root_password)
    previous = {"previous_password": run.previous_root_password} if is_changing else {}
    return {**stored_connection(run, host), **previous}


def lost_vote_ids(run: Run) -> list[str]:
    """The members that have lost their vote according to the files of the running members."""
    # The task's own host is unreachable, so the run ends before any inspection.
    if not run.maybe_options:
        return []
    return [evidence.member_id for evidence in vote_evidence(run.reachable.values()) if evidence.is_lost]


def stored_connection(run: Run, host: str) -> Data:
    """The connection options that may be written to `host`, whose certificates may have paths of their own."""
    options = run.of(host).options
    # While members come and go, one without a host in the group may be the only one that responds.
    members = run.plan["members"] if run.maybe_move and run.maybe_plan else []
    urls = [url for one in run.hosts for url in one["client_urls"]]
    urls += [url for member in members if member["healthy"] for url in member["client_urls"]]
    result: Data = {"endpoints": unique([*options["endpoints"], *urls]), "request_timeout": options["request_timeout"]}
    result.update({name: path for name, path in options["desired"]["credentials"].items() if path})
    if not options["validate_certs"]:
        result["validate_certs"] = False
    if run.root_password:
        result.pop("root_password_file", None)
        result.update(username="root", password=run.root_password)
    return result


def installed_credentials(run: Run) -> dict[str, str]:
    """The TLS files with which root connects after this run. An adoption itself uses those of the previous tool."""
    files, given = run.desired["tls_files"], run.desired["credentials"]
    if not run.desired["manages_tls"]:
        return {name: given[name] for name in ("ca_cert", "client_cert", "client_key") if name in given}
    client = files["client"]
    own = {"ca_cert": client["ca_cert"], "client_cert": client["certificate"], "client_key": client["key"]}
    return {name: given[name] if f"host_{name}" in run.options["explicit"] else path for name, path in own.items()}
