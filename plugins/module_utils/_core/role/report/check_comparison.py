# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a host with the inventory for `check`, as `deploy` does, but without the CA directory or a plan."""

from __future__ import annotations

import typing as t

from ...config.environment import is_on
from ...records.hosts import Observed
from ...records.steps import DifferenceData
from ...service.jobs import KINDS
from ...state.hosts import DATA
from ...tls.ca_state import CAS, Reader
from ..install import jobs
from ..run.desired import desired_state
from ..run.operations import PLAN
from ..run.state import Run
from ..tls.certificates import NO_CA, NO_CERTIFICATES
from ..tls.signing import installed_bundles, with_trust
from .differences import (
    CA,
    DEPENDENTS,
    HISTORY,
    JOB_STATE,
    difference,
    host_differences,
    job_difference,
    job_differences,
)

# The kind of difference for a member that lacks TLS.
TLS = "tls"
# The kind for one that serves both http and https. `migrate_tls` ends that way, so that the clients can move.
BOTH_SCHEMES = "both_schemes"
# The flags with the advertised URLs. While these are plaintext, `deploy` cannot enable TLS.
ADVERTISED = ("advertise-client-urls", "initial-advertise-peer-urls")
_CLIENT_FLAGS = ("advertise-client-urls", "listen-client-urls")
_URL_FLAGS = (*ADVERTISED, "listen-client-urls", "listen-peer-urls")
_HTTP_FLAG = "listen-client-http-urls"
_DEFAULT_LISTENERS = {"listen-client-urls": "http://localhost:2379", "listen-peer-urls": "http://localhost:2380"}
_LISTEN_VARIABLES: tuple[t.Literal["listen_client_urls", "listen_peer_urls"], ...] = (
    "listen_client_urls",
    "listen_peer_urls",
)
# The flags with which etcd requires certificates from its clients and peers.
_CA_FLAGS = ("trusted-ca-file", "peer-trusted-ca-file")
TLS_FLAGS = (*_URL_FLAGS, *_CA_FLAGS)


def has_member(run: Run) -> bool:
    """Returns whether the host was inspected and has a member's data, so that it can be compared with the inventory.

    The diagnosis reports any other host.
    """
    return bool(run.maybe_observed) and run.observed["host"]["data_dir"]["state"] == DATA


def lacks_tls(run: Run) -> bool:
    """Returns whether the role has deployed the member without the TLS that the inventory now asks for."""
    return run.options["tls"] and run.options["is_deployed"] and not run.options["own"]["trusted"]


def as_plan(run: Run) -> Run:
    """Returns the run's state as the `plan` playbook would have it before inspecting this host, but without CAs."""
    if run.desired["is_foreign"]:
        # Of another tool's member, only the timers are compared.
        desired = run.desired.copy()
        desired["managed_jobs"] = [name for name, kind in KINDS.items() if kind.variable in run.options["explicit"]]
    else:
        desired = desired_state(run.options, PLAN.name, check_mode=False)
    options = {**run.host_options, "desired": desired}
    checked = {"certificates": NO_CERTIFICATES}
    return run.updated(options=options, ca=NO_CA, checked=checked, plan=None)


def reason_not_to_compare(run: Run) -> str:
    """Returns why the expected contents of the host's files are unknown, or an empty string if they can be compared."""
    if run.desired["is_foreign"] and not run.desired["managed_jobs"]:
        return ""
    problems = " ".join(run.options.get("problems", ()))
    if problems:
        return problems
    # Some of the files have the endpoints of all hosts.
    unreachable = [host for host in run.group if host not in run.reachable]
    if unreachable:
        return f"They depend on {', '.join(unreachable)}."
    return ""


def with_inspection(run: Run, observed: Observed, given_bundles: t.Sequence[str]) -> Run:
    """Returns the run's state with a new inspection result, and with the CA bundles that the host should have."""
    # The host's own bundles stand in for private CAs, as in every run without their keys.
    bundles = given_bundles or installed_bundles(run, observed)
    return run.updated(observed=with_trust(observed, bundles), ca={**NO_CA, "bundles": dict(zip(CAS, bundles))})


def missing_protections(run: Run) -> list[DifferenceData]:
    """Returns a difference for each TLS setting and timer job that the inventory asks for and the host lacks.

    Unlike the full comparison, this works with unreachable hosts in the group and with invalid variables.
    """
    wanted = (job for job in jobs.jobs_in_scope(run) if job["calendar"])
    return [*_plaintext_differences(run), *(job_difference(run, job) for job in wanted if jobs.is_missing(run, job))]


