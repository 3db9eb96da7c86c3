# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Values about the whole group: its hosts, how to query the cluster, and what to clean up after a run."""

from __future__ import annotations

from ..state.versions import minor_of
from .context import Context, Data, unique

# The newer version of each pair cannot read every WAL entry of the older one.
_WAL_CHANGES = (((3, 5), (3, 6)), ((3, 6), (3, 7)))


def group(context: Context) -> Data:
    return {
        "hosts": context.hosts,
        "host_of": context.host_of,
        "first_host": next(iter(context.reachable), context.host),
        "other_host": next((host for host in context.reachable if host != context.host), ""),
        "unreachable": [host for host in context.group if host not in context.reachable],
        "members": [{"name": host["name"], "peer_urls": host["peer_urls"]} for host in context.hosts],
        "is_foreign": any(options["desired"]["is_foreign"] for options in context.reachable_options),
        "lacks_binaries": not context.desired["is_foreign"]
        and any(not result["version"] for result in context.reachable.values()),
        "needs_raft_files": _needs_raft_files(context),
    }


def host_results(context: Context) -> list[Data]:
    return list(context.reachable.values())


def _needs_raft_files(context: Context) -> bool:
    """Whether a newer etcd is about to read the members' WAL entries. Inspecting them takes seconds."""
    if context.entry_point == "upgrade":
        return any(minor_of(context.desired["version"]) in pair for pair in _WAL_CHANGES)
    installed = {minor_of(host["release"] or "") for host in context.hosts}
    joining = {minor_of(host["release"] or "") for host in context.hosts if host["data_dir"]["state"] != "data"}
    return any(old in installed and new in joining for old, new in _WAL_CHANGES)


def query_host(context: Context) -> str:
    """The host from which to query the cluster: preferably a running member, which has valid certificates."""
    unusable, options = context["certificate_plan"].get("unusable", ()), context.results("options")
    leaving = context.options["member"] if context.entry_point == "remove" else None

    def drawbacks(host: Data) -> tuple[bool, ...]:
        desired = options[context.host_of[host["name"]]]["desired"]
        is_unusable = host["name"] in unusable or desired["lacks_client_certificate"]
        return desired["is_foreign"], host["name"] == leaving, is_unusable, not host["running"]

    members = sorted((host for host in context.hosts if host["data_dir"]["state"] == "data"), key=drawbacks)
    return next((context.host_of[host["name"]] for host in members + context.hosts), context.host)


def connection(context: Context) -> Data:
    """The connection options of a module that runs on the query host."""
    return _connection(context, context.results("options").get(query_host(context), context.options))


def local_connection(context: Context) -> Data:
    """The connection options of a module that runs on this host."""
    return _connection(context, context.options)


def _connection(context: Context, options: Data) -> Data:
    """`options` are those of the host that connects. Its certificates may have other paths than those of the others."""
    # While members come and go, one without a host in the group may be the only one that responds.
    healthy = [member for member in context.plan["members"] if member["healthy"]] if context["applying"] else []
    urls = [url for member in context.hosts + healthy for url in member["client_urls"]]
    result = {"endpoints": unique([*options["endpoints"], *urls]), "request_timeout": options["request_timeout"]}
    result.update({name: path for name, path in options["desired"]["credentials"].items() if path})
    if not options["validate_certs"]:
        result["validate_certs"] = False
    password = context["root_password"]
    if password:
        result.pop("root_password_file", None)
        result.update(username="root", password=password)
    return result


def _is_unstaged(unpacked: Data, change: Data) -> bool:
    """Staging the binaries of an archive removes its directory. The commit later replaces the result with a skip."""
    return "binaries" in unpacked and not (change.get("staged") or change.get("skipped"))


def cleanup(context: Context) -> Data:
    """The hosts on which this run has left something. Once another run has taken the lease, the files are its own."""
    leases = context.results("lease")
    lost = any(lease.get("refusal", {}).get("code") == "lease_lost" for lease in leases.values())
    hosts = [] if context.desired["read_only"] else [host for host in leases if host not in context["unreachable"]]
    owned = [] if lost else hosts
    changes, unpacked = context.results("change"), context.results("unpacked")
    return {
        "leases": [host for host in hosts if leases[host].get("holder")],
        "changes": [host for host in owned if changes[host].get("pending")],
        "downloads": [
            host for host in owned if "stdout_lines" in unpacked[host] or _is_unstaged(unpacked[host], changes[host])
        ],
    }
