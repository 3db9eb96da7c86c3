# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Plans a cluster's certificates: the signing CA, the files for each host, and the restarts.

The stage of a CA rotation is derived from the CA directory, so an interrupted run resumes from the files alone. New CAs
are in `new-trusted/` while the old ones sign, in `new-signing/` once they sign, and in both `new-signing/` and the top
level while they replace the old ones.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.quorum import Quorum
from .ca_expiry import CaExpiry, ca_expiry_of, has_expired
from .expiry import Expiring, expiry_lines
from .renewal import CA_REPLACED
from .trust import TRUST_MARK, Chain, Signed, TlsFiles, bundle_digest, check_mutual_trust

CA = "ca"
PEER_CA = "peer-ca"
CAS = (CA, PEER_CA)
# The certificates of a host, and the CA that signs each.
CA_OF: t.Mapping[str, str] = {"server": CA, "peer": PEER_CA, "client": CA}
LEAF_FILES = tuple(kind + suffix for kind in CA_OF for suffix in (".key", ".crt"))

NEW_TRUSTED = "new-trusted"
NEW_SIGNING = "new-signing"
CA_PATHS = tuple(prefix + name for prefix in ("", NEW_TRUSTED + "/", NEW_SIGNING + "/") for name in CAS)

# CA rotation stages.
SETTLED = "settled"
TRUSTED = "new_ca_trusted"
SIGNING = "new_ca_signs"
TAKING_OVER = "new_ca_takes_over"

# Renewal scopes: the certificates that are due, all certificates, or the CAs as well.
DUE = "due"
ALL = "all"
ROTATE_CA = "ca"


@dataclass(frozen=True)
class CaState:
    """A cluster's CAs. All certificates are PEM text.

    By CA name, `trusted` has the certificates that members must trust, `signers` the signing CA's path, and `signing`
    its certificate. `elsewhere` has CAs in other directories, to help locate lost ones. `certificates` has all private
    CAs by path.
    """

    stage: str = SETTLED
    trusted: t.Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    signers: t.Mapping[str, str] = field(default_factory=dict)
    signing: t.Mapping[str, str] = field(default_factory=dict)
    elsewhere: t.Mapping[str, str] = field(default_factory=dict)
    certificates: t.Mapping[str, str] = field(default_factory=dict)

    @property
    def exists(self) -> bool:
        return all(self.trusted.get(name) for name in CAS)

    def bundle(self, name: str) -> str:
        """The CA bundle for the members. A single CA file is used verbatim."""
        return "\n".join(self.trusted.get(name, ()))

    @property
    def trust_mark(self) -> str:
        """A digest that changes when members need a restart to load new bundles; empty without CAs."""
        return bundle_digest(self.bundle(name) for name in CAS) if self.exists else ""


def private_cas(found: t.Mapping[str, str], elsewhere: t.Mapping[str, str] | None = None) -> CaState:
    """The state of private CAs, from the PEM certificates that exist at CA_PATHS."""
    signers = {name: _signer(found, name) for name in CAS}
    return CaState(
        stage=_stage(found),
        # Sorted, so that switching the signer does not change the bundle and force a restart.
        trusted={name: tuple(sorted({found[path] for path in _paths(name) if path in found})) for name in CAS},
        signers=signers,
        signing={name: found[path] for name, path in signers.items() if path in found},
        elsewhere=elsewhere or {},
        certificates=found,
    )


def given_cas(bundles: t.Mapping[str, str]) -> CaState:
    """The state of externally managed CAs, from their PEM bundles by CA name."""
    return CaState(trusted={name: (bundles[name],) for name in CAS if bundles.get(name)})


def _paths(name: str) -> tuple[str, ...]:
    return tuple(path for path in CA_PATHS if path.rpartition("/")[2] == name)


def _stage(found: t.Mapping[str, str]) -> str:
    # A new CA is in both locations between replacing the old one and being removed from new-signing/.
    if any(found.get(f"{NEW_SIGNING}/{name}", "") == found.get(name) for name in CAS):
        return TAKING_OVER
    if any(f"{NEW_SIGNING}/{name}" in found for name in CAS):
        return SIGNING
    return TRUSTED if any(f"{NEW_TRUSTED}/{name}" in found for name in CAS) else SETTLED


def _signer(found: t.Mapping[str, str], name: str) -> str:
    path = f"{NEW_SIGNING}/{name}"
    return path if path in found and found[path] != found.get(name) else name


