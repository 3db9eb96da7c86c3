# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps with which `adopt` renews the expired certificates of a cluster that another tool has deployed."""

from __future__ import annotations

import base64

from ...module_utils._core.role.existing import adoption, expired
from ...module_utils._core.role.existing.startable import check_disks_of
from ...module_utils._functions import expired_certificates, member_service, probes
from .._call import Call
from .._compat import Data
from .._scope import CA_HOST, EACH_HOST, QUERY_HOST, reads, writes
from .._step import Result, Step
from .members import gate_call, unit_of


@reads(CA_HOST)
def plan(step: Step) -> Result:
    """Shows the plan for renewing the expired certificates, and returns the new certificates.

    They are signed in memory, so that a wrong key is found before any change, and in check mode.
    """
    run = step.run
    files = expired.expired_files(run)
    signed: Data = {}
    for key in dict.fromkeys(file.key for file in files if file.key):
        texts = {expired_file.file["text"] for expired_file in files if expired_file.key == key}
        signed.update(_sign(step, key, sorted(texts)))
    step.require(expired.check_renewed(run, {old: renewal["problem"] for old, renewal in signed.items()}))
    renewals = {old: renewal["certificate"] for old, renewal in signed.items() if renewal["certificate"]}
    is_cut_off = expired.must_renew_before_plan(run)
    result = {"renewals": renewals, "is_cut_off": is_cut_off, "is_due": is_cut_off or bool(renewals)}
    step.when(result["is_due"], "a certificate of the previous tool has expired", keep=result)
    step.require(adoption.check_members(run))
    return {**result, "notes": expired.client_notes(run, renewals), **step.show(expired.plan_text(run, renewals))}


def _sign(step: Step, key: expired.Key, texts: list[str]) -> Result:
    """Renews the certificates `texts` with a CA key. Returns the new certificate or the problem, by the old text."""
    content = step.vaulted_text(key.path) if key.is_vaulted else ""
    if key.host:
        content = base64.b64decode(step.call(Call(probes.read_file, path=key.path).on(key.host))["content"]).decode()
    call = Call(
        expired_certificates.sign,
        texts=texts,
        known_cas=expired.known_cas(step.run),
        ca_key=key.path,
        ca_key_content=content,
        passphrase=step.run.ca_passphrase,
    )
    return dict(zip(texts, step.call(call)["signed"]))


def _renewals(step: Step) -> dict[str, str]:
    """Returns the text of each renewed certificate, by the text of the expired certificate."""
    return dict(step.run.expired["renewals"]) if step.run.expired else {}


@writes(CA_HOST)
def prepare(step: Step) -> Result:
    """Checks the disks of the members to restart, and renews any copy of an expired CA in the CA directory."""
    run = step.run
    step.require(check_disks_of(run, expired.members_to_restart(run)))
    paths = [f"{run.options['ca_dir']}/{name}.crt" for name in run.ca["certificates"] if run.desired["private_ca"]]
    step.when(paths, "the CA directory has certificates")
    return step.call(Call(expired_certificates.install, paths=paths, renewals=_renewals(step)))


@writes(EACH_HOST)
def install(step: Step) -> Result:
    """Replaces this host's expired certificates. etcd reads its certificate for each new connection."""
    renewed_files = expired.renewed_files(step.run, _renewals(step))
    paths = [renewed.file["path"] for renewed in renewed_files if renewed.host == step.host]
    step.when(paths, "this host has an expired certificate")
    return step.call(Call(expired_certificates.install, paths=paths, renewals=_renewals(step)))


@writes(EACH_HOST)
def start(step: Step) -> Result:
    """Starts a member that expired certificates may have cut off, or restarts it if its CA had expired."""
    run = step.run
    step.when(
        expired.must_renew_before_plan(run) and expired.may_start(run), "the member has its data, and may be cut off"
    )
    if not expired.has_expired_ca(run):
        return step.call(Call(member_service.start, **unit_of(run)))
    step.call(Call(member_service.record_dependents, service=run.options["service"]))
    # One job, so that an interrupted run leaves no member stopped. It ends only when the others have started too.
    step.command("systemctl", "restart", "--no-block", run.options["service"])
    return {}


@writes(QUERY_HOST)
def await_members(step: Step) -> Result:
    """Waits until the members that have their data are healthy. The plan reports a member without data."""
    step.calls(
        *(gate_call(step, "running", host.member_name) for host in step.run.everywhere if expired.may_start(host))
    )
    return {}
