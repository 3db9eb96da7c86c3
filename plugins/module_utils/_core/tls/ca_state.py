# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster's CAs, and the stage of their rotation.

The stage of a CA rotation is derived from the CA directory, so an interrupted run resumes from the files alone. New CAs
are in `new-trusted/` while the old ones sign, in `new-signing/` once they sign, and in both `new-signing/` and the top
level while they replace the old ones.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from .trust import Chain, bundle_digest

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

CA_SOURCE = "the private CAs"

# Parses the certificates in PEM text. Takes the name of a host or another source, a file name, and the text.
Reader = t.Callable[[str, str, str], Chain]


@dataclass(frozen=True)
class CaState:
    """A cluster's client CA (named `ca`) and peer CA (`peer-ca`). All certificates are PEM text.

    stage: how far a CA rotation has come.
    trusted: the certificates that members must trust, by CA name.
    signers, signing: the path and the certificate of the CA that signs, by CA name.
    elsewhere: CA certificates in other directories, to help locate lost CAs.
    certificates: all private CAs, by their paths in the CA directory.
    usable: the paths of the CAs whose keys this run can use.
    """

    stage: str = SETTLED
    trusted: t.Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    signers: t.Mapping[str, str] = field(default_factory=dict)
    signing: t.Mapping[str, str] = field(default_factory=dict)
    elsewhere: t.Mapping[str, str] = field(default_factory=dict)
    certificates: t.Mapping[str, str] = field(default_factory=dict)
    usable: t.Collection[str] = CA_PATHS

    def has_keys(self, folder: str = "") -> bool:
        """Returns whether both the client CA and the peer CA in this folder of the CA directory can sign."""
        return all(f"{folder}/{name}".lstrip("/") in self.usable for name in CAS)

    @property
    def can_sign(self) -> bool:
        """Whether this run can use the keys of all CAs that currently sign."""
        return all(path in self.usable for path in self.signers.values())

    @property
    def can_rotate(self) -> bool:
        """Whether this run has the keys that it needs to start or continue a CA rotation."""
        if self.stage == TRUSTED:
            # A rotation that has created its CAs no longer needs the old keys.
            return self.has_keys(NEW_TRUSTED) and all(name in self.certificates for name in CAS)
        return self.can_sign

    @property
    def exists(self) -> bool:
        """Whether there is a certificate for both the client CA and the peer CA."""
        return all(self.trusted.get(name) for name in CAS)

    def bundle(self, name: str) -> str:
        """Returns the PEM bundle that members must trust for `ca` or `peer-ca`. A single CA file is used verbatim."""
        return "\n".join(self.trusted.get(name, ()))

    @property
    def trust_mark(self) -> str:
        """A digest that changes when members need a restart to load new bundles; empty without CAs."""
        if not self.exists:
            return ""
        return bundle_digest(self.bundle(name) for name in CAS)


def private_cas(
    certificates_by_path: t.Mapping[str, str],
    elsewhere: t.Mapping[str, str] | None = None,
    usable: t.Collection[str] = CA_PATHS,
) -> CaState:
    """Returns the state of the role's private CAs, from the PEM certificates that exist at CA_PATHS."""
    signers = {name: _signer_path(certificates_by_path, name) for name in CAS}
    trusted = {}
    for name in CAS:
        distinct = {certificates_by_path[path] for path in ca_paths(name) if path in certificates_by_path}
        # Sorted, so that switching the signer does not change the bundle and force a restart.
        trusted[name] = tuple(sorted(distinct))
    return CaState(
        stage=_rotation_stage(certificates_by_path),
        trusted=trusted,
        signers=signers,
        signing={name: certificates_by_path[path] for name, path in signers.items() if path in certificates_by_path},
        elsewhere=elsewhere or {},
        certificates=certificates_by_path,
        usable=usable,
    )


def given_cas(bundles: t.Mapping[str, str]) -> CaState:
    """Returns the state of externally managed CAs, from their PEM bundles by CA name."""
    return CaState(trusted={name: (bundles[name],) for name in CAS if bundles.get(name)})


def ca_paths(name: str) -> tuple[str, ...]:
    """Returns each path in the CA directory at which `ca` or `peer-ca` can be during a rotation, without a suffix."""
    return tuple(path for path in CA_PATHS if path.rpartition("/")[2] == name)


def _rotation_stage(certificates_by_path: t.Mapping[str, str]) -> str:
    """Returns the stage of the CA rotation, from the folders of the CA directory that hold certificates."""
    # A new CA is in both locations between replacing the old one and being removed from new-signing/.
    if any(certificates_by_path.get(f"{NEW_SIGNING}/{name}", "") == certificates_by_path.get(name) for name in CAS):
        return TAKING_OVER
    if any(f"{NEW_SIGNING}/{name}" in certificates_by_path for name in CAS):
        return SIGNING
    if any(f"{NEW_TRUSTED}/{name}" in certificates_by_path for name in CAS):
        return TRUSTED
    return SETTLED


def _signer_path(certificates_by_path: t.Mapping[str, str], name: str) -> str:
    """Returns the path of the CA that signs as `name`: in new-signing/ until it has replaced the top-level CA."""
    path = f"{NEW_SIGNING}/{name}"
    if path in certificates_by_path and certificates_by_path[path] != certificates_by_path.get(name):
        return path
    return name
