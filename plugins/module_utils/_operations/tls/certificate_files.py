# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies keys and certificates before etcd uses them, including a TLS handshake in memory."""

from __future__ import annotations

import ssl
import typing as t

from ..._client.net import tls
from ..._client.net.tls_loading import load_cas, load_identity
from ..._core.tls.certificate_problems import CLIENT_AUTH, SERVER_AUTH, CertificateUse, problems_of
from ..._formats.bounded import read_bytes
from ..._formats.pki.algorithms import EXPLICIT_CURVE, OTHER_CURVE, SUPPORTED_KEYS, unsupported_private_key
from ..._formats.pki.pem import TEXT_FOR_PATH, Block, PemError, is_text
from ..._formats.pki.tls_files import BUNDLE, CERTIFICATE, KEY, format_problem, required_blocks
from ..._formats.pki.x509 import Certificate, read_der
from ..host.file_facts import to_issued, to_signed

# An upper bound: a handshake completes within four rounds.
_MAX_HANDSHAKE_ROUNDS = 8

# Returns the bytes that etcd would get for a path and a kind of file. Raises OSError, PemError.
Reader = t.Callable[[str, str], bytes]
# The blocks of the readable files, by path and kind.
Files = t.Dict[t.Tuple[str, str], t.List[Block]]


def read_unchanged(path: str, _kind: str) -> bytes:
    """Returns a TLS file's bytes without converting their format. This is the default `Reader`."""
    return read_bytes(path)


def find_problems(uses: t.Sequence[CertificateUse], now: float, read: Reader = read_unchanged) -> list[str]:
    """Returns the problems with these certificates at the time `now`; empty if etcd can use all of them."""
    files, problems = _read_files(uses, read)
    for use in uses:
        problems.extend(_file_problems(use, files, now))
    # Only a handshake verifies signatures. It runs last because OpenSSL's messages are less clear than those above.
    return list(dict.fromkeys(problems or _handshake_problems(uses, files)))


def _read_files(uses: t.Sequence[CertificateUse], read: Reader) -> tuple[Files, list[str]]:
    """Reads each certificate, CA bundle and key once. Returns their PEM blocks, and the read and format errors."""
    files: Files = {}
    problems = []
    needed = []
    for use in uses:
        needed += [(use.certificate, CERTIFICATE), (use.ca_cert, BUNDLE), (use.key, KEY)]
    for path, kind in dict.fromkeys(needed):
        try:
            data = read(path, kind)
            files[path, kind] = required_blocks(data, kind)
            problem = format_problem(data, kind)
        except OSError as error:
            problem = f"cannot be read: {error.strerror}"
        except PemError as error:
            problem = str(error)
        if not problem:
            continue
        if is_text(path):
            problems.append(TEXT_FOR_PATH)
        else:
            problems.append(f"{path} {problem}")
    return files, problems


def _file_problems(use: CertificateUse, files: Files, now: float) -> t.Iterator[str]:
    """Yields the problems of one certificate, its CA bundle and its key that show without a handshake."""
    chain = [read_der(block.content) for block in files.get((use.certificate, CERTIFICATE), ())]
    cas = [read_der(block.content) for block in files.get((use.ca_cert, BUNDLE), ())]
    if not chain:
        return
    if cas:
        yield from problems_of(
            use, [to_issued(certificate) for certificate in chain], [to_issued(ca) for ca in cas], now
        )
    unsupported = [
        *_defects(use.certificate, chain),
        *_defects(use.ca_cert, cas),
        *_algorithm_problems(use, chain, cas),
    ]
    yield from unsupported
    if not unsupported and (use.key, KEY) in files:
        yield from _key_problems(use, files)


def _defects(path: str, certificates: t.Iterable[Certificate]) -> t.Iterator[str]:
    """Yields a message for each certificate in a file that etcd would fail to parse."""
    # etcd parses every certificate of a chain and of a bundle.
    for certificate in certificates:
        if certificate.defect:
            yield (
                f"{path} contains a certificate ({certificate.common_name or 'without a common name'}) with "
                f"{certificate.defect}, which current etcd versions reject: reissue it"
            )


def _algorithm_problems(
    use: CertificateUse, chain: t.Sequence[Certificate], cas: t.Sequence[Certificate]
) -> t.Iterator[str]:
    """Yields a message for each key or signature algorithm in a chain or its CAs that etcd does not support."""
    leaf = chain[0]
    if leaf.unsupported_key:
        yield _unsupported_key_message(f"the key of {use.certificate}", leaf.unsupported_key)
    if leaf.unsupported_signature:
        yield (
            f"{use.certificate} is signed with {leaf.unsupported_signature}, which etcd does not support: have it "
            "signed with SHA-256, SHA-384 or SHA-512"
        )
    for path, certificates in ((use.certificate, chain[1:]), (use.ca_cert, cas)):
        for ca in certificates:
            # etcd fails to parse an unknown curve even in a CA that it does not need.
            has_unknown_curve = ca.unsupported_key in (OTHER_CURVE, EXPLICIT_CURVE)
            is_unusable_as_issuer = ca.unsupported_key in ("RSA-PSS", "DSA", "Ed448")
            if has_unknown_curve or (is_unusable_as_issuer and to_signed(leaf).is_signed_by(to_signed(ca))):
                yield _unsupported_key_message(
                    f"a CA in {path} ({ca.common_name or 'without a common name'})", ca.unsupported_key
                )