@dataclass(frozen=True)
class HostCertificates:
    """A host's TLS state.

    `files` has the installed certificates and CA bundles by file name, and `given` the user-provided ones. `missing`
    lists absent keys and certificates. `due` has the renewal reason by certificate kind, and `unusable` the kinds that
    etcd cannot serve with.

    `mark` is the running process's trust mark, and `outdated` the settings that changed since it started.
    `starts_at_boot` means that the host has member data and an enabled unit.
    """

    name: str
    is_running: bool = False
    mark: str = ""
    outdated: tuple[str, ...] = ()
    files: t.Mapping[str, str] = field(default_factory=dict)
    missing: tuple[str, ...] = ()
    due: t.Mapping[str, str] = field(default_factory=dict)
    given: t.Mapping[str, str] = field(default_factory=dict)
    unusable: tuple[str, ...] = ()
    expiring: tuple[Expiring, ...] = ()
    starts_at_boot: bool = False
    ca_expiry: CaExpiry = field(default_factory=CaExpiry)

    @property
    def serves_tls(self) -> bool:
        """Whether the member runs with usable certificates. Only then can a new certificate be verified on it."""
        return self.is_running and not self.missing and not self.serves_unusable

    @property
    def serves_unusable(self) -> bool:
        """Whether its member runs with certificates that peers or clients reject."""
        return self.is_running and not self.missing and bool(self.unusable or self.ca_expiry.certificates)

    def depends_on_expired(self, found: Expiring) -> bool:
        return found.is_expired_ca and found.file in self.ca_expiry.affected_bundles

    @property
    def reasons(self) -> t.Mapping[str, str]:
        """The renewal reason by file name; empty for a host that gets its first certificates."""
        if set(self.missing) >= set(LEAF_FILES):
            return {}
        missing = dict.fromkeys(self.missing, "it is missing")
        due = {f"{kind}.crt": why for kind, why in self.due.items()}
        return {file: why for file in LEAF_FILES for why in (missing.get(file) or due.get(file),) if why}


@dataclass(frozen=True)
class Intent:
    """The renewal scope, and whether to stop before the old CAs are dropped or, with `pause`, before the new sign."""

    is_private: bool = True
    renew: str = DUE
    keep_old_ca: bool = False
    pause: bool = False


@dataclass(frozen=True)
class HostPlan:
    """The changes on one host: new CA bundles, and new keys and certificates."""

    name: str
    installs_ca: bool
    renews: bool
    has_arrived: bool
    serves_tls: bool = False
    serves_unusable: bool = False
    reasons: t.Mapping[str, str] = field(default_factory=dict)

    @property
    def is_due(self) -> bool:
        return self.installs_ca or self.renews


@dataclass(frozen=True)
class CaRecovery:
    """The recovery from expired private CAs: the paths of the CAs to `extend`, and the members to `restart` together.

    `problem` names the expired CAs that running members depend on.
    """

    extend: tuple[str, ...] = ()
    restart: tuple[str, ...] = ()
    problem: str = ""

    @property
    def text(self) -> str:
        lines = [f"The expired CA {path}.crt would be extended with the same key.\n" for path in self.extend]
        if self.restart:
            lines.append(
                f"Because a CA on the hosts has expired, {', '.join(self.restart)} would be restarted at the same time "
                "with valid CAs and certificates. The remaining steps can be checked only after that.\n"
            )
        return "".join(lines)


@dataclass(frozen=True)
class CertificatePlan:
    """The certificate changes for all hosts.

    `restarts_all` is whether every member needs a restart for its CAs. `text` describes the rotation, if any.
    `warnings` name expiring certificates that are not renewed. `changes_trust` is whether a running member needs a
    rolling restart for a new CA bundle.
    """

    hosts: tuple[HostPlan, ...]
    restarts_all: bool
    text: str
    renew: str = DUE
    is_private: bool = True
    warnings: tuple[str, ...] = ()
    recovery: CaRecovery = field(default_factory=CaRecovery)
    changes_trust: bool = False

    @property
    def rolling(self) -> tuple[str, ...]:
        """The members that serve TLS and need renewal. Each is verified before the next is renewed."""
        return tuple(host.name for host in self.hosts if host.renews and host.serves_tls)

    @property
    def unusable(self) -> tuple[str, ...]:
        """The members that are unreachable over TLS until renewed, which may make the whole cluster unreachable."""
        return tuple(
            host.name
            for host in self.hosts
            if (host.renews and host.serves_unusable) or host.name in self.recovery.restart
        )

    @property
    def cut_off(self) -> str:
        """Describes the files to replace before the cluster can be queried; empty while a quorum is reachable."""
        if self.recovery.text:
            return self.recovery.text
        accepted = sum(1 for host in self.hosts if host.serves_tls)
        if not self.unusable or Quorum(accepted + len(self.unusable), accepted).holds:
            return ""
        width = max(map(len, self.unusable))
        lines = (
            f"    ~ {host.name:<{width}}  {file:<10}  {reason}\n"
            for host in self.hosts
            if host.name in self.unusable
            for file, reason in host.reasons.items()
        )
        return f"{_UNREACHABLE_HEADER}\n{''.join(lines)}{_UNREACHABLE_FOOTER}\n"

    @property
    def due(self) -> tuple[str, ...]:
        return tuple(host.name for host in self.hosts if host.renews)

    @property
    def has_arrived(self) -> bool:
        """Whether every host has completed the current stage, so that the next one can begin."""
        return all(host.has_arrived for host in self.hosts)

    def outdated(self, host: HostCertificates) -> tuple[str, ...]:
        """The settings that require a restart of this member during a renewal.

        New certificates need no restart, even if other settings are outdated. New CAs require a restart of every
        member.
        """
        if not self.is_private or (self.renew == ROTATE_CA and not self.restarts_all):
            return host.outdated
        if self.renew == ROTATE_CA:
            return (TRUST_MARK,)
        return host.outdated if self.renew == ALL and self.changes_trust else ()


