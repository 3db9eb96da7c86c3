# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input of a diagnosis: the evidence that a run requests from the hosts, and the Observation built from it."""

from __future__ import annotations

import re
import typing as t

from ...config.host_network import HostNetwork
from ...diagnosis.observation import MemberHost, Observation, Result, Uninspected
from ...diagnosis.offers import objection_in
from ...discovery.origins import DISTRIBUTIONS, Distribution
from ...records.connection import ConnectionOptions
from ...records.discovery import Data
from ...records.evidence import EvidenceRequest
from ...records.hosts import Observed
from ...records.requests import ConfigurationFiles
from ...refusals import refusal as codes
from ...state.finding import Finding
from ...state.hosts import ABSENT, EMPTY, STAGED
from ..data.rebuild import usable_data
from ..existing.ownership import is_operable
from ..identity.host_history import identify_group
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
    """Returns the Kubernetes distribution that runs the host's etcd, or None."""
    return DISTRIBUTIONS.get(run.options["instance"].get("distribution", ""))


def _unit(run: Run) -> str:
    """Returns the systemd unit that runs the member, which may be that of a Kubernetes distribution."""
    distribution = _distribution(run)
    if distribution:
        return distribution.unit
    return run.desired["unit"]


def configuration_files(run: Run) -> ConfigurationFiles:
    """Returns the arguments of an inspection that name the member's configuration files, which the planner needs."""
    desired = run.desired
    files: ConfigurationFiles = {"member_files": desired["member_files"]}
    if not desired["is_foreign"]:
        files["settings_file"] = desired["settings_file"]
        files["first_start_file"] = desired["first_start_file"]
    return files


def evidence_request(run: Run) -> EvidenceRequest:
    """Returns the request of an inspection for the logs, URLs and certificates to examine for a diagnosis."""
    desired = run.desired
    instance = run.options["instance"]
    settings = instance["settings"] if instance else desired["settings"]
    listen_urls = run.options.get("listen_peer_urls", [])
    if instance and settings.get("listen-peer-urls"):
        listen_urls = _as_list(settings["listen-peer-urls"])
    other_peer_urls = []
    for host, options in run.options_of.items():
        if host != run.host:
            other_peer_urls += options["peer_urls"]
    certificates = _keys_by_certificate(settings)
    probe_files: t.Mapping[str, object] = {}
    # Until an adoption has finished, the role's files need not exist.
    is_adopting = instance and not desired["is_foreign"]
    if not is_adopting:
        probe_files = desired["tls_files"].get("peer", {})
        certificates = {path: certificates.get(path) for path in desired["certificate_files"]}
    return {
        "unit": _unit(run),
        "manifest": desired["manifest"],
        "log_files": [output for output in _as_list(settings.get("log-outputs", "")) if output.startswith("/")],
        "listen_urls": listen_urls,
        "probe_urls": other_peer_urls,
        "probe_files": probe_files,
        "timeout": _PROBE_SECONDS,
        # `check` runs too often to read the WAL of a running member.
        "wal_span": run.operation.diagnoses and not run.operation.compares,
        "certificates": certificates,
        "clients_beside": settings.get("cert-file", "") if desired["lacks_client_certificate"] else "",
    }


def _keys_by_certificate(settings: Data) -> dict[str, str | None]:
    """Returns the path of the private key, or None, for each certificate path in etcd's settings."""
    keys = {}
    for name, path in settings.items():
        if str(name).endswith("cert-file"):
            keys[path] = settings.get(name.replace("cert-file", "key-file"))
    return keys


def _as_list(value: object) -> list[str]:
    """Returns the entries of a setting that is either a list or a comma-separated string."""
    if isinstance(value, list):
        return list(map(str, value))
    return str(value).split(",")


