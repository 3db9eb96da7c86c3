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
    RenewalIntent,
    changes_trust,
)
from .expiry import ExpiringCertificate, expiry_lines
from .keyless import assess_without_keys
from .lost_ca import refuse_lost_ca
from .renewal import CA_REPLACED, SECONDS_PER_DAY
from .rotation_text import rotation_text
from .trust import TRUST_MARK, Chain, TlsFiles, bundle_digest, check_mutual_trust, have_common_ca, is_trusted

_REPLACE_PRIVATE_CA = "Run quorum.etcd.rotate_certificates -e etcd_cluster_rotate_ca=true."
ROTATE_FIRST = "Run quorum.etcd.rotate_certificates first."
_NEEDS_KEYS = "Its renewal needs the CA keys."
_PROVIDE_NEW = "Provide a new one."
# The days until expiry that a host reports are rounded down, and come from another clock.
_EXPIRY_TOLERANCE_DAYS = 2


def plan_certificates(
    ca: CaState, hosts: t.Sequence[HostCertificates], intent: RenewalIntent, read: Reader, now: float = 0.0
) -> CertificatePlan | Refusal:
    """Plans the certificates and CA bundles that each host gets, and the restarts that they require.

    `read` parses certificates from a host name, a file name and the file's text. `now` is in seconds since the epoch.
    """
    if intent.is_private:
        refusal = refuse_lost_ca(ca, hosts, read)
        if refusal is not None:
            return refusal
    has_keys = ca.can_sign and (intent.renew != ROTATE_CA or ca.can_rotate)
    if has_keys or not any(host.has_bundle for host in hosts):
        return _plan_with_keys(ca, hosts, intent, read, now)
    return _plan_without_keys(ca, hosts, intent, read, now)


def _plan_without_keys(
    ca: CaState, hosts: t.Sequence[HostCertificates], intent: RenewalIntent, read: Reader, now: float
) -> CertificatePlan | Refusal:
    """Plans the certificates for a run that lacks the keys of the CAs that the hosts trust.

    Nothing is renewed or extended, and only a CA rotation changes the bundles.
    """
    rotates = intent.renew == ROTATE_CA
    only_trusted = replace(ca, signing={}, certificates={})
    hosts = [_with_ca_expiry(only_trusted, host, read, now) for host in hosts]
    keyless = assess_without_keys(ca, hosts, read)
    if isinstance(keyless, Refusal):
        return keyless
    if rotates and ca.can_rotate and not (keyless.cut_off or keyless.vacant):
        # The next stage renews every certificate.
        return _plan_with_keys(only_trusted, [replace(host, due={}) for host in hosts], intent, read, now)
    plans = tuple(HostPlan(host.name, installs_ca=False, renews=False, has_arrived=True) for host in hosts)
    restart: tuple[str, ...] = ()
    stage = SETTLED
    if rotates and keyless.cut_off:
        # A member that is cut off needs a certificate from a CA that no running member trusts yet.
        restart = tuple(host.name for host in hosts if host.is_member)
        stage = SIGNING
    expiring: list[ExpiringCertificate] = []
    if not rotates:
        for host in hosts:
            expiring += host.expiring
    return CertificatePlan(
        plans,
        restarts_all=rotates,
        text=rotation_text(stage, hosts, plans, intent),
        renew=intent.renew,
        warnings=expiry_lines(expiring, _NEEDS_KEYS),
        recovery=CaRecovery(restart=restart, causes=_plan_recovery((), hosts, intent).causes),
        keyless=keyless,
    )


def _plan_with_keys(
    ca: CaState, hosts: t.Sequence[HostCertificates], intent: RenewalIntent, read: Reader, now: float
) -> CertificatePlan | Refusal:
    """Plans the certificates and CA bundles for a run that has every CA key that it needs.

    Refuses new files with which the members would not trust each other.
    """
    expired = _expired_ca_paths(ca, read, now)
    refusal = _refuse_expired_ca(ca, expired, intent)
    if refusal is not None:
        return refusal
    if intent.is_private:
        hosts = [_with_ca_expiry(ca, host, read, now) for host in hosts]
    stale_bundles = {host.name: _bundles_without_signer(ca, host, read) for host in hosts}
    # A bundle that lacks the signing CA is handled like an expired one, and is left out of the trust check.
    hosts = [_with_expired_bundles(host, stale_bundles[host.name]) for host in hosts]
    plans = tuple(_plan_host(ca, host, intent) for host in hosts)
    installed = []
    for host in hosts:
        files = _installed_files(host, read)
        if stale_bundles[host.name]:
            files = replace(files, bundles={})
        installed.append(files)
    for host, plan in zip(hosts, plans):
        if not plan.is_due:
            continue
        refusal = check_mutual_trust(_planned_files(ca, host, plan, intent, read), installed)
        if refusal is not None:
            return refusal
    has_arrived = all(plan.has_arrived for plan in plans)
    return CertificatePlan(
        plans,
        restarts_all=intent.renew == ROTATE_CA and _restarts_all(ca.stage, has_arrived, intent),
        text=rotation_text(ca.stage, hosts, plans, intent),
        renew=intent.renew,
        is_private=intent.is_private,
        warnings=_expiry_warnings(hosts, plans, intent, _days_left_by_bundle(ca, read, now)),
        recovery=_plan_recovery(expired, hosts, intent),
        changes_trust=changes_trust(hosts, plans),
        switches_ca=any(_switches_ca(host, read) for host in hosts if host.serves_tls),
    )


