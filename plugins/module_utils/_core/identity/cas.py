# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the controller's CAs with those that the hosts trust and have trusted.

A CA is identified by its bundle and its key, so extending its validity does not make it another one.
"""

from __future__ import annotations

import hashlib
import typing as t

from ..tls.ca_state import CA_OF, CA_SOURCE, CAS, NEW_TRUSTED, Reader
from ..tls.trust import Chain


class CaHistory(t.NamedTuple):
    """`incoming` are those of the `trusted` CAs that an unfinished rotation has added."""

    trusted: frozenset[str] = frozenset()
    incoming: frozenset[str] = frozenset()
    retired: frozenset[str] = frozenset()


class HostCas(t.NamedTuple):
    """`files` has the installed certificates and CA bundles by file name."""

    host: str
    files: t.Mapping[str, Chain]
    history: CaHistory

    @property
    def has_bundles(self) -> bool:
        return all(self.files.get(f"{name}.crt") for name in CAS)

    @property
    def trusted(self) -> frozenset[str]:
        return _identities({name: self.files.get(f"{name}.crt", ()) for name in CAS})


# The controller's CAs, by their path in the CA directory.
Directory = t.Mapping[str, Chain]


def read_directory(certificates: t.Mapping[str, str], read: Reader) -> Directory:
    return {path: read(CA_SOURCE, f"{_name(path)}.crt", text) for path, text in certificates.items()}


def _name(path: str) -> str:
    return path.rpartition("/")[2]


def _identities(cas: Directory) -> frozenset[str]:
    return frozenset(
        f"{_name(path)}:{hashlib.sha256(bytes.fromhex(one.public_key)).hexdigest()}"
        for path, chain in cas.items()
        for one in chain
    )


def _incoming(directory: Directory) -> frozenset[str]:
    return _identities({path: chain for path, chain in directory.items() if path not in CAS})


def _retired(hosts: t.Sequence[HostCas]) -> frozenset[str]:
    """Includes the CAs that a run has dropped without recording it, because it was killed or of an earlier release."""
    trusted = {one for host in hosts for one in host.trusted}
    dropped = {one for host in hosts if host.has_bundles for one in host.history.trusted} - trusted
    return frozenset(dropped.union(*(host.history.retired for host in hosts)))


def next_history(directory: Directory, hosts: t.Sequence[HostCas]) -> CaHistory:
    """The history once all hosts trust the CAs of the directory."""
    trusted = _identities(directory)
    before = _retired(hosts).union(*(host.history.trusted or host.trusted for host in hosts))
    return CaHistory(trusted, _incoming(directory), before - trusted)


def stale_reasons(directory: Directory, hosts: t.Sequence[HostCas]) -> t.Iterator[str]:
    """The signs that the directory is older than the state of the hosts."""
    ours, incoming, retired = _identities(directory), _incoming(directory), _retired(hosts)
    for path, chain in sorted(directory.items()):
        if _identities({path: chain}) & retired:
            yield f"{path}.crt has a CA that the hosts have retired"
    for host in (host for host in hosts if host.has_bundles and host.trusted & ours):
        if host.trusted == incoming != ours:
            yield f"a rotation is unfinished there, but {host.host} already trusts only the new CAs"
        elif _has_switched(directory, host):
            yield f"the old CAs still sign there, but {host.host} has certificates from the new ones"
        elif (host.history.incoming & host.trusted) - ours - retired:
            yield f"{host.host} trusts the new CAs of a rotation that has not begun there"


def _has_switched(directory: Directory, host: HostCas) -> bool:
    def signs(path: str, kind: str) -> bool:
        leaves = host.files.get(f"{kind}.crt", ())[:1]
        return any(leaf.is_signed_by(ca) for leaf in leaves for ca in directory.get(path, ()))

    return any(signs(f"{NEW_TRUSTED}/{name}", kind) and not signs(name, kind) for kind, name in CA_OF.items())