def all_differences(run: Run, read: Reader) -> list[DifferenceData]:
    """Returns the differences between this host and the inventory that `check` reports. `read` parses a CA bundle."""
    if run.desired["is_foreign"]:
        differences = job_differences(run)
    else:
        differences = [*_member_differences(run), *host_differences(run, read)]
    reported = [entry for entry in differences if entry["kind"] not in (JOB_STATE, DEPENDENTS, CA, HISTORY)]
    return [*_plaintext_differences(run), *reported]


def _plaintext_differences(run: Run) -> t.Iterator[DifferenceData]:
    """Yields a difference for each setting in which the member lacks the TLS that the inventory asks for."""
    if not run.options["tls"]:
        return
    changes = run.observed["host"]["changes"]
    insecure_flags = _insecure_foreign_flags(run) if run.desired["is_foreign"] else _insecure_own_flags(changes)
    is_migrated = not run.desired["is_foreign"] and set(insecure_flags) == set(_CLIENT_FLAGS)
    kind = BOTH_SCHEMES if is_migrated and "https:" in (changes["listen-client-urls"][0] or "") else TLS
    for flag in insecure_flags:
        change = f"~ set {flag}" if flag in _CA_FLAGS else f"~ use only https in {flag}"
        yield difference(change, kind, flag)


def _plaintext_urls(setting: str | None) -> set[str]:
    """Returns the URLs without TLS in a comma-separated setting."""
    urls = (url.strip().rstrip("/") for url in (setting or "").split(","))
    return {url for url in urls if url.lower().startswith(("http:", "unix:"))}


def _insecure_own_flags(changes: t.Mapping[str, t.Sequence[str | None]]) -> list[str]:
    """Returns the flags of the role's member that have plaintext URLs which the inventory lacks, or that lack a CA."""
    flags = []
    for flag, (old, new) in changes.items():
        # The inventory has no value for a flag whose variable is invalid, and never has a separate HTTP listener.
        is_compared = flag == _HTTP_FLAG or (flag in _URL_FLAGS and new)
        if (is_compared and _plaintext_urls(old) - _plaintext_urls(new)) or (flag in _CA_FLAGS and not old):
            flags.append(flag)
    return flags


def _insecure_foreign_flags(run: Run) -> list[str]:
    """Returns the same flags for another tool's member. Empty unless the inventory itself sets etcd_cluster_tls."""
    options = run.options
    instance = options["instance"]
    if "tls" not in options["explicit"]:
        return []
    settings = instance["settings"]
    if instance["problem"]:
        # Only the advertised URLs are known, from the member's database.
        return [flag for flag in ADVERTISED if _plaintext_urls(settings.get(flag))]
    allowed: set[str] = set()
    for name in _LISTEN_VARIABLES:
        if name in options["explicit"]:
            allowed |= _plaintext_urls(",".join(options[name]))
    listeners = {**_DEFAULT_LISTENERS, **settings}
    flags = [flag for flag in (*_DEFAULT_LISTENERS, _HTTP_FLAG) if _plaintext_urls(listeners.get(flag)) - allowed]
    for prefix in ("", "peer-"):
        # Either flag makes etcd require a certificate (client/pkg/transport/listener.go ServerConfig).
        if f"{prefix}trusted-ca-file" not in settings and not is_on(settings.get(f"{prefix}client-cert-auth", "")):
            flags.append(f"{prefix}trusted-ca-file")
    return flags


def _member_differences(run: Run) -> t.Iterator[DifferenceData]:
    """Yields the differences for which `deploy` would restart the member, or replace its certificates or CA bundles."""
    observed = run.observed
    if observed["host"]["outdated"]:
        flags = ", ".join(observed["host"]["changes"])
        yield difference(f"~ restart etcd for {flags or 'its new unit, binary or CAs'}")
    # Expiry has a finding of its own.
    expiring = [certificate["path"] for certificate in observed["expiring"]]
    for certificate in observed["certificates"]:
        if certificate["due"] and certificate["path"] not in expiring:
            yield difference(f"~ replace {certificate['path']}: {certificate['due']}")
    for name, path in zip(CAS, run.desired["bundle_files"]):
        if observed["contents"][path] != run.ca["bundles"][name]:
            yield difference(f"~ write {path}")
