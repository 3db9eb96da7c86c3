# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run asks the hosts for a diagnosis, and the observation that it builds from their results."""

from __future__ import annotations

import re
import typing as t

from ...config.host_network import HostNetwork
from ...diagnosis.observation import MemberHost, Observation, Result, Uninspected
from ...discovery.origins import DISTRIBUTIONS, Distribution
from ...records.discovery import Data
from ...records.hosts import Observed
from ...refusals import refusal as codes
from ...state.finding import Finding
from ...state.hosts import ABSENT, EMPTY, STAGED
from ..data.rebuild import usable_data
from ..existing.ownership import is_operable
from ..identity.host_history import identification
from ..identity.identity_report import context_of
from ..run.group import connection
from ..run.state import Run, unique

# A dropped SYN is sent again after one second.
_PROBE_SECONDS = 2
# Ansible also calls a host unreachable that has rejected the login, or has no room for a module.
_HOST_RESPONDS = re.compile(r"Permission denied \(|Host key verification failed|Failed to create temporary directory")
# The members that respond may look healthy to each other.
_NOT_ONE_CLUSTER = (codes.SPLIT_BRAIN, codes.CLUSTER_ID_MISMATCH, codes.RESTORE_INTERRUPTED)


def _distribution(run: Run) -> Distribution | None:
    return DISTRIBUTIONS.get(run.options["instance"].get("distribution", ""))


def _unit(run: Run) -> str:
    distribution = _distribution(run)
    return distribution.unit if distribution else run.desired["unit"]


def configuration_files(run: Run) -> Data:
    """The options of etcd_host_info for what the role's member is configured with, and what the planner needs."""
    names = ("member_files",) if run.desired["is_foreign"] else ("member_files", "settings_file", "first_start_file")
    return {name: dict(run.desired)[name] for name in names}


def evidence_request(run: Run) -> Data:
    """The option `evidence` of etcd_host_info."""
    options, desired = run.options, run.desired
    settings = options["instance"]["settings"] if options["instance"] else desired["settings"]
    outputs = settings.get("log-outputs", "")
    listen_urls = settings.get("listen-peer-urls") if options["instance"] else None
    keys = {path: settings.get(name.replace("cert-file", "key-file")) for name, path in _certificate_settings(settings)}
    # Until an adoption has finished, the role's files need not exist.
    is_adopting = options["instance"] and not desired["is_foreign"]
    return {
        "unit": _unit(run),
        "manifest": desired["manifest"],
        "log_files": [one for one in _items(outputs) if one.startswith("/")],
        "listen_urls": _items(listen_urls) if listen_urls else options.get("listen_peer_urls", []),
        "probe_urls": [url for host, one in run.options_of.items() if host != run.host for url in one["peer_urls"]],
        "probe_files": {} if is_adopting else desired["tls_files"].get("peer", {}),
        "timeout": _PROBE_SECONDS,
        # `check` runs too often to read the WAL of a running member.
        "wal_span": run.operation.diagnoses and not run.operation.compares,
        "certificates": keys if is_adopting else {path: keys.get(path) for path in desired["certificate_files"]},
        "clients_beside": settings.get("cert-file", "") if desired["lacks_client_certificate"] else "",
    }


def _certificate_settings(settings: Data) -> t.Iterator[tuple[str, str]]:
    return ((name, path) for name, path in settings.items() if str(name).endswith("cert-file"))


def _items(value: object) -> list[str]:
    return list(map(str, value)) if isinstance(value, list) else str(value).split(",")


def observation(
    run: Run, cluster: Result, inspected: t.Mapping[str, Observed], identity: t.Sequence[Finding] = ()
) -> Observation:
    """`inspected` has the results of the reachable hosts."""
    # The identification reports these, and knows what to do with them.
    strangers = () if run.maybe_move else identification(run).other_hosts
    members = {host: _member_host(run.of(host), found) for host, found in inspected.items() if host not in strangers}
    unconfigured = [host for host, member in members.items() if member is None]
    names = {host: options["member_name"] for host, options in run.options_of.items()}
    absent = [host for host in run.group if host not in inspected]
    errors = {host: _inspection_error(run.of(host)) for host in absent}
    failed = {host: Uninspected(names.get(host, host), error) for host, error in errors.items() if error}
    skipped = [host for host in absent if host not in run.play_hosts and host not in run.excluded]
    if any(finding.code in _NOT_ONE_CLUSTER for finding in identity):
        cluster = {**cluster, "healthy": False}
    return Observation(
        cluster,
        results=list(inspected.values()),
        hosts=[one for one in members.values() if one and _is_of(one, cluster)],
        blank_hosts={host: inspected[host]["host"] for host in unconfigured if _is_blank(inspected[host])},
        unreachable={host: names.get(host, host) for host in absent if host not in (*failed, *skipped)},
        failed=failed,
        skipped=skipped,
        identity=identity,
        context=context_of(run),
        renew_before_days=run.options["renew_before_days"],
        is_resumable=bool(run.maybe_move) and run.operation.installs,
    )


def _inspection_error(run: Run) -> str:
    """Empty if the host may be down."""
    result = run.read("observed", shared=False) or {}
    error = " ".join(str(result.get("msg", "")).split())
    is_up = _HOST_RESPONDS.search(error) if result.get("unreachable") else result.get("failed")
    return error if is_up else ""


def query_options(run: Run, host: str) -> Data:
    """For etcd_cluster_info, with the client URLs in use that the inventory lacks. Plaintext would expose the login."""
    given = connection(run, host)
    in_use = [
        url
        for found in run.reachable.values()
        for url in (found["evidence"]["client_urls"] if found["evidence"] else ())
        if url.partition(":")[0] in [one.partition(":")[0] for one in found["host"]["client_urls"]]
    ]
    return {**given, "endpoints": unique([*given["endpoints"], *in_use]), "expires_within_days": 0}


def _is_blank(found: Observed) -> bool:
    return found["host"]["data_dir"]["state"] in (ABSENT, EMPTY) and not found["host"]["running"]


def _is_of(host: MemberHost, cluster: Result) -> bool:
    return len({host.data["cluster_id"], cluster.get("cluster_id")} - {None}) < 2


def _member_host(run: Run, found: Observed) -> MemberHost | None:
    options, desired, evidence = run.options, run.desired, found["evidence"]
    is_new = found["service"]["known"] and found["host"]["past"]["unfinished"]
    is_configured = options["is_deployed"] or desired["is_foreign"] or found["service"]["masked"] or is_new
    # Only `restore` can use the data of an interrupted restore, and the other playbooks say so.
    if not (evidence and is_configured) or found["host"]["data_dir"]["state"] == STAGED:
        return None
    return MemberHost(
        name=found["host"]["name"],
        host=run.host,
        observed=found,
        evidence=evidence,
        data=usable_data(run, found["host"]),
        unit=_unit(run),
        manifest=desired["manifest"],
        distribution=_distribution(run),
        is_operable=not desired["is_foreign"] or is_operable(options["instance"]),
        certificates="" if desired["is_foreign"] else options.get("certificates", ""),
        instance=options["instance"],
        address=HostNetwork(**options["addressing"]["host"]).default_address(must_be_local=True),
        detached=options["detached"],
        binary_sources={} if desired["is_foreign"] else {desired["binary"]: options.get("install_from", "")},
    )
