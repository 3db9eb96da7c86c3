# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans a cluster's certificates: the signing CA, the files for each host, and the restarts."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from .ca_expiry import CaExpiry, ca_expiry_of, has_expired
from .ca_state import CA_OF, CA_SOURCE, CAS, SETTLED, SIGNING, TAKING_OVER, CaState, Reader, ca_paths
from .certificate_plan import (
    ALL,
    DUE,
    ROTATE_CA,
    CaRecovery,
    CertificatePlan,
    HostCertificates,
    HostPlan,
    Intent,
    changes_trust,
)
from .expiry import Expiring, expiry_lines
from .keyless import assess
from .lost_ca import refuse_lost_ca
from .renewal import CA_REPLACED, SECONDS_PER_DAY
from .rotation_text import rotation_text
from .trust import TRUST_MARK, TlsFiles, bundle_digest, check_mutual_trust, is_trusted

_REPLACE_PRIVATE_CA = "Run quorum.etcd.rotate_certificates -e etcd_cluster_rotate_ca=true."
ROTATE_FIRST = "Run quorum.etcd.rotate_certificates first."
_NEEDS_KEYS = "Its renewal needs the CA keys."
_PROVIDE_NEW = "Provide a new one."


def plan_certificates(
    ca: CaState, hosts: t.Sequence[HostCertificates], intent: Intent, read: Reader, now: float = 0.0
) -> CertificatePlan | Refusal:
    """`read` takes a host name, a file name and the file's contents. `now` is in seconds since the epoch."""
    refusal = refuse_lost_ca(ca, hosts, read) if intent.is_private else None
    if refusal is not None:
        return refusal
    has_keys = ca.can_sign and (intent.renew != ROTATE_CA or ca.can_rotate)
    if has_keys or not any(host.has_bundle for host in hosts):
        return _plan(ca, hosts, intent, read, now)
    return _plan_without_keys(ca, hosts, intent, read, now)


def _plan_without_keys(
    ca: CaState, hosts: t.Sequence[HostCertificates], intent: Intent, read: Reader, now: float
) -> CertificatePlan | Refusal:
    """Nothing is renewed or extended, and only a rotation changes the bundles."""
    rotates = intent.renew == ROTATE_CA
    only_trusted = replace(ca, signing={}, certificates={})
    hosts = [_with_ca_expiry(only_trusted, host, read, now) for host in hosts]
    found = assess(ca, hosts, read)
    if isinstance(found, Refusal):
        return found
    if rotates and ca.can_rotate and not (found.cut_off or found.vacant):
        # The next stage renews every certificate.
        return _plan(only_trusted, [replace(host, due={}) for host in hosts], intent, read, now)
    plans = tuple(HostPlan(host.name, installs_ca=False, renews=False, has_arrived=True) for host in hosts)
    # A member that is cut off needs a certificate from a CA that no running member trusts yet.
    restart = tuple(host.name for host in hosts if host.is_member and rotates and found.cut_off)
    return CertificatePlan(
        plans,
        restarts_all=rotates,
        text=rotation_text(SIGNING if restart else SETTLED, hosts, plans, intent),
        renew=intent.renew,
        warnings=() if rotates else expiry_lines((one for host in hosts for one in host.expiring), _NEEDS_KEYS),
        recovery=CaRecovery(restart=restart, causes=_plan_recovery((), hosts, intent).causes),
        keyless=found,
    )


