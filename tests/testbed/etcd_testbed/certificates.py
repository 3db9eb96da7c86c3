# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates for TLS clusters. A run shares one CA, because generating a key is slower than starting a cluster."""

from __future__ import annotations

import functools
import ssl
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import trustme


@dataclass(frozen=True)
class Certificates:
    """PEM files. The client certificate has no common name, as the JSON gateway requires with RBAC."""

    ca: Path
    server: Path
    server_key: Path
    client: Path
    client_key: Path

    def context(self) -> ssl.SSLContext:
        """Returns a client TLS context."""
        context = ssl.create_default_context(cafile=str(self.ca))
        context.load_cert_chain(self.client, self.client_key)
        return context


@functools.cache
def ca_of_testbed() -> trustme.CA:
    """Returns the CA of this run. Tests may use it to issue more certificates."""
    # Imported late, so that a scenario can check Docker and remove its hosts before it has fetched this package.
    import trustme

    return trustme.CA()


@functools.cache
def _server_certificate(names: tuple[str, ...]) -> trustme.LeafCert:
    return ca_of_testbed().issue_cert(*names)


@functools.cache
def _client_certificate() -> trustme.LeafCert:
    return ca_of_testbed().issue_cert("client@testbed.example")


def write(folder: Path, names: tuple[str, ...] = ("127.0.0.1", "::1", "localhost")) -> Certificates:
    """Writes the CA certificate, a server certificate for ``names``, and a client certificate."""
    folder.mkdir(mode=0o700, exist_ok=True)
    files = Certificates(
        folder / "ca.pem",
        folder / "server.pem",
        folder / "server-key.pem",
        folder / "client.pem",
        folder / "client-key.pem",
    )
    ca_of_testbed().cert_pem.write_to_path(files.ca)
    for leaf, certificate, key in (
        (_server_certificate(names), files.server, files.server_key),
        (_client_certificate(), files.client, files.client_key),
    ):
        leaf.cert_chain_pems[0].write_to_path(certificate)
        leaf.private_key_pem.write_to_path(key)
        key.chmod(0o600)
    return files