def _with_expired_bundles(host: HostCertificates, bundles: tuple[str, ...]) -> HostCertificates:
    """Returns the host with these CA bundles as its only expired files; unchanged if `bundles` is empty."""
    if not bundles:
        return host
    return replace(host, ca_expiry=CaExpiry(bundles))


def _switches_ca(host: HostCertificates, read: Reader) -> bool:
    """Returns whether the user provides a server certificate from another CA than that of the installed one."""

    def chain_in(files: t.Mapping[str, str], file: str) -> Chain:
        if not files.get(file):
            return ()
        return read(host.name, file, files[file])

    cas = chain_in(host.files, "ca.crt")
    installed = chain_in(host.files, "server.crt")
    provided = chain_in(host.given, "server.crt")
    if not installed or not provided:
        return False
    current_issuers = [ca for ca in cas if is_trusted(installed, [ca])]
    return not is_trusted(provided, current_issuers)


def _expired_ca_paths(ca: CaState, read: Reader, now: float) -> tuple[str, ...]:
    """Returns the paths of the expired private CAs that sign now, or later in a rotation."""
    expired = []
    for name in CAS:
        for path in ca_paths(name):
            if path not in ca.certificates:
                continue
            # A CA that a rotation has retired stays expired.
            is_retired = path == name and ca.signers[name] != name
            if not is_retired and has_expired(read(CA_SOURCE, f"{name}.crt", ca.certificates[path])[:1], now):
                expired.append(path)
    return tuple(expired)


def _refuse_expired_ca(ca: CaState, expired: t.Sequence[str], intent: RenewalIntent) -> Refusal | None:
    """Refuses a run that renews only due certificates if a signing CA is among the `expired` paths."""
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
    """Returns the host with `ca_expiry` set to the files that an expired CA makes unusable."""
    reported = {expiring.file for expiring in host.expiring if expiring.is_expired_ca}
    if not reported:
        return host
    signing = {f"{name}.crt": read(CA_SOURCE, f"{name}.crt", text)[:1] for name, text in ca.signing.items()}
    return replace(host, ca_expiry=ca_expiry_of(_installed_files(host, read), reported, signing, now))


def _bundles_without_signer(ca: CaState, host: HostCertificates, read: Reader) -> tuple[str, ...]:
    """Returns the names of a member's CA bundles that lack the signing CA, while lost CAs are being replaced.

    Such bundles exist because the new CAs sign at once if a member cannot connect with its certificates.
    """
    if ca.stage != SIGNING or ca.has_keys() or not host.is_member:
        return ()
    bundles = _installed_files(host, read).bundles
    stale_bundles = []
    for name, text in ca.signing.items():
        file = f"{name}.crt"
        if not have_common_ca(read(CA_SOURCE, file, text), bundles.get(file, ())):
            stale_bundles.append(file)
    return tuple(stale_bundles)


def _plan_recovery(expired: tuple[str, ...], hosts: t.Sequence[HostCertificates], intent: RenewalIntent) -> CaRecovery:
    """Plans which of the `expired` CAs to extend, and which members to restart together with valid CA bundles."""
    running = [host for host in hosts if host.is_running]
    restart = {host.name for host in running if host.ca_expiry.bundles}
    # Restarted members may need the stopped ones for a quorum. Otherwise deploy leaves those to the cluster plan.
    if restart or (intent.renew != DUE and any(host.ca_expiry.affected_bundles for host in hosts)):
        restart |= {host.name for host in hosts if host.starts_at_boot and not host.is_running}
    expired_in_use = []
    for host in running:
        expired_in_use += [expiring for expiring in host.expiring if host.depends_on_expired(expiring)]
    to_extend = () if intent.renew == DUE else expired
    return CaRecovery(
        extend=to_extend,
        restart=tuple(host.name for host in hosts if host.name in restart),
        causes=expiry_lines(expired_in_use, advice=""),
    )