def _plan(
    ca: CaState, hosts: t.Sequence[HostCertificates], intent: Intent, read: Reader, now: float
) -> CertificatePlan | Refusal:
    expired = _expired_cas(ca, read, now)
    refusal = _refuse_expired_ca(ca, expired, intent)
    if refusal is not None:
        return refusal
    if intent.is_private:
        hosts = [_with_ca_expiry(ca, host, read, now) for host in hosts]
    behind = {host.name: _bundles_without_signer(ca, host, read) for host in hosts}
    hosts = [replace(host, ca_expiry=CaExpiry(behind[host.name])) if behind[host.name] else host for host in hosts]
    plans = tuple(_plan_host(ca, host, intent) for host in hosts)
    installed = [_installed_files(host, read) for host in hosts]
    installed = [replace(files, bundles={}) if behind[files.name] else files for files in installed]
    for host, plan in zip(hosts, plans):
        refusal = check_mutual_trust(_planned_files(ca, host, plan, intent, read), installed) if plan.is_due else None
        if refusal is not None:
            return refusal
    has_arrived = all(plan.has_arrived for plan in plans)
    return CertificatePlan(
        plans,
        restarts_all=intent.renew == ROTATE_CA and _restarts_all(ca.stage, has_arrived, intent),
        text=rotation_text(ca.stage, hosts, plans, intent),
        renew=intent.renew,
        is_private=intent.is_private,
        warnings=_warnings(hosts, plans, intent, _days_of_bundles(ca, read, now)),
        recovery=_plan_recovery(expired, hosts, intent),
        changes_trust=changes_trust(hosts, plans),
        switches_ca=any(_switches_ca(host, read) for host in hosts if host.serves_tls),
    )


def _switches_ca(host: HostCertificates, read: Reader) -> bool:
    texts = ("ca.crt", host.files), ("server.crt", host.files), ("server.crt", host.given)
    cas, old, new = (read(host.name, file, files[file]) if files.get(file) else () for file, files in texts)
    return bool(old and new) and not is_trusted(new, (one for one in cas if is_trusted(old, [one])))


def _expired_cas(ca: CaState, read: Reader, now: float) -> tuple[str, ...]:
    """The paths of the expired CAs that sign now or later. A CA that a rotation has retired stays expired."""
    return tuple(
        path
        for name in CAS
        for path in ca_paths(name)
        if path in ca.certificates
        and (path != name or ca.signers[name] == name)
        and has_expired(read(CA_SOURCE, f"{name}.crt", ca.certificates[path])[:1], now)
    )


def _refuse_expired_ca(ca: CaState, expired: t.Sequence[str], intent: Intent) -> Refusal | None:
    files = [f"{path}.crt" for path in expired if path in ca.signers.values()]
    if not files or intent.renew != DUE:
        return None
    noun, verb = ("CA", "has") if len(files) == 1 else ("CAs", "have")
    return Refusal(
        codes.UNUSABLE_CERTIFICATE,
        f"the private {noun} {' and '.join(files)} in etcd_cluster_ca_dir {verb} expired",
        "Check the clocks of the hosts and the controller, then run quorum.etcd.rotate_certificates. It extends "
        "expired CAs and restarts all members at the same time; data and IDs are kept.",
    )


def _with_ca_expiry(ca: CaState, host: HostCertificates, read: Reader, now: float) -> HostCertificates:
    reported = {one.file for one in host.expiring if one.is_expired_ca}
    if not reported:
        return host
    signing = {f"{name}.crt": read(CA_SOURCE, f"{name}.crt", text)[:1] for name, text in ca.signing.items()}
    return replace(host, ca_expiry=ca_expiry_of(_installed_files(host, read), reported, signing, now))


def _bundles_without_signer(ca: CaState, host: HostCertificates, read: Reader) -> tuple[str, ...]:
    """The successors of lost CAs sign at once if a member is cut off. These bundles are then like expired ones."""
    if ca.stage != SIGNING or ca.has_keys() or not host.is_member:
        return ()
    bundles = _installed_files(host, read).bundles
    return tuple(
        file
        for file, text in ((f"{name}.crt", text) for name, text in ca.signing.items())
        if not any(one.is_same_ca(other) for one in read(CA_SOURCE, file, text) for other in bundles.get(file, ()))
    )


def _plan_recovery(expired: tuple[str, ...], hosts: t.Sequence[HostCertificates], intent: Intent) -> CaRecovery:
    running = [host for host in hosts if host.is_running]
    restart = {host.name for host in running if host.ca_expiry.bundles}
    # Restarted members may need the stopped ones for a quorum. Otherwise deploy leaves those to the cluster plan.
    if restart or (intent.renew != DUE and any(host.ca_expiry.affected_bundles for host in hosts)):
        restart |= {host.name for host in hosts if host.starts_at_boot and not host.is_running}
    in_use = (one for host in running for one in host.expiring if host.depends_on_expired(one))
    return CaRecovery(
        extend=() if intent.renew == DUE else expired,
        restart=tuple(host.name for host in hosts if host.name in restart),
        causes=expiry_lines(in_use, advice=""),
    )