def build_observation(
    run: Run, cluster: Result, inspected: t.Mapping[str, Observed], identity: t.Sequence[Finding] = ()
) -> Observation:
    """Returns the input of a diagnosis: the cluster's state, and what is known about each host of the group.

    `cluster` is the result of the cluster query. `inspected` has the results of the reachable hosts. `identity` has the
    findings on whether the hosts belong to the expected cluster.
    """
    # The identity check reports the hosts of other clusters, and has the advice for them.
    in_other_clusters = () if run.maybe_move else identify_group(run).other_hosts
    members = {
        host: _member_host(run.of(host), observed)
        for host, observed in inspected.items()
        if host not in in_other_clusters
    }
    unconfigured = [host for host, member in members.items() if member is None]
    names = {host: options["member_name"] for host, options in run.options_of.items()}
    absent = [host for host in run.group if host not in inspected]
    errors = {host: _inspection_error(run.of(host)) for host in absent}
    failed = {
        host: Uninspected(names.get(host, host), error, objection_in(_inspection(run.of(host)), context_of(run)))
        for host, error in errors.items()
        if error
    }
    skipped = [host for host in absent if host not in run.play_hosts and host not in run.excluded]
    if any(finding.code in _NOT_ONE_CLUSTER for finding in identity):
        cluster = {**cluster, "healthy": False}
    return Observation(
        cluster,
        results=list(inspected.values()),
        cluster_name=run.options["name"],
        hosts=[member_host for member_host in members.values() if member_host and _may_belong_to(member_host, cluster)],
        blank_hosts={host: inspected[host]["host"] for host in unconfigured if _is_blank(inspected[host])},
        unreachable={host: names.get(host, host) for host in absent if host not in (*failed, *skipped)},
        failed=failed,
        skipped=skipped,
        identity=identity,
        context=context_of(run),
        renew_before_days=run.options["renew_before_days"],
        is_resumable=bool(run.maybe_move) and run.operation.installs,
    )


def _inspection(run: Run) -> Result:
    """Returns the result of the host's inspection, even a failed one. It is empty if there is none."""
    return run.read("observed", shared=False) or {}


def _inspection_error(run: Run) -> str:
    """Returns why the inspection failed on a host that is up, or an empty string if the host may be down."""
    result = _inspection(run)
    error = " ".join(str(result.get("msg", "")).split())
    is_up = _HOST_RESPONDS.search(error) if result.get("unreachable") else result.get("failed")
    if is_up:
        return error
    return ""


def wider_connection(run: Run, host: str) -> ConnectionOptions:
    """Returns the connection options for `host`, including client URLs that the members use but the inventory lacks."""
    options = connection(run, host)
    urls_in_use = []
    for observed in run.reachable.values():
        if not observed["evidence"]:
            continue
        # Only the inventory's schemes are used, because plaintext would expose the login.
        schemes = {url.partition(":")[0] for url in observed["host"]["client_urls"]}
        urls_in_use += [url for url in observed["evidence"]["client_urls"] if url.partition(":")[0] in schemes]
    return {**options, "endpoints": unique([*options["endpoints"], *urls_in_use])}


def _is_blank(observed: Observed) -> bool:
    """Returns whether a host has neither etcd data nor a running etcd."""
    return observed["host"]["data_dir"]["state"] in (ABSENT, EMPTY) and not observed["host"]["running"]


def _may_belong_to(host: MemberHost, cluster: Result) -> bool:
    """Returns whether the host's data has the ID of the queried cluster, or either ID is unknown."""
    known_ids = {host.data["cluster_id"], cluster.get("cluster_id")} - {None}
    return len(known_ids) <= 1


def _member_host(run: Run, observed: Observed) -> MemberHost | None:
    """Returns what the diagnosis needs to know about a host's member, or None if there is no member to diagnose."""
    options = run.options
    desired = run.desired
    evidence = observed["evidence"]
    is_new = observed["service"]["known"] and observed["host"]["past"]["unfinished"]
    is_configured = options["is_deployed"] or desired["is_foreign"] or observed["service"]["masked"] or is_new
    # Only `restore` can use the data of an interrupted restore, and the other playbooks say so.
    if not (evidence and is_configured) or observed["host"]["data_dir"]["state"] == STAGED:
        return None
    return MemberHost(
        name=observed["host"]["name"],
        host=run.host,
        observed=observed,
        evidence=evidence,
        data=usable_data(run, observed["host"]),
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