def _days_left_by_bundle(ca: CaState, read: Reader, now: float) -> dict[str, float]:
    """Returns the days until the first CA expires, for each bundle that the hosts are to get."""
    bundles = {f"{name}.crt": ca.bundle(name) for name in CAS}
    chains = {file: read(CA_SOURCE, file, text) for file, text in bundles.items() if text}
    ends = {file: min(signed.not_after for signed in chain) for file, chain in chains.items() if chain}
    return {file: (end - now) / SECONDS_PER_DAY for file, end in ends.items()}


def _is_replaced(
    expiring: ExpiringCertificate, plan: HostPlan, intent: RenewalIntent, new_days: t.Mapping[str, float]
) -> bool:
    """Returns whether this run replaces an expiring certificate or CA on its host.

    `new_days` has the days until expiry for each CA bundle that the host is to get.
    """
    if not expiring.is_ca:
        return expiring.file in plan.reasons
    if intent.renew == ROTATE_CA and not (intent.keep_old_ca or intent.pause):
        return True
    return plan.installs_ca and new_days.get(expiring.file, expiring.days) > expiring.days + _EXPIRY_TOLERANCE_DAYS


def _expiry_warnings(
    hosts: t.Sequence[HostCertificates],
    plans: t.Sequence[HostPlan],
    intent: RenewalIntent,
    new_days: t.Mapping[str, float],
) -> tuple[str, ...]:
    """Returns warnings about the expiring certificates and CAs that this run does not replace.

    Expired CAs that a host depends on are left out. `new_days` has the days until each planned CA bundle expires.
    """
    not_renewed = []
    for host, plan in zip(hosts, plans):
        for expiring in host.expiring:
            if not _is_replaced(expiring, plan, intent, new_days) and not host.depends_on_expired(expiring):
                not_renewed.append(expiring)
    advice = _REPLACE_PRIVATE_CA if intent.is_private else _PROVIDE_NEW
    return expiry_lines(not_renewed, advice)


def _plan_host(ca: CaState, host: HostCertificates, intent: RenewalIntent) -> HostPlan:
    """Decides whether a host gets new CA bundles or certificates, and whether it has completed the rotation stage."""
    installs_ca = any(host.files.get(f"{name}.crt") != ca.bundle(name) for name in CAS)
    renews = bool(host.missing or host.due or (intent.is_private and intent.renew == ALL))
    has_current_signer = not host.missing and CA_REPLACED not in host.due.values()
    has_arrived = has_current_signer and not installs_ca and TRUST_MARK not in host.outdated
    return HostPlan(host.name, installs_ca, renews, has_arrived, host.serves_tls, host.serves_unusable, host.reasons)


def _restarts_all(stage: str, is_stage_complete: bool, intent: RenewalIntent) -> bool:
    """Returns whether a CA rotation that continues from this stage restarts every member."""
    if stage == SETTLED:
        # A run that only finishes an earlier rotation creates no CA, and restarts only outdated members.
        return is_stage_complete
    if stage == TAKING_OVER:
        return True
    stops_in_this_stage = intent.pause or (stage == SIGNING and intent.keep_old_ca)
    return not stops_in_this_stage


def _installed_files(host: HostCertificates, read: Reader) -> TlsFiles:
    """Returns the parsed certificates and CA bundles that are installed on a host."""
    mark = bundle_digest(host.files.get(f"{name}.crt", "") for name in CAS)
    # The bundles are in effect if the member was started with them, or is stopped.
    return _parse_tls_files(host.name, host.files, read, is_current=not host.is_running or host.mark == mark)


def _planned_files(
    ca: CaState, host: HostCertificates, plan: HostPlan, intent: RenewalIntent, read: Reader
) -> TlsFiles:
    """Returns the parsed CA bundles and new certificates that a host is to get."""
    files = {f"{name}.crt": ca.bundle(name) for name in CAS}
    if plan.renews and intent.is_private:
        # A certificate that is not issued yet is represented by its signing CA.
        files.update({f"{kind}.crt": ca.signing.get(name, "") for kind, name in CA_OF.items()})
    elif plan.renews:
        files.update(host.given)
    return _parse_tls_files(host.name, {file: text for file, text in files.items() if text}, read, is_current=True)


def _parse_tls_files(host_name: str, files: t.Mapping[str, str], read: Reader, is_current: bool) -> TlsFiles:
    """Parses a host's PEM files into certificates and CA bundles. `is_current` is whether etcd uses these bundles."""
    bundles = tuple(f"{ca}.crt" for ca in CAS)
    certificates = tuple(f"{kind}.crt" for kind in CA_OF)
    return TlsFiles(
        host_name,
        certificates={file: read(host_name, file, files[file]) for file in certificates if files.get(file)},
        bundles={file: read(host_name, file, files[file]) for file in bundles if files.get(file)},
        is_current=is_current,
    )