_UNREACHABLE_HEADER = "The cluster cannot be queried, because the members reject these certificates:"
_UNREACHABLE_FOOTER = "quorum.etcd.deploy replaces them first. Everything else can be planned only after that."

# Parses the certificates in PEM text.
Reader = t.Callable[[str, str, str], Chain]


def plan_certificates(
    ca: CaState, hosts: t.Sequence[HostCertificates], intent: Intent, read: Reader, now: float = 0.0
) -> CertificatePlan | Refusal:
    """`read` takes a host name, a file name and the file's contents. `now` is in seconds since the epoch."""
    refusal = _refuse_lost_ca(ca, hosts, read) if intent.is_private else None
    expired = _expired_cas(ca, read, now)
    refusal = refusal or _refuse_expired_ca(ca, expired, intent)
    if refusal is not None:
        return refusal
    if intent.is_private:
        hosts = [_with_ca_expiry(ca, host, read, now) for host in hosts]
    plans = tuple(_plan_host(ca, host, intent) for host in hosts)
    installed = [_installed_files(host, read) for host in hosts]
    for host, plan in zip(hosts, plans):
        refusal = check_mutual_trust(_planned_files(ca, host, plan, intent, read), installed) if plan.is_due else None
        if refusal is not None:
            return refusal
    has_arrived = all(plan.has_arrived for plan in plans)
    return CertificatePlan(
        plans,
        restarts_all=intent.renew == ROTATE_CA and _restarts_all(ca.stage, has_arrived, intent),
        text=_text(ca.stage, hosts, plans, intent),
        renew=intent.renew,
        is_private=intent.is_private,
        warnings=_warnings(hosts, plans, intent),
        recovery=_plan_recovery(expired, hosts, intent),
        changes_trust=_changes_trust(hosts, plans),
    )


def _changes_trust(hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan]) -> bool:
    return any(
        plan.installs_ca and TRUST_MARK in host.outdated and not host.ca_expiry.bundles
        for host, plan in zip(hosts, plans)
    )


def _expired_cas(ca: CaState, read: Reader, now: float) -> tuple[str, ...]:
    """The paths of the expired CAs that sign now or later. A CA that a rotation has retired stays expired."""
    return tuple(
        path
        for name in CAS
        for path in _paths(name)
        if path in ca.certificates
        and (path != name or ca.signers[name] == name)
        and has_expired(read(_CA_DIRECTORY, f"{name}.crt", ca.certificates[path])[:1], now)
    )


def _refuse_expired_ca(ca: CaState, expired: t.Sequence[str], intent: Intent) -> Refusal | None:
    files = [f"{path}.crt" for path in expired if path in ca.signers.values()]
    if not files or intent.renew != DUE:
        return None
    noun, verb = ("CA", "has") if len(files) == 1 else ("CAs", "have")
    return Refusal(
        codes.UNUSABLE_CERTIFICATE,
        f"the private {noun} {' and '.join(files)} in etcd_cluster_ca_dir {verb} expired",
        "Check the clocks of the hosts, then run quorum.etcd.rotate_certificates. It extends expired CAs and restarts "
        "all members at the same time; data and IDs are kept.",
    )


def _with_ca_expiry(ca: CaState, host: HostCertificates, read: Reader, now: float) -> HostCertificates:
    reported = {one.file for one in host.expiring if one.is_expired_ca}
    if not reported:
        return host
    signing = {f"{name}.crt": read(_CA_DIRECTORY, f"{name}.crt", text)[:1] for name, text in ca.signing.items()}
    return replace(host, ca_expiry=ca_expiry_of(_installed_files(host, read), reported, signing, now))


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
        problem=" ".join(expiry_lines(in_use, "Run quorum.etcd.rotate_certificates first.")),
    )


