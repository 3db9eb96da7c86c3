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
    """A host's record of the CAs that it trusts and has retired.

    `incoming` are those of the `trusted` CAs that an unfinished rotation has added.
    """

    trusted: frozenset[str] = frozenset()
    incoming: frozenset[str] = frozenset()
    retired: frozenset[str] = frozenset()


class HostCas(t.NamedTuple):
    """A host's CA history, and its installed certificates and CA bundles by file name."""

    host: str
    files: t.Mapping[str, Chain]
    history: CaHistory

    @property
    def has_bundles(self) -> bool:
        return all(self.files.get(f"{name}.crt") for name in CAS)

    @property
    def trusted(self) -> frozenset[str]:
        """The identities of the CAs in the host's installed bundles."""
        return _ca_identities({name: self.files.get(f"{name}.crt", ()) for name in CAS})


# The controller's CAs, by their path in the CA directory.
Directory = t.Mapping[str, Chain]


def read_directory(certificates: t.Mapping[str, str], read: Reader) -> Directory:
    """Parses the PEM certificates of the controller's CA directory, and returns them by path."""
    return {path: read(CA_SOURCE, f"{_bundle_name(path)}.crt", text) for path, text in certificates.items()}


def _bundle_name(path: str) -> str:
    return path.rpartition("/")[2]


def _ca_identities(cas: Directory) -> frozenset[str]:
    """Returns an identity for each CA certificate: the name of its bundle and the SHA-256 hash of its public key."""
    identities = set()
    for path, chain in cas.items():
        for certificate in chain:
            key_hash = hashlib.sha256(bytes.fromhex(certificate.public_key)).hexdigest()
            identities.add(f"{_bundle_name(path)}:{key_hash}")
    return frozenset(identities)


def _incoming_cas(directory: Directory) -> frozenset[str]:
    """Returns the identities of the CAs that an unfinished rotation has added to the controller's CA directory."""
    return _ca_identities({path: chain for path, chain in directory.items() if path not in CAS})


def _retired_cas(hosts: t.Sequence[HostCas]) -> frozenset[str]:
    """Returns the identities of the CAs that the hosts have stopped trusting."""
    installed: set[str] = set()
    recorded_as_trusted: set[str] = set()
    recorded_as_retired: set[str] = set()
    for host in hosts:
        installed.update(host.trusted)
        recorded_as_retired.update(host.history.retired)
        if host.has_bundles:
            recorded_as_trusted.update(host.history.trusted)
    # A run that was killed, or that of an earlier release, drops a CA without recording it.
    dropped = recorded_as_trusted - installed
    return frozenset(recorded_as_retired | dropped)


def next_history(directory: Directory, hosts: t.Sequence[HostCas]) -> CaHistory:
    """Returns the CA history to record once all hosts trust the CAs of the controller's directory."""
    trusted = _ca_identities(directory)
    ever_trusted = _retired_cas(hosts).union(*(host.history.trusted or host.trusted for host in hosts))
    return CaHistory(trusted, _incoming_cas(directory), ever_trusted - trusted)


def stale_reasons(directory: Directory, hosts: t.Sequence[HostCas]) -> t.Iterator[str]:
    """Yields each sign that the controller's CA directory is older than the state of the hosts."""
    on_controller = _ca_identities(directory)
    incoming = _incoming_cas(directory)
    retired = _retired_cas(hosts)
    for path, chain in sorted(directory.items()):
        if _ca_identities({path: chain}) & retired:
            yield f"{path}.crt has a CA that the hosts have retired"
    for host in hosts:
        if not host.has_bundles or host.trusted.isdisjoint(on_controller):
            continue
        if host.trusted == incoming and incoming != on_controller:
            yield f"a rotation is unfinished there, but {host.host} already trusts only the new CAs"
        elif _uses_new_cas(directory, host):
            yield f"the old CAs still sign there, but {host.host} has certificates from the new ones"
        elif (host.history.incoming & host.trusted) - on_controller - retired:
            yield f"{host.host} trusts the new CAs of a rotation that has not begun there"


def _uses_new_cas(directory: Directory, host: HostCas) -> bool:
    """Returns whether a certificate of the host is signed by a rotation's new CA, and not by the old CA."""

    def signs(path: str, kind: str) -> bool:
        leaves = host.files.get(f"{kind}.crt", ())[:1]
        return any(leaf.is_signed_by(ca) for leaf in leaves for ca in directory.get(path, ()))

    return any(signs(f"{NEW_TRUSTED}/{name}", kind) and not signs(name, kind) for kind, name in CA_OF.items())