def _unsupported_key_message(subject: str, algorithm: str) -> str:
    return f"{subject} uses {algorithm}, which etcd does not support: it needs {SUPPORTED_KEYS}"


def _key_problems(use: CertificateUse, files: Files) -> t.Iterator[str]:
    """Yields a message if a private key does not match its certificate, is too short or is unsupported."""
    key = files[use.key, KEY]
    try:
        load_identity(ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), files[use.certificate, CERTIFICATE] + key)
    except ssl.SSLError as error:
        if error.reason in ("KEY_VALUES_MISMATCH", "KEY_TYPE_MISMATCH", "NO_CERTIFICATE_ASSIGNED"):
            yield f"{use.key} is not the key of {use.certificate}: use a matching key and certificate"
        elif error.reason == "EE_KEY_TOO_SMALL":
            yield f"{use.key} is too short for OpenSSL, which this collection uses: RSA needs at least 2048 bits"
        else:
            yield f"{use.key} and {use.certificate} cannot be used as a key and its certificate: {error}"
        return
    algorithm = unsupported_private_key(key[0].content)
    if algorithm:
        yield _unsupported_key_message(use.key, algorithm)


def _handshake_problems(uses: t.Sequence[CertificateUse], files: Files) -> t.Iterator[str]:
    """Tries each client certificate against a server certificate, and yields the first failure of each pair."""
    servers = [use for use in uses if SERVER_AUTH in use.usages]
    clients = [use for use in uses if CLIENT_AUTH in use.usages]
    for client in clients:
        server = _server_for(client, servers)
        if not server:
            continue
        for name in server.names or ("localhost",):
            problem = _try_handshake(server, client, name, files)
            if problem:
                yield problem
                break


def _server_for(client: CertificateUse, servers: t.Sequence[CertificateUse]) -> CertificateUse | None:
    """Returns a server certificate with the same CA bundle as the client certificate; None if there is none."""
    if client in servers:
        # A server is also its own client, as etcd's JSON gateway and its peers are.
        return client
    for server in servers:
        if server.ca_cert == client.ca_cert:
            return server
    return None


def _try_handshake(server: CertificateUse, client: CertificateUse, name: str, files: Files) -> str:
    """Runs a TLS handshake in memory against the server name `name`. Returns the error, or ""."""
    to_server = ssl.MemoryBIO()
    to_client = ssl.MemoryBIO()
    client_context = _ssl_context(ssl.PROTOCOL_TLS_CLIENT, client, files)
    client_context.check_hostname = bool(server.names)
    server_context = _ssl_context(ssl.PROTOCOL_TLS_SERVER, server, files)
    server_context.verify_mode = ssl.CERT_REQUIRED
    pending = [
        client_context.wrap_bio(to_client, to_server, server_hostname=name),
        server_context.wrap_bio(to_server, to_client, server_side=True),
    ]
    failure = f"the TLS handshake between {client.certificate} and {server.certificate} failed"
    for _round in range(_MAX_HANDSHAKE_ROUNDS):
        for side in tuple(pending):
            try:
                side.do_handshake()
                pending.remove(side)
            except ssl.SSLWantReadError:
                continue
            except OSError as error:
                if getattr(error, "verify_code", None) == tls.SELF_SIGNED:
                    # Only etcd verifies client certificates, and it accepts one with the subject of its CA.
                    return "" if side.server_side else f"{server.certificate} {_SAME_SUBJECT}"
                return f"{failure}: {getattr(error, 'verify_message', '') or error}"
    if pending:
        return f"{failure}: it did not complete"
    return ""


_SAME_SUBJECT = (
    "has the same subject as its CA and lacks key identifiers, so OpenSSL treats it as self-signed and this collection "
    "could not connect to etcd: reissue it with a different subject, or with subjectKeyIdentifier and "
    "authorityKeyIdentifier"
)


def _ssl_context(protocol: t.Any, use: CertificateUse, files: Files) -> ssl.SSLContext:
    """Returns a client or server SSL context with the certificate, key and CA bundle that `use` names."""
    context = ssl.SSLContext(protocol)
    load_identity(context, files[use.certificate, CERTIFICATE] + files[use.key, KEY])
    load_cas(context, files[use.ca_cert, BUNDLE])
    context.verify_flags |= tls.PARTIAL_CHAIN
    return context