def _warnings(hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan], intent: Intent) -> tuple[str, ...]:
    not_renewed = [
        one
        for host, plan in zip(hosts, plans)
        for one in host.expiring
        if (one.is_ca or one.file not in plan.reasons) and not host.depends_on_expired(one)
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


def _refuse_lost_ca(ca: CaState, hosts: t.Sequence[HostCertificates], read: Reader) -> Refusal | None:
    for host in hosts:
        for name in CAS:
            refusal = _refuse_bundle(ca, host, name, read)
            if refusal is not None:
                return refusal
    return None


def _refuse_bundle(ca: CaState, host: HostCertificates, name: str, read: Reader) -> Refusal | None:
    file = f"{name}.crt"
    if not host.files.get(file):
        return None
    trusted = read(host.name, file, host.files[file])
    if not trusted:
        return Refusal(
            codes.CA_LOST,
            f"{file} of {host.name} is damaged, so it is unknown which CA the member trusts",
            f"Copy {file} from another member, or from etcd_cluster_ca_dir, then run this again.",
        )

    def holds(place: str, text: str, matches: t.Callable[[Signed, Signed], bool]) -> bool:
        return bool(text) and any(matches(one, other) for one in read(place, file, text) for other in trusted)

    if holds(_CA_DIRECTORY, ca.bundle(name), Signed.is_same_ca):
        return None
    message = f"{host.name} trusts a CA ({file}) that is not among the private CAs of this cluster"
    if holds(_CA_DIRECTORY, ca.bundle(name), Signed.has_key_of):
        return Refusal(
            codes.CA_LOST,
            message,
            f"{file} in etcd_cluster_ca_dir has the same key, but a different subject, key identifier or CA flag. "
            "Restore the previous certificate, and extend it with quorum.etcd.etcd_ca_extend.",
        )
    places = [place for place, text in ca.elsewhere.items() if holds(place, text, Signed.is_same_ca)]
    return Refusal(
        codes.CA_LOST,
        message,
        f"{_lost_ca_advice(places)} If the certificates are externally managed, set etcd_cluster_certificates to "
        "given. The running members would not trust new CAs.",
    )


def _lost_ca_advice(places: t.Sequence[str]) -> str:
    """Advice on locating the CA that the hosts trust."""
    if places:
        return f"It is in {places[0]}. Move that directory to a persistent location, and set etcd_cluster_ca_dir to it."
    return "Set etcd_cluster_ca_host and etcd_cluster_ca_dir to the location of the CAs, or restore them from a backup."


_CA_DIRECTORY = "the private CAs"
_REPLACE_PRIVATE_CA = "Run quorum.etcd.rotate_certificates -e etcd_cluster_rotate_ca=true."
_PROVIDE_NEW = "Provide a new one."
_CREATE = "new CAs would be created"
_TRUST_BOTH = "every member would be restarted, one at a time, to trust both the old and the new CAs"
_RENEW_ALL = (
    "the keys and certificates of every host would be renewed by the new CAs, one host at a time, without a restart"
)
_TRUST_NEW = "every member would be restarted, one at a time, to trust only the new CAs"
_TRUST_CURRENT = "members would be restarted, one at a time, to trust the current CAs"
_TRUST_GIVEN = "members would be restarted, one at a time, to trust the given CAs"


def _text(stage: str, hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan], intent: Intent) -> str:
    """The steps of a rotation as one sentence; empty where there is nothing to do."""
    steps = "; ".join(_steps(stage, hosts, plans, intent))
    return f"{steps[0].upper()}{steps[1:]}." if steps else ""


def _steps(
    stage: str, hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan], intent: Intent
) -> tuple[str, ...]:
    due = ", ".join(plan.name for plan in plans if plan.renews)
    leaves = f"the keys and certificates of {due} would be renewed, one host at a time, without a restart"
    renew_due = (leaves,) if due else ()
    if intent.is_private and intent.renew == ALL and _changes_trust(hosts, plans):
        return (*renew_due, _TRUST_CURRENT)
    if intent.renew != ROTATE_CA:
        is_outdated = any(host.is_running and host.outdated for host in hosts)
        return (_TRUST_GIVEN, *renew_due) if is_outdated and not intent.is_private else renew_due
    drop = () if intent.keep_old_ca or intent.pause else (_TRUST_NEW,)
    switch = () if intent.pause else (_RENEW_ALL, *drop)
    has_arrived = all(plan.has_arrived for plan in plans)
    if stage == SETTLED and has_arrived:
        return (_CREATE, _TRUST_BOTH, *switch)
    return {
        TRUSTED: renew_due if has_arrived and intent.pause else (_TRUST_BOTH, *switch),
        SIGNING: (*renew_due, *drop),
        TAKING_OVER: (*renew_due, _TRUST_NEW),
        SETTLED: (*renew_due, _TRUST_NEW),
    }[stage]
