# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings and errors about the private CA directory."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..state.key_protection import PLAIN, VAULT
from .ca_state import CAS, CaState


@dataclass(frozen=True)
class CaKey:
    """A CA's private key. `problem` is the reason that it cannot sign; empty if it can or was not tested."""

    path: str
    protection: str
    problem: str = ""


@dataclass(frozen=True)
class CaDirectory:
    """The state of the directory that holds the role's private CAs.

    collection: the installed collection that contains the directory, if any.
    checkout: the git checkout that would stage an unencrypted key, if any.
    is_writable: whether CAs can be created in it.
    exposed: the directories and keys that every user can access.
    foreign: such directories and keys that another user owns.
    unable: a reason, unrelated to the keys, why signing is impossible; otherwise empty.
    keys: the CA keys, by their relative paths without the suffix.
    """

    path: str
    collection: str = ""
    checkout: str = ""
    is_writable: bool = True
    exposed: tuple[str, ...] = ()
    foreign: tuple[str, ...] = ()
    unable: str = ""
    keys: t.Mapping[str, CaKey] = field(default_factory=dict)

    def paths_of(self, protection: str) -> list[str]:
        """Returns the paths of the CA keys with the given protection: PLAIN, PASSPHRASE, VAULT or UNREADABLE."""
        return [key.path for key in self.keys.values() if key.protection == protection]


def warnings_of(directory: CaDirectory, ca: CaState) -> t.Iterator[str]:
    """Yields warnings about the location, permissions and encryption of the private CAs."""
    plain_keys = directory.paths_of(PLAIN)
    vaulted_keys = directory.paths_of(VAULT)
    if ca.exists and directory.collection:
        yield (
            f"The CAs in {directory.path} are inside the installed collection {directory.collection}, and will be "
            "lost when it is reinstalled. Move them to a persistent directory, and set etcd_cluster_ca_dir to it."
        )
    if plain_keys and directory.checkout:
        yield (
            f"The CA keys in {directory.path} are not encrypted, and git does not ignore them in the checkout "
            f"{directory.checkout}. Add them to its .gitignore, and run git rm --cached if git tracks them, or encrypt "
            "them (etcd_cluster_ca_passphrase)."
        )
    if directory.exposed:
        yield (
            f"Every user on the host can access {', '.join(directory.exposed)}. The next deployment or certificate "
            "renewal restricts the permissions. To keep group access, run chmod o= on these paths first."
        )
    if directory.foreign:
        yield (
            f"Every user on the host can access {', '.join(directory.foreign)}, which another user owns. Ask the "
            "owner to run chmod o= on it."
        )
    if plain_keys and vaulted_keys:
        yield (
            f"Not encrypted: {', '.join(plain_keys)}. The other CA keys are encrypted with ansible-vault. Run "
            "ansible-vault encrypt on these, too."
        )


def problems_of(directory: CaDirectory, ca: CaState) -> tuple[str, ...]:
    """Returns the distinct problems that prevent issuing certificates from this directory."""
    problems = _key_problems(directory, ca) if ca.exists else _location_problems(directory)
    return tuple(dict.fromkeys(problem for problem in (directory.unable, *problems) if problem))


def creation_problems(directory: CaDirectory) -> list[str]:
    """Returns the problems that prevent creating CAs in this directory."""
    return list(filter(None, (directory.unable, *_location_problems(directory))))


def usable_cas(directory: CaDirectory, ca: CaState) -> list[str]:
    """Returns the paths of the CAs that can sign, relative to the CA directory and without a suffix."""
    if directory.unable:
        return []
    return [path for path, key in directory.keys.items() if path in ca.certificates and not key.problem]


def _location_problems(directory: CaDirectory) -> t.Iterator[str]:
    """Yields a message if new CAs cannot be stored safely in the directory."""
    if directory.collection:
        yield (
            f"{directory.path} is inside the installed collection {directory.collection}. The CAs would be lost when "
            "it is reinstalled. Set etcd_cluster_ca_dir to a persistent directory."
        )
    elif not directory.is_writable:
        yield (
            f"The CAs cannot be created in {directory.path}, because this user has no write permission. Set "
            "etcd_cluster_ca_dir to a writable directory."
        )


def _key_problems(directory: CaDirectory, ca: CaState) -> t.Iterator[str]:
    """Yields why the key of each signing CA is unusable, or an empty string for a usable key."""
    for name in CAS:
        signer = ca.signers[name]
        key = directory.keys.get(signer)
        if key is None:
            yield (
                f"{directory.path}/{signer}.key is missing, so no certificate can be signed. Restore it from a backup."
            )
        else:
            yield key.problem
