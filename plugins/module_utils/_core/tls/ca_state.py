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

# Parses the certificates in PEM text.
Reader = t.Callable[[str, str, str], Chain]


@dataclass(frozen=True)
class CaState:
    """A cluster's CAs. All certificates are PEM text.

    By CA name, `trusted` has the certificates that members must trust, `signers` the signing CA's path, and `signing`
    its certificate. `elsewhere` has CAs in other directories, to help locate lost ones. `certificates` has all private
    CAs by path, and `usable` the paths of those whose key this run can use.
    """

    stage: str = SETTLED
    trusted: t.Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    signers: t.Mapping[str, str] = field(default_factory=dict)
    signing: t.Mapping[str, str] = field(default_factory=dict)
    elsewhere: t.Mapping[str, str] = field(default_factory=dict)
    certificates: t.Mapping[str, str] = field(default_factory=dict)
    usable: t.Collection[str] = CA_PATHS

    def has_keys(self, folder: str = "") -> bool:
        """Whether both CAs in this folder of the directory can sign."""
        return all(f"{folder}/{name}".lstrip("/") in self.usable for name in CAS)

    @property
    def can_sign(self) -> bool:
        return all(path in self.usable for path in self.signers.values())

    @property
    def can_rotate(self) -> bool:
        """A rotation that has created its CAs no longer needs the old keys."""
        if self.stage == TRUSTED:
            return self.has_keys(NEW_TRUSTED) and all(name in self.certificates for name in CAS)
        return self.can_sign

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


def private_cas(
    found: t.Mapping[str, str], elsewhere: t.Mapping[str, str] | None = None, usable: t.Collection[str] = CA_PATHS
) -> CaState:
    """The state of private CAs, from the PEM certificates that exist at CA_PATHS."""
    signers = {name: _signer(found, name) for name in CAS}
    return CaState(
        stage=_stage(found),
        # Sorted, so that switching the signer does not change the bundle and force a restart.
        trusted={name: tuple(sorted({found[path] for path in ca_paths(name) if path in found})) for name in CAS},
        signers=signers,
        signing={name: found[path] for name, path in signers.items() if path in found},
        elsewhere=elsewhere or {},
        certificates=found,
        usable=usable,
    )


def given_cas(bundles: t.Mapping[str, str]) -> CaState:
    """The state of externally managed CAs, from their PEM bundles by CA name."""
    return CaState(trusted={name: (bundles[name],) for name in CAS if bundles.get(name)})


def ca_paths(name: str) -> tuple[str, ...]:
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
