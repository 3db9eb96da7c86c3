# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How `check` applies the comparison of `deploy` to a host, without the CA directory and without a plan."""

from __future__ import annotations

import typing as t

from ...discovery.instance import urls_of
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
from ..tls.signing import own_bundles, with_trust
from .differences import CA, DEPENDENTS, HISTORY, JOB_STATE, difference, due_job, host_differences, job_differences

# `migrate_tls` ends with both schemes, so that the clients can move.
TLS, BOTH_SCHEMES = "tls", "both_schemes"
# While these are plaintext, `deploy` cannot enable TLS.
ADVERTISED = ("advertise-client-urls", "initial-advertise-peer-urls")
_CLIENT_FLAGS = ("advertise-client-urls", "listen-client-urls")
_URL_FLAGS = (*ADVERTISED, "listen-client-urls", "listen-peer-urls")
# With these, etcd requires certificates from its clients and peers.
_CA_FLAGS = ("trusted-ca-file", "peer-trusted-ca-file")
TLS_FLAGS = (*_URL_FLAGS, *_CA_FLAGS)


def has_member(run: Run) -> bool:
    """The diagnosis reports the other hosts."""
    return bool(run.maybe_observed) and run.observed["host"]["data_dir"]["state"] == DATA


def lacks_tls(run: Run) -> bool:
    """Whether the role has deployed the member without the TLS that the inventory now asks for."""
    return run.options["tls"] and run.options["is_deployed"] and not run.options["own"]["trusted"]


def as_plan(run: Run) -> Run:
    """The state with which `plan` would inspect this host. Of another tool's member, only the timers are compared."""
    if run.desired["is_foreign"]:
        desired = run.desired.copy()
        desired["managed_jobs"] = [name for name, kind in KINDS.items() if kind.variable in run.options["explicit"]]
    else:
        desired = desired_state(run.options, PLAN.name, check_mode=False)
    options, checked = {**run.host_options, "desired": desired}, {"certificates": NO_CERTIFICATES}
    return run.updated(options=options, ca=NO_CA, checked=checked, plan=None)


def reason_not_to_compare(run: Run) -> str:
    """Why the contents of the files are unknown. Some of them have the endpoints of all hosts."""
    if run.desired["is_foreign"] and not run.desired["managed_jobs"]:
        return ""
    absent = [host for host in run.group if host not in run.reachable]
    return " ".join(run.options.get("problems", ())) or (f"They depend on {', '.join(absent)}." if absent else "")


def with_inspection(run: Run, observed: Observed, given_bundles: t.Sequence[str]) -> Run:
    """The host's own bundles stand in for private CAs, as in every run without their keys."""
    bundles = given_bundles or own_bundles(run, observed)
    return run.updated(observed=with_trust(observed, bundles), ca={**NO_CA, "bundles": dict(zip(CAS, bundles))})


def missing_protections(run: Run) -> list[DifferenceData]:
    """The part of `all_differences` that needs neither the other hosts nor valid variables."""
    wanted = (job for job in jobs.managed(run) if job["calendar"])
    return [*_plaintext(run), *(due_job(run, job) for job in wanted if jobs.is_missing(run, job))]


def all_differences(run: Run, read: Reader) -> list[DifferenceData]:
    found = job_differences(run) if run.desired["is_foreign"] else [*_member(run), *host_differences(run, read)]
    return [*_plaintext(run), *(one for one in found if one["kind"] not in (JOB_STATE, DEPENDENTS, CA, HISTORY))]


def _plaintext(run: Run) -> t.Iterator[DifferenceData]:
    if not run.options["tls"]:
        return
    if run.desired["is_foreign"]:
        urls = (url for some in urls_of(run.options["instance"]["settings"]).values() for url in some)
        if not any(url.startswith("https:") for url in urls):
            yield difference("+ serve HTTPS", TLS)
    changes = {flag: (old or "", new or "") for flag, (old, new) in run.observed["host"]["changes"].items()}
    plain = [
        flag
        for flag, (old, new) in changes.items()
        if flag in _URL_FLAGS and "http:" in old and "http:" not in (new or old)
    ]
    plain += [flag for flag, (old, _new) in changes.items() if flag in _CA_FLAGS and not old]
    is_migrated = set(plain) == set(_CLIENT_FLAGS) and "https:" in changes["listen-client-urls"][0]
    for flag in plain:
        change = f"~ set {flag}" if flag in _CA_FLAGS else f"~ use only https in {flag}"
        yield difference(change, BOTH_SCHEMES if is_migrated else TLS, flag)


def _member(run: Run) -> t.Iterator[DifferenceData]:
    """The input from which `deploy` plans restarts and renewals. Expiry has a finding of its own."""
    observed = run.observed
    if observed["host"]["outdated"]:
        flags = ", ".join(observed["host"]["changes"])
        yield difference(f"~ restart etcd for {flags or 'its new unit, binary or CAs'}")
    expiring = [one["path"] for one in observed["expiring"]]
    for one in (one for one in observed["certificates"] if one["due"] and one["path"] not in expiring):
        yield difference(f"~ replace {one['path']}: {one['due']}")
    for name, path in zip(CAS, run.desired["bundle_files"]):
        if observed["contents"][path] != run.ca["bundles"][name]:
            yield difference(f"~ write {path}")