def _days_of_bundles(ca: CaState, read: Reader, now: float) -> dict[str, float]:
    """Returns the days until the first CA expires, for each bundle that the hosts are to get."""
    bundles = {f"{name}.crt": ca.bundle(name) for name in CAS}
    chains = {file: read(CA_SOURCE, file, text) for file, text in bundles.items() if text}
    ends = {file: min(signed.not_after for signed in chain) for file, chain in chains.items() if chain}
    return {file: (end - now) / SECONDS_PER_DAY for file, end in ends.items()}


def _is_replaced(expiring: Expiring, plan: HostPlan, intent: Intent, new_days: t.Mapping[str, float]) -> bool:
    """Returns whether the run itself takes this certificate off the host."""
    if not expiring.is_ca:
        return expiring.file in plan.reasons
    if intent.renew == ROTATE_CA and not (intent.keep_old_ca or intent.pause):
        return True
    # `days` is rounded down, and comes from another clock.
    return plan.installs_ca and new_days.get(expiring.file, expiring.days) > expiring.days + 2


def _warnings(
    hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan], intent: Intent, new_days: t.Mapping[str, float]
) -> tuple[str, ...]:
    not_renewed = [
        one
        for host, plan in zip(hosts, plans)
        for one in host.expiring
        if not (_is_replaced(one, plan, intent, new_days) or host.depends_on_expired(one))
    ]
    advice = _REPLACE_PRIVATE_CA if intent.is_private else _PROVIDE_NEW
    return expiry_lines(not_renewed, advice)


def _plan_host(ca: CaState, host: HostCertificates, intent: Intent) -> HostPlan:
    installs_ca = any(host.files.get(f"{name}.crt") != ca.bundle(name) for name in CAS)
    renews = bool(host.missing or host.due or (intent.is_private and intent.renew == ALL))
    has_current_signer = not host.missing and CA_REPLACED not in host.due.values()
    has_arrived = has_current_signer and not installs_ca and TRUST_MARK not in host.outdated
    return HostPlan(host.name, installs_ca, renews, has_arrived, host.serves_tls, host.serves_unusable, host.reasons)


def _restarts_all(stage: str, has_arrived: bool, intent: Intent) -> bool:
    """A run that only finishes an earlier rotation creates no CA and restarts only outdated members."""
    if stage == SETTLED:
        return has_arrived
    return stage == TAKING_OVER or not (intent.pause or (stage == SIGNING and intent.keep_old_ca))


def _installed_files(host: HostCertificates, read: Reader) -> TlsFiles:
    """The installed files. The bundles are in effect if the member was started with them or is stopped."""
    mark = bundle_digest(host.files.get(f"{name}.crt", "") for name in CAS)
    return _tls_files(host.name, host.files, read, is_current=not host.is_running or host.mark == mark)


def _planned_files(ca: CaState, host: HostCertificates, plan: HostPlan, intent: Intent, read: Reader) -> TlsFiles:
    """The planned files. A certificate that is not issued yet is represented by its signing CA."""
    files = {f"{name}.crt": ca.bundle(name) for name in CAS}
    if plan.renews:
        issued = {f"{kind}.crt": ca.signing.get(name, "") for kind, name in CA_OF.items()}
        files.update(issued if intent.is_private else host.given)
    return _tls_files(host.name, {file: text for file, text in files.items() if text}, read, is_current=True)


def _tls_files(name: str, files: t.Mapping[str, str], read: Reader, is_current: bool) -> TlsFiles:
    bundles = tuple(f"{ca}.crt" for ca in CAS)
    certificates = tuple(f"{kind}.crt" for kind in CA_OF)
    return TlsFiles(
        name,
        certificates={file: read(name, file, files[file]) for file in certificates if files.get(file)},
        bundles={file: read(name, file, files[file]) for file in bundles if files.get(file)},
        is_current=is_current,
    )
