# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs and the result of a certificate plan."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..state.quorum import Quorum
from .ca_expiry import CaExpiry
from .ca_state import CAS, LEAF_FILES
from .expiry import ExpiringCertificate
from .trust import TRUST_MARK

# Renewal scopes: the certificates that are due, all certificates, or the CAs as well.
DUE = "due"
ALL = "all"
ROTATE_CA = "ca"


@dataclass(frozen=True)
class HostCertificates:
    """The TLS files of a host, and the state of its etcd member.

    mark: the digest of the CA bundles with which the running process started.
    outdated: the settings that have changed since the process started.
    files, given: the installed and the user-provided certificates and CA bundles, by file name.
    missing: the file names of absent keys and certificates.
    due: the reason for renewal, by kind of certificate (server, peer or client).
    unusable: the kinds of certificates with which etcd cannot serve.
    starts_at_boot: whether the host has member data and an enabled unit.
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
    expiring: tuple[ExpiringCertificate, ...] = ()
    starts_at_boot: bool = False
    ca_expiry: CaExpiry = field(default_factory=CaExpiry)

    @property
    def is_member(self) -> bool:
        return self.is_running or self.starts_at_boot

    @property
    def has_bundle(self) -> bool:
        return any(self.files.get(f"{name}.crt") for name in CAS)

    @property
    def serves_tls(self) -> bool:
        """Whether the member runs with usable certificates. Only then can a new certificate be verified on it."""
        return self.is_running and not self.missing and not self.serves_unusable

    @property
    def serves_unusable(self) -> bool:
        """Whether the host's member runs with certificates that peers or clients reject."""
        return self.is_running and not self.missing and bool(self.unusable or self.ca_expiry.certificates)

    def depends_on_expired(self, expiring: ExpiringCertificate) -> bool:
        """Returns whether the certificate is an expired CA that makes files of this host unusable."""
        return expiring.is_expired_ca and expiring.file in self.ca_expiry.affected_bundles

    @property
    def reasons(self) -> t.Mapping[str, str]:
        """The renewal reason by file name; empty for a host that gets its first certificates."""
        if set(self.missing) >= set(LEAF_FILES):
            return {}
        reasons = {f"{kind}.crt": reason for kind, reason in self.due.items()}
        reasons.update(dict.fromkeys(self.missing, "it is missing"))
        return {file: reasons[file] for file in LEAF_FILES if reasons.get(file)}


@dataclass(frozen=True)
class RenewalIntent:
    """The certificate renewal that the user asks for. `renew` is DUE, ALL or ROTATE_CA.

    `is_private` means that the role's own CAs sign. A CA rotation stops before the old CAs are dropped with
    `keep_old_ca`, and before the new CAs sign with `pause`.
    """

    is_private: bool = True
    renew: str = DUE
    keep_old_ca: bool = False
    pause: bool = False


@dataclass(frozen=True)
class HostPlan:
    """The changes on one host: new CA bundles, and new keys and certificates.

    `has_arrived` is whether the host has completed the current stage of a CA rotation.
    """

    name: str
    installs_ca: bool
    renews: bool
    has_arrived: bool
    serves_tls: bool = False
    serves_unusable: bool = False
    reasons: t.Mapping[str, str] = field(default_factory=dict)

    @property
    def is_due(self) -> bool:
        """Whether the host gets any new CA bundle or certificate."""
        return self.installs_ca or self.renews


@dataclass(frozen=True)
class CaRecovery:
    """The recovery from expired private CAs: the paths of the CAs to `extend`, and the members to `restart` together.

    `causes` has a sentence for each of the expired CAs that running members depend on.
    """

    extend: tuple[str, ...] = ()
    restart: tuple[str, ...] = ()
    causes: tuple[str, ...] = ()

    @property
    def text(self) -> str:
        """A description of what the recovery from expired CAs would do; empty if none is needed."""
        lines = [f"The expired CA {path}.crt would be extended with the same key.\n" for path in self.extend]
        if self.restart:
            lines.append(
                f"Because a CA on the hosts has expired or is lost, {', '.join(self.restart)} would be restarted at "
                "the same time with valid CAs and certificates. The remaining steps can be checked only after that.\n"
            )
        return "".join(lines)


