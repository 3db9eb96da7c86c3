# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input that each entry point gives to the functions that plan."""

from __future__ import annotations

import re
import typing as t

from ...config.sources import changed_settings
from ...records.discovery import Data
from ...records.hosts import HostData
from ...records.planning import PlannedHost, RecoveryHost
from ...records.snapshots import SnapshotData
from ..data.rebuild import rebuild_notes, usable_data
from ..existing.neighbors import neighbor_notes
from .state import Run, unique


class PlanRequest(t.TypedDict):
    """The arguments of `plan_deployment` that depend on the entry point."""

    hosts: list[PlannedHost]
    limit: list[str]
    cluster_name: str
    wipe_stale_data: bool
    upgrade_to: str | None
    downgrade_to: str | None
    restore_from: SnapshotData | None
    assume_stopped: bool
    remove_unlisted: bool
    rebuild: str
    certificates: list[Data]
    ca_dir: str
    forget: str
    take_snapshots: bool
    serve_both: bool


def plan_request(run: Run) -> PlanRequest:
    """Returns what the entry point asks of the plan for the cluster."""
    options = run.options
    operation = run.operation
    is_first_plan = not run.second_pass
    rebuilds = operation.replaces_member and options["member"] in run.host_of
    # After `uninstall` has wiped the data, the CAs are no sign of a lost cluster.
    was_wiped = any(host.observed["files"][host.desired["wiped_file"]] for host in run.everywhere)
    has_earlier_ca = run.desired["private_ca"] and run.ca["exists"] and not was_wiped
    shows_certificates = is_first_plan and operation.shows_certificates
    remove_unlisted = not rebuilds if operation.replaces_member else options["remove_unlisted"]
    return {
        "hosts": planned_hosts(run),
        "limit": [host.member_name for host in run.everywhere] if run.excluded else [],
        "cluster_name": options["name"],
        "wipe_stale_data": options["wipe_stale_data"],
        "upgrade_to": run.desired["version"] if operation.upgrades else None,
        "downgrade_to": run.desired["version"] if operation.downgrades else None,
        "restore_from": run.snapshot["snapshot"] if run.operation.restores else None,
        "assume_stopped": operation.uses_survivor,
        "remove_unlisted": remove_unlisted,
        "rebuild": options["member"] if rebuilds else "",
        "certificates": run.certificate_plan["due"] if shows_certificates else [],
        "ca_dir": options["ca_dir"] if has_earlier_ca else "",
        # Consent to a recovery gives up the rest of the old cluster.
        "forget": options["name"] if operation.uses_survivor else options["forget"],
        "take_snapshots": is_first_plan and operation.upgrades and options["upgrade_take_snapshots"],
        "serve_both": operation.changes_scheme and _current_scheme(run) == "http:",
    }


def planned_hosts(run: Run) -> list[PlannedHost]:
    """Returns the hosts to plan for, with the requested restarts and the settings that change."""
    if run.whole_rotation:
        return [_with_notes(run, host) for host in run.certificate_plan["planned_hosts"]]
    hosts: list[PlannedHost] = [
        {**_with_notes(run, host), "changes": _setting_changes(run, host)} for host in run.hosts
    ]
    if not run.operation.selects_members:
        return hosts
    reason = "reboot" if run.operation.reboots else "requested"
    names = run.options["members"] or run.host_of
    selected: list[PlannedHost] = [{**host, "outdated": [reason]} for host in hosts if host["name"] in names]
    others: list[PlannedHost] = [{**host, "outdated": []} for host in hosts if host["name"] not in names]
    return selected + others


def _with_notes(run: Run, host: HostData) -> PlannedHost:
    """Returns the host with what discovery knows about its data, and notes on the side effects of a stop or start."""
    member = run.of_member(host["name"])
    units = (*member.observed["service"]["dependents"], *member.options["instance"].get("companions", ()))
    stops = (f"~ {unit} stops with etcd, and is started again" for unit in units)
    notes = [*rebuild_notes(run, host["name"]), *stops, *neighbor_notes(member), *member.options["takeover"]]
    return {**host, "data_dir": usable_data(run, host), "notes": notes}


def _setting_changes(run: Run, host: HostData) -> dict[str, list[str | None]]:
    """Returns the old and the new value of each setting that a restart of the host's member would change."""
    options = run.of_member(host["name"]).options
    instance = options["instance"]
    desired = options["desired"]
    if instance and not desired["manages_certificates"]:
        # The other tool's configuration may have been edited since the member started.
        return changed_settings(instance["settings"], instance["next_settings"] or instance["settings"])
    if desired["manages_certificates"] or desired["version"]:
        return host["changes"]
    return {}


def recovery_hosts(run: Run) -> list[RecoveryHost]:
    return [recovery_host(host.observed["host"], host.data_dir["directory"]) for host in run.everywhere]


def recovery_host(host: HostData, directory: t.Mapping[str, t.Any]) -> RecoveryHost:
    """Returns a host for `plan_recovery`. `directory` is from etcd_data_dir_info."""
    return {
        "name": host["name"],
        "peer_urls": host["peer_urls"],
        "running": host["running"],
        "state": host["data_dir"]["state"],
        "directory": directory,
    }


def survivor_host(run: Run) -> str:
    """Returns the inventory host of the member from whose data `recover` rebuilds the cluster."""
    return run.host_of[run.recovery["survivor"]]


def _current_scheme(run: Run, of_peers: bool = False) -> str:
    """Returns the scheme of the member's client or peer URLs before the TLS migration. A mix counts as "http:"."""
    member = next(listed for listed in run.before_migration["members"] if listed["name"] == run.member_name)
    urls = member["peer_urls"] if of_peers else member["client_urls"]
    if all(url.startswith("https:") for url in urls):
        return "https:"
    return "http:"


def migration_options(run: Run) -> Data:
    """Returns the options that a stage of the TLS migration overrides. A member that uses https already keeps it."""
    final = run.before_migration["final_options"][run.host]
    client_scheme = _current_scheme(run)
    peer_scheme = "https:" if run.migration_stage == "peers" else _current_scheme(run, of_peers=True)

    def with_scheme(final_urls: list[str], scheme: str) -> list[str]:
        return [re.sub("(?i)^https:", scheme, url) for url in final_urls]

    return {
        "allow_plaintext": True,
        "address": final["address"],
        "peer_urls": with_scheme(final["peer_urls"], peer_scheme),
        "listen_peer_urls": with_scheme(final["listen_peer_urls"], peer_scheme),
        "client_urls": with_scheme(final["client_urls"], client_scheme),
        "listen_client_urls": unique(
            [*final["listen_client_urls"], *with_scheme(final["listen_client_urls"], client_scheme)]
        ),
    }