class KeylessState(t.NamedTuple):
    """The state of the hosts' certificates, for a run that lacks the keys of the CAs that the hosts trust."""

    # By CA name, the certificates that every host trusts.
    common_cas: dict[str, str]
    # Why a host needs a new certificate now, by member name.
    unsigned: dict[str, str]
    # The members whose keys or certificates are missing or unusable.
    cut_off: list[str]
    # The hosts without a member whose keys or certificates are missing or unusable.
    vacant: list[str]
    # Whether the members that run with usable server and peer certificates are a quorum.
    is_serving: bool
    # Another directory that has the CAs, if one is known.
    found_in: str


@dataclass(frozen=True)
class CertificatePlan:
    """The certificate changes for all hosts.

    `restarts_all` is whether every member needs a restart for its CAs. `text` describes the rotation, if any.
    `warnings` name expiring certificates that are not renewed. `changes_trust` is whether a running member needs a
    rolling restart for a new CA bundle, and `switches_ca` whether one is given a server certificate of another CA.
    """

    hosts: tuple[HostPlan, ...]
    restarts_all: bool
    text: str
    renew: str = DUE
    is_private: bool = True
    warnings: tuple[str, ...] = ()
    recovery: CaRecovery = field(default_factory=CaRecovery)
    changes_trust: bool = False
    switches_ca: bool = False
    keyless: KeylessState | None = None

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
        """A description of the files to replace before the cluster can be queried; empty if a quorum is reachable."""
        if self.recovery.text:
            return self.recovery.text
        serving_count = sum(1 for host in self.hosts if host.serves_tls)
        if not self.unusable or Quorum(serving_count + len(self.unusable), serving_count).holds:
            return ""
        width = max(map(len, self.unusable))
        lines = []
        for host in self.hosts:
            if host.name in self.unusable:
                for file, reason in host.reasons.items():
                    lines.append(f"    ~ {host.name:<{width}}  {file:<10}  {reason}\n")
        return f"{_UNREACHABLE_HEADER}\n{''.join(lines)}{_UNREACHABLE_FOOTER}\n"

    @property
    def due(self) -> tuple[str, ...]:
        """The names of the hosts that get new keys and certificates."""
        return tuple(host.name for host in self.hosts if host.renews)

    @property
    def has_arrived(self) -> bool:
        """Whether every host has completed the current stage of the CA rotation, so that the next stage can begin."""
        return all(host.has_arrived for host in self.hosts)

    def outdated(self, host: HostCertificates) -> tuple[str, ...]:
        """Returns the settings for which this member must be restarted during a certificate renewal."""
        if not self.is_private or (self.renew == ROTATE_CA and not self.restarts_all):
            return host.outdated
        if self.renew == ROTATE_CA:
            # New CAs require a restart of every member.
            return (TRUST_MARK,)
        if self.renew == ALL and self.changes_trust:
            return host.outdated
        # New certificates need no restart, even if other settings are outdated.
        return ()


_UNREACHABLE_HEADER = "The cluster cannot be queried, because the members reject these certificates:"
_UNREACHABLE_FOOTER = "quorum.etcd.deploy replaces them first. Everything else can be planned only after that."


def changes_trust(hosts: t.Sequence[HostCertificates], plans: t.Sequence[HostPlan]) -> bool:
    """Returns whether a running member needs a rolling restart to load a new CA bundle.

    A member with an expired bundle does not count, because a rolling restart cannot replace that bundle.
    """
    return any(
        plan.installs_ca and TRUST_MARK in host.outdated and not host.ca_expiry.bundles
        for host, plan in zip(hosts, plans)
    )
